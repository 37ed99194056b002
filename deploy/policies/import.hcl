# Lets "oracle-financials-agent import --kv KV/FOLDER" list and read the secrets in one folder of a KV engine.
# "oracle-financials-agent policy import KV/FOLDER" prints it.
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
