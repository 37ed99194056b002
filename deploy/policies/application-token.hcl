# Lets an application read the access tokens of one integration. It cannot read the password or anything else.
# "oracle-financials-agent policy application-token NAME" prints it. To isolate applications, give each its own integration and policy.

path "oracle-financials/token/gl-prod" {
  capabilities = ["read"]
}
