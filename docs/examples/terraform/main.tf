# Manages an integration's settings. The password is left out, so it never reaches the state file.
# The token needs the Vault policy deploy/policies/operator.hcl. With the mount's path in MOUNT, run:
#
#     terraform apply -var mount="${MOUNT:?}" -var name=gl-prod -var server_url=https://abcd.fa.us2.oraclecloud.com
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

# These have no defaults, so that a workspace for a test pod cannot write to production's integration by omission.
variable "mount" {
  type        = string
  description = "The path of the engine's mount."
}

variable "name" {
  type        = string
  description = "The name of the integration and of its policy. Each pod needs its own."
}

variable "server_url" {
  type        = string
  description = "The address of the pod."
}

resource "vault_generic_endpoint" "policy" {
  path                 = "${var.mount}/policies/${var.name}"
  ignore_absent_fields = true
  disable_delete       = true # the integration below keeps using the policy after a destroy
  data_json = jsonencode({
    rotation_period = 5184000 # 60 days; keep it below the lifetime of your passwords
    expiry_warning  = 1814400 # 21 days
  })
}

# Create the integration first, with vault write or handover.tf. Leave out the password, because rotations change it.
resource "vault_generic_endpoint" "integration" {
  path                 = "${var.mount}/integrations/${var.name}"
  ignore_absent_fields = true
  disable_delete       = true # a destroy leaves the integration and its password in Vault
  data_json = jsonencode({
    server_url = var.server_url
    policy     = var.name
    modules    = ["GL", "AP"]
    timeout    = 45
  })
  write_fields = ["state", "credential_version"]
  depends_on   = [vault_generic_endpoint.policy]
}

output "state" {
  value = vault_generic_endpoint.integration.write_data["state"]
}
