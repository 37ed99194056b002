rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  - name: a password past its maximum age is a warning, and a rotation of it pages nobody
    interval: 1m
    input_series:
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="fin",name="gl"}'
        values: 1x20
      - series: 'oracle_financials_credential_state{mount="fin",name="gl",state="expiring"}'
        values: 1x10 0x9
      - series: 'oracle_financials_credential_state{mount="fin",name="gl",state="unverified"}'
        values: 0x10 1x9
      - series: 'oracle_financials_credential_reason{mount="fin",name="gl",reason="password_past_max_age"}'
        values: 1x10 stale
      - series: 'oracle_financials_credential_reason{mount="fin",name="gl",reason="rotation_unconfirmed"}'
        values: _x11 1x9
    alert_rule_test:
      - {eval_time: 5m, alertname: OracleFinancialsPasswordExpired}
      - eval_time: 5m
        alertname: OracleFinancialsPasswordPastMaxAge
        exp_alerts:
          - exp_labels: {severity: warning, mount: fin, name: gl}
            exp_annotations:
              summary: "fin/gl: the password is older than its policy allows"
              description: >-
                The password of gl is older than password_max_age. The identity domain sets no expiry, so the password keeps working.
                Start with: vault read fin/status/gl
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-is-older-than-your-policy-allows
      - {eval_time: 15m, alertname: OracleFinancialsPasswordPastMaxAge}
      - {eval_time: 15m, alertname: OracleFinancialsPasswordExpired}
      - {eval_time: 15m, alertname: OracleFinancialsRotationUnverified}

  - name: failing storage is one alert for a mount
    interval: 1m
    input_series:
      - series: 'oracle_financials_credential_reason{mount="fin",name="gl",reason="storage_failing"}'
        values: 1x420
      - series: 'oracle_financials_credential_reason{mount="fin",name="ap",reason="storage_failing"}'
        values: 1x420
      - series: 'oracle_financials_credential_state{mount="fin",name="gl",state="unchecked"}'
        values: 1x420
    alert_rule_test:
      - {eval_time: 4m, alertname: OracleFinancialsStorageFailing}
      - eval_time: 6m
        alertname: OracleFinancialsStorageFailing
        exp_alerts:
          - exp_labels: {severity: warning, mount: fin}
            exp_annotations:
              summary: "fin: the results of checks cannot be stored"
              description: >-
                Vault's storage refuses the writes of fin, so a lock or a rejected password may go unnoticed.
                Start with: vault list -detailed fin/status
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#vault-cannot-store-the-results-of-checks
      - {eval_time: 7h, alertname: OracleFinancialsPasswordUnchecked}

  - name: the expiry of a directory's password is a warning, and critical in its last three days
    interval: 1m
    input_series:
      - series: 'oracle_financials_directory_state{mount="fin",directory="pod",state="expiring"}'
        values: 1x30
      - series: 'oracle_financials_directory_password_expiry_timestamp_seconds{mount="fin",directory="pod"}'
        values: 260400x30
    alert_rule_test:
      - {eval_time: 14m, alertname: OracleFinancialsDirectoryPasswordExpiring}
      - eval_time: 19m
        alertname: OracleFinancialsDirectoryPasswordExpiring
        exp_alerts:
          - exp_labels: {severity: warning, mount: fin, directory: pod}
            exp_annotations:
              summary: "fin: the password of the directory pod needs a rotation"
              description: >-
                Applications keep working, but the password of the directory pod expires soon or is past its expiry date. Without that
                password, the engine cannot rotate the passwords of the directory's integrations. Start with: vault read fin/directories/pod
              runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-directorys-own-password-expires
      - eval_time: 20m
        alertname: OracleFinancialsDirectoryPasswordExpiring
        exp_alerts:
          - exp_labels: {severity: critical, mount: fin, directory: pod}
            exp_annotations:
              summary: "fin: the password of the directory pod expires within 3d 0h 0m 0s"
              description: >-
                Applications keep working, but the password of the directory pod expires within 3d 0h 0m 0s. After that, the engine cannot
                rotate the passwords of the directory's integrations. Start with: vault read fin/directories/pod
              runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-directorys-own-password-expires

  - name: unknown expiries of a mount are one warning, also beside another problem, and an unreadable entry is critical
    interval: 1m
    input_series:
      - series: 'oracle_financials_credential_password_expiry_unknown{mount="fin",name="gl",instance="a"}'
        values: 1x10 stale
      - series: 'oracle_financials_credential_password_expiry_unknown{mount="fin",name="gl",instance="b"}'
        values: 1x10 stale
      - series: 'oracle_financials_credential_password_expiry_unknown{mount="fin",name="ap",instance="a"}'
        values: 1x10 stale
      - series: 'oracle_financials_credential_reason{mount="fin",name="ap",reason="account_locked"}'
        values: 1x10 stale
      - series: 'oracle_financials_credential_reason{mount="fin",name="ar",reason="storage_unreadable"}'
        values: 1x10 stale
    alert_rule_test:
      - eval_time: 5m
        alertname: OracleFinancialsExpiryUnknown
        exp_alerts:
          - exp_labels: {severity: warning, mount: fin}
            exp_annotations:
              summary: "fin: the expiry of 2 password(s) is unknown"
              description: >-
                2 password(s) of fin were stored without their dates, so they can expire without a reminder.
                Set password_set_time to the day on which each password was set. Do not guess: if nobody knows the day, replace the
                password.
                Start with: vault list -detailed fin/status
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-expiry-is-unknown
      - eval_time: 5m
        alertname: OracleFinancialsStorageUnreadable
        exp_alerts:
          - exp_labels: {severity: critical, mount: fin, name: ar}
            exp_annotations:
              summary: "fin/ar: a stored entry cannot be read"
              description: >-
                The engine cannot read ar or a related entry from Vault's storage, so it neither checks nor rotates this integration.
                Start with: vault read fin/status/ar
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#a-stored-entry-cannot-be-read
      - {eval_time: 15m, alertname: OracleFinancialsExpiryUnknown}
      - {eval_time: 15m, alertname: OracleFinancialsStorageUnreadable}
