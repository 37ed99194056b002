# The auditor reads the audit record, settings and states, as the export command does.
# An auditor cannot change anything, or read a password or a token.

path "oracle-financials/audit" {
  capabilities = ["read"]
}

path "oracle-financials/report" {
  capabilities = ["read"]
}

path "oracle-financials/status/*" {
  capabilities = ["read", "list"]
}

path "oracle-financials/integrations/*" {
  capabilities = ["read", "list"]
}

path "oracle-financials/policies/*" {
  capabilities = ["read", "list"]
}

path "oracle-financials/directories/*" {
  capabilities = ["read", "list"]
}

path "oracle-financials/signers/*" {
  capabilities = ["read", "list"]
}

path "oracle-financials/moves/*" {
  capabilities = ["read", "list"]
}

path "oracle-financials/history/*" {
  capabilities = ["read"]
}

path "oracle-financials/config" {
  capabilities = ["read"]
}

path "oracle-financials/info" {
  capabilities = ["read"]
}
