# The job deploy/copies/rotate.sh rotates one pair of accounts, and reads its login for a service that keeps a copy.
# "oracle-financials-agent policy copies NAME" prints it.

path "oracle-financials/status/gl-prod" {
  capabilities = ["read"]
}

path "oracle-financials/creds/gl-prod" {
  capabilities = ["read"]

  # A read with watch=true returns a password, but never a client secret, which the job does not need.
  required_parameters = ["watch"]
  allowed_parameters  = { "watch" = ["true"] }
}

path "oracle-financials/rotate/gl-prod" {
  capabilities = ["update"]
}
