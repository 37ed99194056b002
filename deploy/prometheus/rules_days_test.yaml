# The unit tests of rules.yaml that span days: promtool test rules rules_days_test.yaml
# They have their own file, because they are evaluated every five minutes instead of every minute.
rule_files:
  - rules.yaml
evaluation_interval: 5m
tests:
  - name: "a long-lived token alerts a day before it expires, if it was not renewed for three days"
    interval: 5m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x1200'
      - series: 'oracle_financials_vault_token_expiry_timestamp_seconds{job="still",instance="agent:9720"}'
        values: '324000x1200'
      - series: 'oracle_financials_vault_token_expiry_timestamp_seconds{job="renewed",instance="agent:9720"}'
        values: '360000x799 600000x400'
      - series: 'oracle_financials_vault_token_expiry_timestamp_seconds{job="far",instance="agent:9720"}'
        values: '900000x1200'
      - series: 'oracle_financials_vault_token_expiry_timestamp_seconds{job="stretched",instance="agent:9720"}'
        values: '323400x240 324000x960'
    alert_rule_test:
      - eval_time: 72h
        alertname: OracleFinancialsVaultTokenExpiring
        exp_alerts: []
      - eval_time: 4325m
        alertname: OracleFinancialsVaultTokenExpiring
        exp_alerts:
          - exp_labels:
              job: still
              severity: warning
            exp_annotations:
              summary: "The agent's Vault token expires in 17h 55m 0s and is not renewed"
              description: "The Vault token of oracle-financials-agent expires in 17h 55m 0s, and it is not renewed. After that, the agent logs in again if its auth method allows it. If the token comes from a file or the environment, the agent cannot log in again, so replace the token. Start with: systemctl status oracle-financials-agent"
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#the-agents-vault-token-expires
      - eval_time: 5395m
        alertname: OracleFinancialsVaultTokenExpiring
        exp_alerts:
          - exp_labels:
              job: still
              severity: warning
            exp_annotations:
              summary: "The agent's Vault token expires in 5m 0s and is not renewed"
              description: "The Vault token of oracle-financials-agent expires in 5m 0s, and it is not renewed. After that, the agent logs in again if its auth method allows it. If the token comes from a file or the environment, the agent cannot log in again, so replace the token. Start with: systemctl status oracle-financials-agent"
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#the-agents-vault-token-expires
          - exp_labels:
              job: stretched
              severity: warning
            exp_annotations:
              summary: "The agent's Vault token expires in 5m 0s and is not renewed"
              description: "The Vault token of oracle-financials-agent expires in 5m 0s, and it is not renewed. After that, the agent logs in again if its auth method allows it. If the token comes from a file or the environment, the agent cannot log in again, so replace the token. Start with: systemctl status oracle-financials-agent"
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#the-agents-vault-token-expires
      - eval_time: 90h
        alertname: OracleFinancialsVaultTokenExpiring
        exp_alerts: []

  - name: "failed logins of another program are one alert, until a day has passed without one"
    interval: 5m
    input_series:
      - series: 'oracle_financials_credential_reason{mount="fin",name="gl",reason="foreign_failed_logins",instance="agent:9720"}'
        values: '1 stale _x69 1 stale'
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="OracleFinancialsForeignFailedLogins"}[2d]) >= bool 29 * 12
        eval_time: 29h
        exp_samples: [{labels: '{alertname="OracleFinancialsForeignFailedLogins",alertstate="firing",mount="fin",name="gl",severity="warning"}', value: 1}]
    alert_rule_test:
      - {eval_time: 1810m, alertname: OracleFinancialsForeignFailedLogins}
