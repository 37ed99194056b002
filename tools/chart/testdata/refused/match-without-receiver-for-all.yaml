# add a receiver that has neither match nor min_severity: critical
config: {receivers: [{name: a, type: slack, match: {owners: [Tax]}}, {name: b, type: pagerduty, min_severity: critical}]}
