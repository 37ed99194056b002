state_dir: /var/lib/agent
receivers:
  - {name: all, type: slack, url_file: /a}
  - {name: a, type: slack, url_file: /a, match: {}}
  - {name: b, type: slack, url_file: /a, match: {owner: [Treasury]}}
  - {name: c, type: slack, url_file: /a, match: {states: [locked]}}
  - {name: d, type: slack, url_file: /a, match: {names: [], pods: [], owners: []}}
  - {name: e, type: slack, url_file: /a, match: {owners: Treasury}}
  - {name: f, type: slack, url_file: /a, match: {owners: [Tax, " ", "", 4711]}}
  - {name: g, type: slack, url_file: /a, match: [gl-prod]}
  - name: h
    type: slack
    url_file: /a
    match:
    names: [gl-prod]
  - {name: i, type: slack, url_file: /a, match: {mounts: [test]}}
