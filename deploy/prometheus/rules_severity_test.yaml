# Tests of rules.yaml for problems whose state does not show how urgent they are: promtool test rules rules_severity_test.yaml
rule_files:
  - rules.yaml
evaluation_interval: 1m
tests:
  - name: "SignerFailing fires at once, and ends with the repair"
    interval: 1m
    input_series:
      - series: 'oracle_financials_signer_severity{mount="m",signer="fin",severity="critical"}'
        values: '1 stale'
    alert_rule_test:
      - eval_time: 0m
        alertname: OracleFinancialsSignerFailing
        exp_alerts:
          - exp_labels: {mount: m, signer: fin, severity: critical}
            exp_annotations:
              summary: "m: applications get no tokens from the signer fin"
              description: "The identity domain is unreachable, or does not trust the signer fin yet, or the signer is disabled. Applications lose access when their current tokens expire. Start with: vault read m/signers/fin"
              runbook_url: https://example.com/oracle-financials/runbook/tokens.md#applications-depend-on-a-signer-that-gets-no-tokens
      - eval_time: 1m
        alertname: OracleFinancialsSignerFailing
        exp_alerts: []

  - name: "PasswordTrouble fires at once, and ends with the repair"
    interval: 1m
    input_series:
      - series: 'oracle_financials_credential_reason{mount="m",name="gl",reason="password_trouble"}'
        values: '1 stale'
    alert_rule_test:
      - eval_time: 0m
        alertname: OracleFinancialsPasswordTrouble
        exp_alerts:
          - exp_labels: {mount: m, name: gl, severity: warning}
            exp_annotations:
              summary: "m/gl: tokens work, but the password does not"
              description: "The password of gl does not work, but nobody has read it for 35 days. If no application needs the password, retire it. Otherwise store a valid one. Start with: vault read m/status/gl"
              runbook_url: https://example.com/oracle-financials/runbook/tokens.md#tokens-work-but-the-unused-password-does-not
      - eval_time: 1m
        alertname: OracleFinancialsPasswordTrouble
        exp_alerts: []

  - name: "ConfigurationTrouble fires at once, and ends with the repair"
    interval: 1m
    input_series:
      - series: 'oracle_financials_credential_reason{mount="m",name="gl",reason="configuration_trouble"}'
        values: '1 stale'
    alert_rule_test:
      - eval_time: 0m
        alertname: OracleFinancialsConfigurationTrouble
        exp_alerts:
          - exp_labels: {mount: m, name: gl, severity: warning}
            exp_annotations:
              summary: "m/gl: the configuration needs a change"
              description: "gl works, but its configuration breaks a rule, or will cause a failure later. Start with: vault read m/status/gl"
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-configuration-breaks-a-rule-or-cannot-last
      - eval_time: 1m
        alertname: OracleFinancialsConfigurationTrouble
        exp_alerts: []
