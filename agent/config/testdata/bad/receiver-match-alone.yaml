state_dir: /var/lib/agent
receivers:
  - {name: a, type: slack, url_file: /a, match: {owners: ["*"]}}
  - {name: b, type: slack, url_file: /a, match: {names: ["*"]}}
