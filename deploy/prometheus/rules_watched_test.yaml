rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  - name: an outage of the identity domain is one alert, which says that watched users cannot be seen
    interval: 1m
    input_series:
      - {series: 'oracle_financials_credential_watched{mount="fin",name="vendor",directory="idm"}', values: 1x420}
      - {series: 'oracle_financials_credential_state{mount="fin",name="vendor",state="unchecked"}', values: 1x420}
      - {series: 'oracle_financials_directory_state{mount="fin",directory="idm",state="unreachable"}', values: 1x420}
    alert_rule_test:
      - {eval_time: 7h, alertname: OracleFinancialsPasswordUnchecked}
      - eval_time: 7h
        alertname: OracleFinancialsDirectoryTrouble
        exp_alerts:
          - exp_labels: {severity: warning, mount: fin, directory: idm}
            exp_annotations:
              summary: "fin: the directory idm does not work"
              description: >-
                The engine cannot see whether a watched user is locked, and cannot rotate any password. The directory idm rejects the
                engine, does not respond, or has an unfinished rotation of its own password.
                Start with: vault read fin/directories/idm
              runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-directory-does-not-work

  - name: the warning about failed logins of a watched user ends when Oracle resets its count
    interval: 1m
    input_series:
      - {series: 'oracle_financials_credential_watched{mount="fin",name="vendor",directory="idm"}', values: 1x20}
      - {series: 'oracle_financials_credential_reason{mount="fin",name="vendor",reason="foreign_failed_logins"}', values: 1x10 stale}
    alert_rule_test:
      - {eval_time: 12m, alertname: OracleFinancialsForeignFailedLogins}
      - eval_time: 5m
        alertname: OracleFinancialsForeignFailedLogins
        exp_alerts:
          - exp_labels: {severity: warning, mount: fin, name: vendor}
            exp_annotations:
              summary: "fin/vendor: logins of other clients with this user fail"
              description: >-
                Applications of vendor risk a lock, because Oracle has rejected another application's logins with its user. About five
                failed logins in a row lock the account. This alert ends when Oracle resets its failed-login counter.
                Start with: vault read fin/status/vendor
              runbook_url: https://example.com/oracle-financials/runbook/logins.md#another-programs-logins-fail

  - name: the texts for a watched user claim no login
    interval: 1m
    input_series:
      - {series: 'oracle_financials_credential_watched{mount="fin",name="gone",directory="idm"}', values: 1x20}
      - {series: 'oracle_financials_credential_state{mount="fin",name="gone",state="rejected"}', values: 1x20}
      - {series: 'oracle_financials_credential_watched{mount="fin",name="off",directory="idm"}', values: 1x20}
      - {series: 'oracle_financials_credential_state{mount="fin",name="off",state="disabled"}', values: 1x20}
      - {series: 'oracle_financials_credential_watched{mount="fin",name="excluded",directory="idm"}', values: 1x20}
      - {series: 'oracle_financials_credential_reason{mount="fin",name="excluded",reason="configuration_trouble"}', values: 1x20}
    alert_rule_test:
      - eval_time: 5m
        alertname: OracleFinancialsLoginRejected
        exp_alerts:
          - exp_labels: {severity: critical, mount: fin, name: gone}
            exp_annotations:
              summary: "fin/gone: the identity domain does not find the user"
              description: >-
                The watched user of gone was deleted or renamed, so whoever uses it cannot log in.
                Start with: vault read fin/status/gone
              runbook_url: https://example.com/oracle-financials/runbook/logins.md#oracle-refuses-the-login
      - eval_time: 5m
        alertname: OracleFinancialsAccountDisabled
        exp_alerts:
          - exp_labels: {severity: critical, mount: fin, name: "off"}
            exp_annotations:
              summary: "fin/off: the account is disabled"
              description: >-
                The watched user of off is not active in Oracle and cannot log in, or an operator disabled the integration in Vault.
                Start with: vault read fin/status/off
              runbook_url: https://example.com/oracle-financials/runbook/logins.md#the-user-is-inactive-or-the-integration-is-disabled
      - eval_time: 5m
        alertname: OracleFinancialsConfigurationTrouble
        exp_alerts:
          - exp_labels: {severity: warning, mount: fin, name: excluded}
            exp_annotations:
              summary: "fin/excluded: the configuration needs a change"
              description: >-
                The configuration of excluded breaks a rule, or will cause a failure later.
                Start with: vault read fin/status/excluded
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-configuration-breaks-a-rule-or-cannot-last

  - name: the password of a watched user is changed in Fusion, and its holder moves to tokens
    interval: 1m
    input_series:
      - {series: 'oracle_financials_credential_watched{mount="fin",name="soon",directory="idm"}', values: 1x20}
      - {series: 'oracle_financials_credential_state{mount="fin",name="soon",state="expiring"}', values: 1x20}
      - {series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="fin",name="soon"}', values: 865200x20}
      - {series: 'oracle_financials_credential_needs_password{mount="fin",name="soon"}', values: 1x20}
      - {series: 'oracle_financials_password_end_timestamp_seconds{mount="fin"}', values: 865200x20}
      - {series: 'oracle_financials_credential_watched{mount="fin",name="now",directory="idm"}', values: 1x20}
      - {series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="fin",name="now"}', values: 87600x20}
      - {series: 'oracle_financials_credential_watched{mount="fin",name="late",directory="idm"}', values: 1x20}
      - {series: 'oracle_financials_credential_state{mount="fin",name="late",state="expired"}', values: 1x20}
    alert_rule_test:
      - eval_time: 20m
        alertname: OracleFinancialsPasswordExpiresSoon
        exp_alerts:
          - exp_labels: {severity: warning, mount: fin, name: soon}
            exp_annotations:
              summary: "fin/soon: the password expires within 10d 0h 0m 0s"
              description: >-
                The password of soon expires within 10d 0h 0m 0s. Change it in Fusion, and give it to whoever uses it.
                Start with: vault read fin/status/soon
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-expires-soon
      - eval_time: 20m
        alertname: OracleFinancialsPasswordExpiresNow
        exp_alerts:
          - exp_labels: {severity: critical, mount: fin, name: now}
            exp_annotations:
              summary: "fin/now: the password expires within 1d 0h 0m 0s"
              description: >-
                Applications of now lose access within 1d 0h 0m 0s, when its password expires. Change it in Fusion, and give it to
                whoever uses it.
                Start with: vault read fin/status/now
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-expires-within-three-days
      - eval_time: 20m
        alertname: OracleFinancialsPasswordExpired
        exp_alerts:
          - exp_labels: {severity: critical, mount: fin, name: late}
            exp_annotations:
              summary: "fin/late: the password has expired"
              description: >-
                Applications of late fail, or soon will, because its password has expired. Change it in Fusion, and give it to whoever
                uses it.
                Start with: vault read fin/status/late
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-has-expired
      - eval_time: 20m
        alertname: OracleFinancialsPasswordStillRead
        exp_alerts:
          - exp_labels: {severity: warning, mount: fin}
            exp_annotations:
              summary: "fin: 1 password(s) are still needed, but the deadline for tokens is near"
              description: >-
                The reported deadline for tokens is less than 60 days away, or has passed, but applications still read 1 password(s) of
                fin, or may keep copies of them. Oracle may reject them after that day. The agent's status page lists the integrations
                and the clients that read their passwords. Give each a signer, or a client secret for a connector that cannot read Vault.
                That does not apply to a watched user: whoever holds its password must move to OAuth tokens.
                Start with: oracle-financials-agent status --mount fin
              runbook_url: https://example.com/oracle-financials/runbook/tokens.md#programs-still-read-passwords-near-the-deadline
