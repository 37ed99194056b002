state_dir: /var/lib/agent
receivers:
  - {name: pager, type: pagerduty, routing_key_file: /a, min_severity: Critical}
  - name: treasury
    type: slack
    url_file: /a
    match:
      owners: [Treasury]
