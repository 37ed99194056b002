# Lets an application read the credential of one integration, and nothing else. That is its password or its client secret.
# "oracle-financials-agent policy application NAME" prints it. To isolate applications, give each its own integration and policy.

path "oracle-financials/creds/gl-prod" {
  capabilities = ["read"]
}

path "oracle-financials/connector/gl-prod" {
  capabilities = ["read"]
}
