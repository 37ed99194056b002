// Package deploy holds the files that operators install. Its tests check the systemd units. The chart and the container image
// are tested in tools/chart.
package deploy

import _ "embed" // for WebhookSchema

// WebhookSchema is the JSON Schema of the agent's webhook events. Tests validate every event against it.
//
//go:embed agent/webhook.schema.json
var WebhookSchema string
