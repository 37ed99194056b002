// Package prometheus has only tests. They keep these files consistent: the alerts (rules.yaml), their unit tests (*_test.yaml),
// the runbook (docs/runbook) and the dashboard (deploy/grafana).
//
// The tests with the tag e2e check the rules and queries with promtool, which scripts/tool.sh provides. The others check what
// promtool cannot: that each alert has a page and a unit test, that the metrics and states exist, and that the product accepts
// the runbook's commands.
package prometheus
