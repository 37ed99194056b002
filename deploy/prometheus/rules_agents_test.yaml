# The unit tests of rules.yaml that are about several agents: promtool test rules rules_agents_test.yaml
rule_files:
  - rules.yaml
evaluation_interval: 1m
tests:
  - name: "one of two releases in a namespace stops, and comes back"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",goversion="go",job="prod",namespace="monitoring",instance="a"}'
        values: '1x10 stale _x18 1x10'
      - series: 'up{job="prod",namespace="monitoring",instance="a"}'
        values: '1x10 0x18 1x10'
      - series: 'oracle_financials_build_info{version="v1",commit="c",goversion="go",job="test",namespace="monitoring",instance="b"}'
        values: '1x40'
      - series: 'up{job="test",namespace="monitoring",instance="b"}'
        values: '1x40'
    alert_rule_test:
      - eval_time: 15m
        alertname: OracleFinancialsAgentDown
        exp_alerts: []
      - eval_time: 16m
        alertname: OracleFinancialsAgentDown
        exp_alerts:
          - exp_labels: {severity: critical, job: prod, namespace: monitoring}
            exp_annotations:
              summary: "The agent monitoring/prod sends no metrics"
              description: "The engine in Vault keeps working, but no other alert about its Oracle credentials can fire, because Prometheus does not reach the agent. Alerts that have just ended are not resolved: they only lost their metrics. Start with: systemctl status oracle-financials-agent"
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#no-agent-sends-metrics
      - eval_time: 31m
        alertname: OracleFinancialsAgentDown
        exp_alerts: []

  - name: "of one release name in two namespaces and clusters, two lose their pods"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",goversion="go",cluster="eu",job="agent",namespace="prod",instance="a"}'
        values: '1x10 stale'
      - series: 'up{cluster="eu",job="agent",namespace="prod",instance="a"}'
        values: '1x10 stale'
      - series: 'oracle_financials_build_info{version="v1",commit="c",goversion="go",cluster="eu",job="agent",namespace="test",instance="b"}'
        values: '1x40'
      - series: 'up{cluster="eu",job="agent",namespace="test",instance="b"}'
        values: '1x40'
      - series: 'oracle_financials_build_info{version="v1",commit="c",goversion="go",cluster="us",job="agent",namespace="test",instance="b"}'
        values: '1x10 stale'
      - series: 'up{cluster="us",job="agent",namespace="test",instance="b"}'
        values: '1x10 stale'
    alert_rule_test:
      - eval_time: 20m
        alertname: OracleFinancialsAgentDown
        exp_alerts:
          - exp_labels: {severity: critical, cluster: eu, job: agent, namespace: prod}
            exp_annotations:
              summary: "The agent eu/prod/agent sends no metrics"
              description: &description "The engine in Vault keeps working, but no other alert about its Oracle credentials can fire, because Prometheus does not reach the agent. Alerts that have just ended are not resolved: they only lost their metrics. Start with: systemctl status oracle-financials-agent"
              runbook_url: &runbook https://example.com/oracle-financials/runbook/monitoring.md#no-agent-sends-metrics
          - exp_labels: {severity: critical, cluster: us, job: agent, namespace: test}
            exp_annotations: {summary: "The agent us/test/agent sends no metrics", description: *description, runbook_url: *runbook}

  - name: "the first agent's alert stays open when the second stops too"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",goversion="go",job="prod",namespace="monitoring",instance="a"}'
        values: '1x10 stale'
      - series: 'up{job="prod",namespace="monitoring",instance="a"}'
        values: '1x10 stale'
      - series: 'oracle_financials_build_info{version="v1",commit="c",goversion="go",job="test",namespace="monitoring",instance="b"}'
        values: '1x20 stale'
      - series: 'up{job="test",namespace="monitoring",instance="b"}'
        values: '1x20 stale'
    alert_rule_test:
      - eval_time: 23m
        alertname: OracleFinancialsAgentDown
        exp_alerts:
          - exp_labels: {severity: critical, job: prod, namespace: monitoring}
            exp_annotations:
              summary: "The agent monitoring/prod sends no metrics"
              description: &description "The engine in Vault keeps working, but no other alert about its Oracle credentials can fire, because Prometheus does not reach the agent. Alerts that have just ended are not resolved: they only lost their metrics. Start with: systemctl status oracle-financials-agent"
              runbook_url: &runbook https://example.com/oracle-financials/runbook/monitoring.md#no-agent-sends-metrics
      - eval_time: 30m
        alertname: OracleFinancialsAgentDown
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "No oracle-financials-agent is running", description: *description, runbook_url: *runbook}
          - exp_labels: {severity: critical, job: prod, namespace: monitoring}
            exp_annotations: {summary: "The agent monitoring/prod sends no metrics", description: *description, runbook_url: *runbook}
          - exp_labels: {severity: critical, job: test, namespace: monitoring}
            exp_annotations: {summary: "The agent monitoring/test sends no metrics", description: *description, runbook_url: *runbook}

  - name: "the only agent has one alert, without labels"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",goversion="go",job="prod",namespace="monitoring",instance="a"}'
        values: '1x10 stale'
      - series: 'up{job="prod",namespace="monitoring",instance="a"}'
        values: '1x10 0x30'
    alert_rule_test:
      - eval_time: 30m
        alertname: OracleFinancialsAgentDown
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "No oracle-financials-agent is running"
              description: "The engine in Vault keeps working, but no other alert about its Oracle credentials can fire, because Prometheus does not reach the agent. Alerts that have just ended are not resolved: they only lost their metrics. Start with: systemctl status oracle-financials-agent"
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#no-agent-sends-metrics

  - name: "one of two targets of a job stops, and a target that is no agent does not count"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",goversion="go",job="agent",instance="a:9720"}'
        values: '1x10 stale'
      - series: 'up{job="agent",instance="a:9720"}'
        values: '1x10 0x30'
      - series: 'oracle_financials_build_info{version="v1",commit="c",goversion="go",job="agent",instance="b:9720"}'
        values: '1x20 stale'
      - series: 'up{job="agent",instance="b:9720"}'
        values: '1x20 0x20'
      - series: 'up{job="agent",instance="other:9100"}'
        values: '0x40'
    alert_rule_test:
      - eval_time: 15m
        alertname: OracleFinancialsAgentDown
        exp_alerts: []
      - eval_time: 16m
        alertname: OracleFinancialsAgentDown
        exp_alerts:
          - exp_labels: {severity: critical, job: agent, instance: "a:9720"}
            exp_annotations:
              summary: "The agent agent at a:9720 sends no metrics"
              description: &description "The engine in Vault keeps working, but no other alert about its Oracle credentials can fire, because Prometheus does not reach the agent. Alerts that have just ended are not resolved: they only lost their metrics. Start with: systemctl status oracle-financials-agent"
              runbook_url: &runbook https://example.com/oracle-financials/runbook/monitoring.md#no-agent-sends-metrics
      - eval_time: 30m
        alertname: OracleFinancialsAgentDown
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "No oracle-financials-agent is running", description: *description, runbook_url: *runbook}
          - exp_labels: {severity: critical, job: agent, instance: "a:9720"}
            exp_annotations: {summary: "The agent agent at a:9720 sends no metrics", description: *description, runbook_url: *runbook}

  - name: "a replaced pod is no stopped agent, whichever labels change with it"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",goversion="go",job="prod",namespace="monitoring",instance="a",pod="p1",node="n1"}'
        values: '1x10 stale'
      - series: 'up{job="prod",namespace="monitoring",instance="a",pod="p1",node="n1"}'
        values: '1x10 0x2 stale'
      - series: 'oracle_financials_build_info{version="v1",commit="c",goversion="go",job="prod",namespace="monitoring",instance="c",pod="p2",node="n2"}'
        values: '_x14 1x30'
      - series: 'up{job="prod",namespace="monitoring",instance="c",pod="p2",node="n2"}'
        values: '_x13 0 1x30'
      - series: 'oracle_financials_build_info{version="v1",commit="c",goversion="go",job="test",namespace="monitoring",instance="b"}'
        values: '1x40'
      - series: 'up{job="test",namespace="monitoring",instance="b"}'
        values: '1x40'
    alert_rule_test:
      - eval_time: 16m
        alertname: OracleFinancialsAgentDown
        exp_alerts: []
      - eval_time: 17m
        alertname: OracleFinancialsAgentDown
        exp_alerts: []
      - eval_time: 30m
        alertname: OracleFinancialsAgentDown
        exp_alerts: []

  - name: "after a day, only the agents whose targets are still there alert"
    interval: 5m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",goversion="go",job="prod",namespace="monitoring",instance="a"}'
        values: '1x2 stale'
      - series: 'up{job="prod",namespace="monitoring",instance="a"}'
        values: '1x2 0x320'
      - series: 'oracle_financials_build_info{version="v1",commit="c",goversion="go",job="test",namespace="monitoring",instance="b"}'
        values: '1x320'
      - series: 'up{job="test",namespace="monitoring",instance="b"}'
        values: '1x320'
      - series: 'oracle_financials_build_info{version="v1",commit="c",goversion="go",job="test",namespace="monitoring",instance="c"}'
        values: '1x2 stale'
      - series: 'up{job="test",namespace="monitoring",instance="c"}'
        values: '1x2 0x320'
      - series: 'oracle_financials_build_info{version="v1",commit="c",goversion="go",job="removed",instance="d"}'
        values: '1x2 stale'
      - series: 'up{job="removed",instance="d"}'
        values: '1x2 stale'
    alert_rule_test:
      - eval_time: 24h
        alertname: OracleFinancialsAgentDown
        exp_alerts:
          - exp_labels: {severity: critical, job: prod, namespace: monitoring}
            exp_annotations:
              summary: "The agent monitoring/prod sends no metrics"
              description: &description "The engine in Vault keeps working, but no other alert about its Oracle credentials can fire, because Prometheus does not reach the agent. Alerts that have just ended are not resolved: they only lost their metrics. Start with: systemctl status oracle-financials-agent"
              runbook_url: &runbook https://example.com/oracle-financials/runbook/monitoring.md#no-agent-sends-metrics
          - exp_labels: {severity: critical, job: test, namespace: monitoring, instance: c}
            exp_annotations: {summary: "The agent monitoring/test at c sends no metrics", description: *description, runbook_url: *runbook}
          - exp_labels: {severity: critical, job: removed}
            exp_annotations: {summary: "The agent removed sends no metrics", description: *description, runbook_url: *runbook}
      - eval_time: 25h
        alertname: OracleFinancialsAgentDown
        exp_alerts:
          - exp_labels: {severity: critical, job: prod, namespace: monitoring}
            exp_annotations: {summary: "The agent monitoring/prod sends no metrics", description: *description, runbook_url: *runbook}
          - exp_labels: {severity: critical, job: test, namespace: monitoring, instance: c}
            exp_annotations: {summary: "The agent monitoring/test at c sends no metrics", description: *description, runbook_url: *runbook}
