# Manages an integration's settings. The password is left out, so it never reaches the state file.
# The token needs the Vault policy deploy/policies/operator.hcl.
#
# A field that you remove from this file keeps its value in the engine. So to end a schedule, write rotation_schedule = "".
#
# To avoid drift in vault_generic_endpoint:
#
# - Set ignore_absent_fields = true, because a read returns all fields.
# - Write values as the engine returns them: durations in seconds, lists as lists, modules as codes, hosts in lower case, and
#   ca_cert = trimspace(file("ca.pem")).
# - Give token_url as the token endpoint (https://DOMAIN/oauth2/v1/token), or the plan shows a change each time.
# - Leave out username and standby_username of a pair, because a rotation exchanges them.

variable "server_url" {
  type    = string
  default = "https://abcd.fa.us2.oraclecloud.com"
}

resource "vault_generic_endpoint" "policy" {
  path                 = "oracle-financials/policies/two-months"
  ignore_absent_fields = true
  disable_delete       = true # the integration below keeps using the policy after a destroy
  data_json = jsonencode({
    rotation_period = 5184000 # 60 days; keep it below the lifetime of your passwords
    expiry_warning  = 1814400 # 21 days
  })
}

# Create the integration first, with vault write or handover.tf. Leave out the password, because rotations change it.
resource "vault_generic_endpoint" "gl_prod" {
  path                 = "oracle-financials/integrations/gl-prod"
  ignore_absent_fields = true
  disable_delete       = true # a delete would destroy the only copy of the password
  data_json = jsonencode({
    server_url = var.server_url
    policy     = "two-months"
    modules    = ["GL", "AP"]
    timeout    = 45
  })
  write_fields = ["state", "credential_version"]
  depends_on   = [vault_generic_endpoint.policy]
}

output "state" {
  value = vault_generic_endpoint.gl_prod.write_data["state"]
}
