# "oracle-financials-agent import --kv secret/oracle" lists and reads the secrets in that folder of a KV engine.
# Replace secret with your mount and oracle with your folder.
#
# This policy reads passwords. Give it to an operator, together with operator.hcl, only for the import.

# KV version 1
path "secret/oracle/*" {
  capabilities = ["read", "list"]
}

# KV version 2
path "secret/metadata/oracle/*" {
  capabilities = ["list"]
}

path "secret/data/oracle/*" {
  capabilities = ["read"]
}
