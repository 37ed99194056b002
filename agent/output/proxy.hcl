# The proxy reads the credential of one integration, and the login that connector/ shows to programs.
# Replace gl-prod by the integration's name.

path "oracle-financials/token/gl-prod" {
  capabilities = ["read"]
}

path "oracle-financials/creds/gl-prod" {
  capabilities = ["read"]

  # This path also returns a client secret, which the proxy does not need. To withhold it, remove the # from the next two lines.
  # required_parameters = ["watch"]
  # allowed_parameters  = { "watch" = ["true"], "*" = [] }
}

path "oracle-financials/connector/gl-prod" {
  capabilities = ["read"]
}
