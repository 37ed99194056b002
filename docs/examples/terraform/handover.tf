# Stores a password in the engine without leaving it in a plan or a state. It needs the policy deploy/policies/operator.hcl,
# and the variables of main.tf. Add these to its command:
#
#     -parallelism=1 -var hand_over=true -var username=API_GL -var password="$(cat password.txt)"
#
# Without -parallelism=1, this file and main.tf can write the integration at the same time, and the engine refuses one of them.
#
# An ephemeral vault_generic_endpoint writes at every run, even at terraform plan. Writing the same password again runs a
# check. After a rotation the engine refuses the old password. So hand over once, then leave the variables out.

variable "hand_over" {
  type    = bool
  default = false
}

variable "username" {
  type    = string
  default = ""
}

variable "password" {
  type      = string
  default   = ""
  sensitive = true
  ephemeral = true
}

variable "ca_cert" {
  type    = string
  default = ""
}

ephemeral "vault_generic_endpoint" "password" {
  count = var.hand_over ? 1 : 0
  path  = "${var.mount}/integrations/${var.name}"
  data_json = jsonencode({
    server_url = var.server_url
    username   = var.username
    password   = var.password
    ca_cert    = var.ca_cert
  })
  write_fields = ["state", "credential_version"]
}
