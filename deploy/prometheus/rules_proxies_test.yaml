# The unit tests of rules.yaml that are about proxies: promtool test rules rules_proxies_test.yaml
rule_files:
  - rules.yaml
evaluation_interval: 1m
tests:
  - name: "proxy errors alert after a delay, for each integration, until Oracle answers again"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_proxy_requests_total{mount="oracle-financials",name="gl-prod",result="answered",job="agent",instance="agent:9720"}'
        values: '0+2x9 18x40 18+2x50'
      - series: 'oracle_financials_proxy_requests_total{mount="oracle-financials",name="gl-prod",result="failed",job="agent",instance="agent:9720"}'
        values: '0x10 1+1x39 40x50'
      - series: 'oracle_financials_proxy_requests_total{mount="oracle-financials",name="gl-prod",result="refused",job="agent",instance="agent:9720"}'
        values: '0x100'
      - series: 'oracle_financials_proxy_requests_total{mount="oracle-financials",name="gl-prod",result="denied",job="agent",instance="agent:9720"}'
        values: '0x100'
      - series: 'oracle_financials_proxy_requests_total{mount="oracle-financials",name="ap-prod",result="answered",job="agent",instance="agent:9720"}'
        values: '0+2x100'
      - series: 'oracle_financials_proxy_requests_total{mount="oracle-financials",name="ap-prod",result="failed",job="agent",instance="agent:9720"}'
        values: '0+1x100'
      - series: 'oracle_financials_proxy_requests_total{mount="oracle-financials",name="ap-prod",result="refused",job="agent",instance="agent:9720"}'
        values: '0x100'
      - series: 'oracle_financials_proxy_requests_total{mount="oracle-financials",name="once",result="answered",job="agent",instance="agent:9720"}'
        values: '0x100'
      - series: 'oracle_financials_proxy_requests_total{mount="oracle-financials",name="once",result="failed",job="agent",instance="agent:9720"}'
        values: '0x20 1x80'
      - series: 'oracle_financials_proxy_requests_total{mount="oracle-financials",name="once",result="refused",job="agent",instance="agent:9720"}'
        values: '0x100'
      - series: 'oracle_financials_proxy_requests_total{mount="oracle-financials",name="guessed",result="answered",job="agent",instance="agent:9720"}'
        values: '0x100'
      - series: 'oracle_financials_proxy_requests_total{mount="oracle-financials",name="guessed",result="failed",job="agent",instance="agent:9720"}'
        values: '0x100'
      - series: 'oracle_financials_proxy_requests_total{mount="oracle-financials",name="guessed",result="refused",job="agent",instance="agent:9720"}'
        values: '0x100'
      - series: 'oracle_financials_proxy_requests_total{mount="oracle-financials",name="guessed",result="denied",job="agent",instance="agent:9720"}'
        values: '0+5x100'
    alert_rule_test:
      - eval_time: 20m
        alertname: OracleFinancialsProxyFailing
        exp_alerts: []
      - eval_time: 45m
        alertname: OracleFinancialsProxyFailing
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/gl-prod: requests through the proxy fail"
              description: "100% of the requests to the proxy of gl-prod fail, because Oracle rejects the credential or is unreachable. The applications that use the proxy have no access. The agent's log shows the reason for each request. Start with: journalctl -u oracle-financials-agent | grep \"not forwarded\""
              runbook_url: https://example.com/oracle-financials/runbook/logins.md#a-proxy-answers-programs-with-errors
      - eval_time: 75m
        alertname: OracleFinancialsProxyFailing
        exp_alerts: []

  - name: "an alert of the credential, the signer or the mount suppresses that of the proxy"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_proxy_requests_total{mount="oracle-financials",name="locked",result="answered",job="agent",instance="agent:9720"}'
        values: '0x60'
      - series: 'oracle_financials_proxy_requests_total{mount="oracle-financials",name="locked",result="refused",job="agent",instance="agent:9720"}'
        values: '0+1x60'
      - series: 'oracle_financials_proxy_requests_total{mount="oracle-financials",name="locked",result="failed",job="agent",instance="agent:9720"}'
        values: '0x60'
      - series: 'oracle_financials_proxy_requests_total{mount="oracle-financials",name="untold",result="answered",job="agent",instance="agent:9720"}'
        values: '0x60'
      - series: 'oracle_financials_proxy_requests_total{mount="oracle-financials",name="untold",result="refused",job="agent",instance="agent:9720"}'
        values: '0+1x60'
      - series: 'oracle_financials_proxy_requests_total{mount="oracle-financials",name="untold",result="failed",job="agent",instance="agent:9720"}'
        values: '0x60'
      - series: 'oracle_financials_proxy_requests_total{mount="oracle-financials",name="signed",result="answered",job="agent",instance="agent:9720"}'
        values: '0x60'
      - series: 'oracle_financials_proxy_requests_total{mount="oracle-financials",name="signed",result="refused",job="agent",instance="agent:9720"}'
        values: '0+1x60'
      - series: 'oracle_financials_proxy_requests_total{mount="oracle-financials",name="signed",result="failed",job="agent",instance="agent:9720"}'
        values: '0x60'
      - series: 'oracle_financials_proxy_requests_total{mount="far",name="away",result="answered",job="agent",instance="agent:9720"}'
        values: '0x60'
      - series: 'oracle_financials_proxy_requests_total{mount="far",name="away",result="failed",job="agent",instance="agent:9720"}'
        values: '0+1x60'
      - series: 'oracle_financials_proxy_requests_total{mount="far",name="away",result="refused",job="agent",instance="agent:9720"}'
        values: '0x60'
      - series: 'oracle_financials_credential_severity{mount="oracle-financials",name="locked",severity="critical",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_severity{mount="oracle-financials",name="untold",severity="warning",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="untold",state="locked",job="agent",instance="agent:9720"}'
        values: '0x60'
      - series: 'oracle_financials_credential_severity{mount="oracle-financials",name="signed",severity="critical",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_signer_state{mount="oracle-financials",signer="fin",state="refused",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_source_up{mount="oracle-financials",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_source_up{mount="far",job="agent",instance="agent:9720"}'
        values: '0x60'
    alert_rule_test:
      - eval_time: 40m
        alertname: OracleFinancialsProxyFailing
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: untold
              severity: critical
            exp_annotations:
              summary: "oracle-financials/untold: requests through the proxy fail"
              description: "100% of the requests to the proxy of untold fail, because Oracle rejects the credential or is unreachable. The applications that use the proxy have no access. The agent's log shows the reason for each request. Start with: journalctl -u oracle-financials-agent | grep \"not forwarded\""
              runbook_url: https://example.com/oracle-financials/runbook/logins.md#a-proxy-answers-programs-with-errors
