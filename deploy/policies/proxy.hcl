# The proxy reads the credential of one integration, and the login that connector/ shows to programs.
# "oracle-financials-agent policy proxy NAME" prints it.

path "oracle-financials/token/gl-prod" {
  capabilities = ["read"]
}

path "oracle-financials/creds/gl-prod" {
  capabilities = ["read"]

  # A read with watch=true returns a password, but never a client secret, which the proxy does not need.
  # Vault applies these two lines to the whole token, so give an application that reads this path a token of its own.
  required_parameters = ["watch"]
  allowed_parameters  = { "watch" = ["true"], "*" = [] }
}

path "oracle-financials/connector/gl-prod" {
  capabilities = ["read"]
}
