# Unit tests of rules.yaml: promtool test rules rules_test.yaml
#
# Each alert fires in one case, with its labels and texts, and does not fire in others: before its "for" has passed, after the
# repair, and when another alert covers the problem. The other firing alerts are counted too, so that no problem
# alerts twice. Values use promtool's notation: 0x4 1x10 is five times 0 and then eleven times 1, a minute apart.
rule_files:
  - rules.yaml
evaluation_interval: 1m
tests:
  - name: "unresolved fires one alert at once, until it is repaired"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="unresolved",job="agent",instance="agent:9720"}'
        values: '0x4 1x10 0x10'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="ok",job="agent",instance="agent:9720"}'
        values: '1x4 0x10 1x10'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '0x4 1x10 0x10'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '60x30'
      - series: 'oracle_financials_credential_rotation_due_timestamp_seconds{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '60x30'
      - series: 'oracle_financials_source_up{mount="oracle-financials",job="agent",instance="agent:9720"}'
        values: '1x30'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="ap-prod",state="ok",job="agent",instance="agent:9720"}'
        values: '1x30'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="ap-prod",state="unresolved",job="agent",instance="agent:9720"}'
        values: '0x30'
    alert_rule_test:
      - eval_time: 4m
        alertname: OracleFinancialsRotationUnresolved
        exp_alerts: []
      - eval_time: 5m
        alertname: OracleFinancialsRotationUnresolved
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/gl-prod: it is not known which password is current"
              description: "Applications of gl-prod may be unable to log in, because a rotation failed and the engine cannot find out which password is current. The engine keeps every password that may be valid, and you must tell it which one is. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/rotation.md#it-is-unclear-which-password-is-valid
      - eval_time: 15m
        alertname: OracleFinancialsRotationUnresolved
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/gl-prod: it is not known which password is current"
              description: "Applications of gl-prod may be unable to log in, because a rotation failed and the engine cannot find out which password is current. The engine keeps every password that may be valid, and you must tell it which one is. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/rotation.md#it-is-unclear-which-password-is-valid
      - eval_time: 16m
        alertname: OracleFinancialsRotationUnresolved
        exp_alerts: []
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"}'
        eval_time: 14m
        exp_samples:
          - labels: 'ALERTS{alertname="OracleFinancialsRotationUnresolved",alertstate="firing",job="agent",mount="oracle-financials",name="gl-prod",severity="critical"}'
            value: 1

  - name: "locked fires one alert at once, until it is repaired"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="locked",job="agent",instance="agent:9720"}'
        values: '0x4 1x10 0x10'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="ok",job="agent",instance="agent:9720"}'
        values: '1x4 0x10 1x10'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '0x4 1x10 0x10'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '60x30'
      - series: 'oracle_financials_credential_rotation_due_timestamp_seconds{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '60x30'
      - series: 'oracle_financials_source_up{mount="oracle-financials",job="agent",instance="agent:9720"}'
        values: '1x30'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="ap-prod",state="ok",job="agent",instance="agent:9720"}'
        values: '1x30'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="ap-prod",state="locked",job="agent",instance="agent:9720"}'
        values: '0x30'
    alert_rule_test:
      - eval_time: 4m
        alertname: OracleFinancialsAccountLocked
        exp_alerts: []
      - eval_time: 5m
        alertname: OracleFinancialsAccountLocked
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/gl-prod: the account is locked"
              description: "The directory reports that the account of gl-prod is locked, so its applications cannot log in. Stop the applications before you unlock the user in Fusion, because Oracle can reject the right password for an hour after an unlock. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/logins.md#the-account-is-locked
      - eval_time: 15m
        alertname: OracleFinancialsAccountLocked
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/gl-prod: the account is locked"
              description: "The directory reports that the account of gl-prod is locked, so its applications cannot log in. Stop the applications before you unlock the user in Fusion, because Oracle can reject the right password for an hour after an unlock. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/logins.md#the-account-is-locked
      - eval_time: 16m
        alertname: OracleFinancialsAccountLocked
        exp_alerts: []
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"}'
        eval_time: 14m
        exp_samples:
          - labels: 'ALERTS{alertname="OracleFinancialsAccountLocked",alertstate="firing",job="agent",mount="oracle-financials",name="gl-prod",severity="critical"}'
            value: 1

  - name: "disabled fires one alert at once, until it is repaired"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="disabled",job="agent",instance="agent:9720"}'
        values: '0x4 1x10 0x10'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="ok",job="agent",instance="agent:9720"}'
        values: '1x4 0x10 1x10'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '0x4 1x10 0x10'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '60x30'
      - series: 'oracle_financials_credential_rotation_due_timestamp_seconds{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '60x30'
      - series: 'oracle_financials_source_up{mount="oracle-financials",job="agent",instance="agent:9720"}'
        values: '1x30'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="ap-prod",state="ok",job="agent",instance="agent:9720"}'
        values: '1x30'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="ap-prod",state="disabled",job="agent",instance="agent:9720"}'
        values: '0x30'
    alert_rule_test:
      - eval_time: 4m
        alertname: OracleFinancialsAccountDisabled
        exp_alerts: []
      - eval_time: 5m
        alertname: OracleFinancialsAccountDisabled
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/gl-prod: the account is disabled"
              description: "Applications of gl-prod cannot log in, because its user is not active in Oracle, or an operator disabled the integration in Vault. If the password was changed, store the new one before you enable the integration. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/logins.md#the-user-is-inactive-or-the-integration-is-disabled
      - eval_time: 15m
        alertname: OracleFinancialsAccountDisabled
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/gl-prod: the account is disabled"
              description: "Applications of gl-prod cannot log in, because its user is not active in Oracle, or an operator disabled the integration in Vault. If the password was changed, store the new one before you enable the integration. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/logins.md#the-user-is-inactive-or-the-integration-is-disabled
      - eval_time: 16m
        alertname: OracleFinancialsAccountDisabled
        exp_alerts: []
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"}'
        eval_time: 14m
        exp_samples:
          - labels: 'ALERTS{alertname="OracleFinancialsAccountDisabled",alertstate="firing",job="agent",mount="oracle-financials",name="gl-prod",severity="critical"}'
            value: 1

  - name: "must_change fires one alert at once, until it is repaired"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="must_change",job="agent",instance="agent:9720"}'
        values: '0x4 1x10 0x10'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="ok",job="agent",instance="agent:9720"}'
        values: '1x4 0x10 1x10'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '0x4 1x10 0x10'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '60x30'
      - series: 'oracle_financials_credential_rotation_due_timestamp_seconds{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '60x30'
      - series: 'oracle_financials_source_up{mount="oracle-financials",job="agent",instance="agent:9720"}'
        values: '1x30'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="ap-prod",state="ok",job="agent",instance="agent:9720"}'
        values: '1x30'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="ap-prod",state="must_change",job="agent",instance="agent:9720"}'
        values: '0x30'
    alert_rule_test:
      - eval_time: 4m
        alertname: OracleFinancialsPasswordMustChange
        exp_alerts: []
      - eval_time: 5m
        alertname: OracleFinancialsPasswordMustChange
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/gl-prod: Oracle requires a new password before the next login"
              description: "The directory reports that the user of gl-prod must change its password, so applications cannot log in. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-must-be-changed
      - eval_time: 15m
        alertname: OracleFinancialsPasswordMustChange
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/gl-prod: Oracle requires a new password before the next login"
              description: "The directory reports that the user of gl-prod must change its password, so applications cannot log in. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-must-be-changed
      - eval_time: 16m
        alertname: OracleFinancialsPasswordMustChange
        exp_alerts: []
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"}'
        eval_time: 14m
        exp_samples:
          - labels: 'ALERTS{alertname="OracleFinancialsPasswordMustChange",alertstate="firing",job="agent",mount="oracle-financials",name="gl-prod",severity="critical"}'
            value: 1

  - name: "rejected fires one alert at once, until it is repaired"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="rejected",job="agent",instance="agent:9720"}'
        values: '0x4 1x10 0x10'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="ok",job="agent",instance="agent:9720"}'
        values: '1x4 0x10 1x10'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '0x4 1x10 0x10'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '60x30'
      - series: 'oracle_financials_credential_rotation_due_timestamp_seconds{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '60x30'
      - series: 'oracle_financials_source_up{mount="oracle-financials",job="agent",instance="agent:9720"}'
        values: '1x30'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="ap-prod",state="ok",job="agent",instance="agent:9720"}'
        values: '1x30'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="ap-prod",state="rejected",job="agent",instance="agent:9720"}'
        values: '0x30'
    alert_rule_test:
      - eval_time: 4m
        alertname: OracleFinancialsLoginRejected
        exp_alerts: []
      - eval_time: 5m
        alertname: OracleFinancialsLoginRejected
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/gl-prod: Oracle rejects the login"
              description: "Oracle rejects the login of gl-prod, so applications probably fail too. The account may be locked or disabled, or its password changed or expired. Change nothing in Fusion before you have read the status. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/logins.md#oracle-refuses-the-login
      - eval_time: 15m
        alertname: OracleFinancialsLoginRejected
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/gl-prod: Oracle rejects the login"
              description: "Oracle rejects the login of gl-prod, so applications probably fail too. The account may be locked or disabled, or its password changed or expired. Change nothing in Fusion before you have read the status. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/logins.md#oracle-refuses-the-login
      - eval_time: 16m
        alertname: OracleFinancialsLoginRejected
        exp_alerts: []
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"}'
        eval_time: 14m
        exp_samples:
          - labels: 'ALERTS{alertname="OracleFinancialsLoginRejected",alertstate="firing",job="agent",mount="oracle-financials",name="gl-prod",severity="critical"}'
            value: 1

  - name: "a moved or second agent causes no duplicate alert"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="locked",job="agent",instance="agent:9720"}'
        values: '1x5'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="locked",job="agent",instance="other:9720",pod="agent-2"}'
        values: '1x20'
    alert_rule_test:
      - eval_time: 3m
        alertname: OracleFinancialsAccountLocked
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/gl-prod: the account is locked"
              description: "The directory reports that the account of gl-prod is locked, so its applications cannot log in. Stop the applications before you unlock the user in Fusion, because Oracle can reject the right password for an hour after an unlock. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/logins.md#the-account-is-locked
      - eval_time: 15m
        alertname: OracleFinancialsAccountLocked
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/gl-prod: the account is locked"
              description: "The directory reports that the account of gl-prod is locked, so its applications cannot log in. Stop the applications before you unlock the user in Fusion, because Oracle can reject the right password for an hour after an unlock. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/logins.md#the-account-is-locked
    promql_expr_test:
      - expr: 'count by (alertname, name) (ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"})'
        eval_time: 15m
        exp_samples:
          - labels: '{alertname="OracleFinancialsAccountLocked",name="gl-prod"}'
            value: 1

  - name: "two Vaults with the same names get separate alerts"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="locked",job="agent",cluster="a"}'
        values: '1x5'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="locked",job="agent",cluster="b"}'
        values: '1x5'
    alert_rule_test:
      - eval_time: 3m
        alertname: OracleFinancialsAccountLocked
        exp_alerts:
          - exp_labels:
              cluster: a
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/gl-prod: the account is locked"
              description: "The directory reports that the account of gl-prod is locked, so its applications cannot log in. Stop the applications before you unlock the user in Fusion, because Oracle can reject the right password for an hour after an unlock. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/logins.md#the-account-is-locked
          - exp_labels:
              cluster: b
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/gl-prod: the account is locked"
              description: "The directory reports that the account of gl-prod is locked, so its applications cannot log in. Stop the applications before you unlock the user in Fusion, because Oracle can reject the right password for an hour after an unlock. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/logins.md#the-account-is-locked

  - name: "an expiring password is a warning, and critical in its last three days, without a gap or an overlap"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="expiring",job="agent",instance="agent:9720"}'
        values: '1x300'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '266400x300'
    alert_rule_test:
      - eval_time: 14m
        alertname: OracleFinancialsPasswordExpiresSoon
        exp_alerts: []
      - eval_time: 15m
        alertname: OracleFinancialsPasswordExpiresSoon
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: warning
            exp_annotations:
              summary: "oracle-financials/gl-prod: the password expires within 3d 1h 45m 0s"
              description: "Applications can still use the password of gl-prod, but it expires within 3d 1h 45m 0s. Change nothing in Fusion before you have read the status, because applications with the old password can lock the account. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-expires-soon
      - eval_time: 120m
        alertname: OracleFinancialsPasswordExpiresSoon
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: warning
            exp_annotations:
              summary: "oracle-financials/gl-prod: the password expires within 3d 0h 0m 0s"
              description: "Applications can still use the password of gl-prod, but it expires within 3d 0h 0m 0s. Change nothing in Fusion before you have read the status, because applications with the old password can lock the account. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-expires-soon
      - eval_time: 121m
        alertname: OracleFinancialsPasswordExpiresSoon
        exp_alerts: []
      - eval_time: 120m
        alertname: OracleFinancialsPasswordExpiresNow
        exp_alerts: []
      - eval_time: 121m
        alertname: OracleFinancialsPasswordExpiresNow
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/gl-prod: the password expires within 2d 23h 59m 0s"
              description: "Applications of gl-prod lose access within 2d 23h 59m 0s, when its password expires. Change nothing in Fusion before you have read the status, because applications with the old password can lock the account. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-expires-within-three-days
    promql_expr_test:
      - expr: 'min_over_time(count(ALERTS{alertstate="firing",name="gl-prod"})[4h30m:1m])'
        eval_time: 5h
        exp_samples:
          - labels: '{}'
            value: 1
      - expr: 'max_over_time(count(ALERTS{alertstate="firing",name="gl-prod"})[4h30m:1m])'
        eval_time: 5h
        exp_samples:
          - labels: '{}'
            value: 1

  - name: "an expired password has one alert throughout, while it still logs in and after it is refused"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="expiring",job="agent",instance="agent:9720"}'
        values: '1x90 0x90'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="expired",job="agent",instance="agent:9720"}'
        values: '0x90 1x90'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '0x90 1x90'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '3600x180'
    alert_rule_test:
      - eval_time: 60m
        alertname: OracleFinancialsPasswordExpiresNow
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/gl-prod: the password expires within 0s"
              description: "Applications of gl-prod lose access within 0s, when its password expires. Change nothing in Fusion before you have read the status, because applications with the old password can lock the account. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-expires-within-three-days
      - eval_time: 60m
        alertname: OracleFinancialsPasswordExpired
        exp_alerts: []
      - eval_time: 61m
        alertname: OracleFinancialsPasswordExpiresNow
        exp_alerts: []
      - eval_time: 61m
        alertname: OracleFinancialsPasswordExpired
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/gl-prod: the password has expired"
              description: "Applications of gl-prod fail, or soon will, because its password has expired, according to its age at least 1m 0s ago. Change nothing in Fusion before you have read the status, because applications with the old password can lock the account. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-has-expired
      - eval_time: 91m
        alertname: OracleFinancialsPasswordExpired
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/gl-prod: the password has expired"
              description: "Applications of gl-prod fail, or soon will, because its password has expired, according to its age at least 31m 0s ago. Change nothing in Fusion before you have read the status, because applications with the old password can lock the account. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-has-expired
    promql_expr_test:
      - expr: 'min_over_time(count(ALERTS{alertstate="firing",name="gl-prod"})[110m:1m])'
        eval_time: 2h
        exp_samples:
          - labels: '{}'
            value: 1
      - expr: 'max_over_time(count(ALERTS{alertstate="firing",name="gl-prod"})[110m:1m])'
        eval_time: 2h
        exp_samples:
          - labels: '{}'
            value: 1
      - expr: 'count(count_over_time(ALERTS{alertname="OracleFinancialsPasswordExpired",alertstate="firing"}[3h]))'
        eval_time: 3h
        exp_samples:
          - labels: '{}'
            value: 1

  - name: "a directory reports expired without a known date, or before that date"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="expired",job="agent",instance="agent:9720"}'
        values: '1x30'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="ap-prod",state="expired",job="agent",instance="agent:9720"}'
        values: '1x30'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="ap-prod",job="agent",instance="agent:9720"}'
        values: '864000x30'
    alert_rule_test:
      - eval_time: 5m
        alertname: OracleFinancialsPasswordExpired
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/gl-prod: the password has expired"
              description: "Applications of gl-prod fail, or soon will, because its password has expired. Change nothing in Fusion before you have read the status, because applications with the old password can lock the account. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-has-expired
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: ap-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/ap-prod: the password has expired"
              description: "Applications of ap-prod fail, or soon will, because its password has expired. Change nothing in Fusion before you have read the status, because applications with the old password can lock the account. Start with: vault read oracle-financials/status/ap-prod"
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-has-expired
      - eval_time: 5m
        alertname: OracleFinancialsPasswordExpiresNow
        exp_alerts: []
      - eval_time: 30m
        alertname: OracleFinancialsPasswordExpiresSoon
        exp_alerts: []

  - name: "the expiry date alerts even if another state hides expiring"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="limited-20d",state="limited",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="limited-10d",state="limited",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="limited-1d",state="limited",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="limited-past",state="limited",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="unreachable-20d",state="unreachable",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="unreachable-10d",state="unreachable",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="unreachable-1d",state="unreachable",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="unreachable-past",state="unreachable",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="unverified-20d",state="unverified",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="unverified-10d",state="unverified",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="unverified-1d",state="unverified",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="unverified-past",state="unverified",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="ok-5d",state="ok",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="unchecked-past",state="unchecked",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="locked-past",state="locked",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="limited-20d",job="agent",instance="agent:9720"}'
        values: '1728000x60'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="limited-10d",job="agent",instance="agent:9720"}'
        values: '864000x60'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="limited-1d",job="agent",instance="agent:9720"}'
        values: '86400x60'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="limited-past",job="agent",instance="agent:9720"}'
        values: '0x60'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="unreachable-20d",job="agent",instance="agent:9720"}'
        values: '1728000x60'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="unreachable-10d",job="agent",instance="agent:9720"}'
        values: '864000x60'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="unreachable-1d",job="agent",instance="agent:9720"}'
        values: '86400x60'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="unreachable-past",job="agent",instance="agent:9720"}'
        values: '0x60'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="unverified-20d",job="agent",instance="agent:9720"}'
        values: '1728000x60'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="unverified-10d",job="agent",instance="agent:9720"}'
        values: '864000x60'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="unverified-1d",job="agent",instance="agent:9720"}'
        values: '86400x60'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="unverified-past",job="agent",instance="agent:9720"}'
        values: '0x60'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="ok-5d",job="agent",instance="agent:9720"}'
        values: '432000x60'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="unchecked-past",job="agent",instance="agent:9720"}'
        values: '0x60'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="locked-past",job="agent",instance="agent:9720"}'
        values: '0x60'
    alert_rule_test:
      - eval_time: 20m
        alertname: OracleFinancialsPasswordExpiresSoon
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: limited-10d
              severity: warning
            exp_annotations:
              summary: "oracle-financials/limited-10d: the password expires within 9d 23h 40m 0s"
              description: "Applications can still use the password of limited-10d, but it expires within 9d 23h 40m 0s. Change nothing in Fusion before you have read the status, because applications with the old password can lock the account. Start with: vault read oracle-financials/status/limited-10d"
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-expires-soon
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: unreachable-10d
              severity: warning
            exp_annotations:
              summary: "oracle-financials/unreachable-10d: the password expires within 9d 23h 40m 0s"
              description: "Applications can still use the password of unreachable-10d, but it expires within 9d 23h 40m 0s. Change nothing in Fusion before you have read the status, because applications with the old password can lock the account. Start with: vault read oracle-financials/status/unreachable-10d"
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-expires-soon
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: unverified-10d
              severity: warning
            exp_annotations:
              summary: "oracle-financials/unverified-10d: the password expires within 9d 23h 40m 0s"
              description: "Applications can still use the password of unverified-10d, but it expires within 9d 23h 40m 0s. Change nothing in Fusion before you have read the status, because applications with the old password can lock the account. Start with: vault read oracle-financials/status/unverified-10d"
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-expires-soon
      - eval_time: 20m
        alertname: OracleFinancialsPasswordExpiresNow
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: limited-1d
              severity: critical
            exp_annotations:
              summary: "oracle-financials/limited-1d: the password expires within 23h 40m 0s"
              description: "Applications of limited-1d lose access within 23h 40m 0s, when its password expires. Change nothing in Fusion before you have read the status, because applications with the old password can lock the account. Start with: vault read oracle-financials/status/limited-1d"
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-expires-within-three-days
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: unreachable-1d
              severity: critical
            exp_annotations:
              summary: "oracle-financials/unreachable-1d: the password expires within 23h 40m 0s"
              description: "Applications of unreachable-1d lose access within 23h 40m 0s, when its password expires. Change nothing in Fusion before you have read the status, because applications with the old password can lock the account. Start with: vault read oracle-financials/status/unreachable-1d"
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-expires-within-three-days
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: unverified-1d
              severity: critical
            exp_annotations:
              summary: "oracle-financials/unverified-1d: the password expires within 23h 40m 0s"
              description: "Applications of unverified-1d lose access within 23h 40m 0s, when its password expires. Change nothing in Fusion before you have read the status, because applications with the old password can lock the account. Start with: vault read oracle-financials/status/unverified-1d"
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-expires-within-three-days
      - eval_time: 20m
        alertname: OracleFinancialsPasswordExpired
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: limited-past
              severity: critical
            exp_annotations:
              summary: "oracle-financials/limited-past: the password has expired"
              description: "Applications of limited-past fail, or soon will, because its password has expired, according to its age at least 20m 0s ago. Change nothing in Fusion before you have read the status, because applications with the old password can lock the account. Start with: vault read oracle-financials/status/limited-past"
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-has-expired
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: unchecked-past
              severity: critical
            exp_annotations:
              summary: "oracle-financials/unchecked-past: the password has expired"
              description: "Applications of unchecked-past fail, or soon will, because its password has expired, according to its age at least 20m 0s ago. Change nothing in Fusion before you have read the status, because applications with the old password can lock the account. Start with: vault read oracle-financials/status/unchecked-past"
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-has-expired
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: unreachable-past
              severity: critical
            exp_annotations:
              summary: "oracle-financials/unreachable-past: the password has expired"
              description: "Applications of unreachable-past fail, or soon will, because its password has expired, according to its age at least 20m 0s ago. Change nothing in Fusion before you have read the status, because applications with the old password can lock the account. Start with: vault read oracle-financials/status/unreachable-past"
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-has-expired
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: unverified-past
              severity: critical
            exp_annotations:
              summary: "oracle-financials/unverified-past: the password has expired"
              description: "Applications of unverified-past fail, or soon will, because its password has expired, according to its age at least 20m 0s ago. Change nothing in Fusion before you have read the status, because applications with the old password can lock the account. Start with: vault read oracle-financials/status/unverified-past"
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-has-expired
    promql_expr_test:
      - expr: 'count by (alertname, name) (ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"})'
        eval_time: 14m
        exp_samples:
          - labels: '{alertname="OracleFinancialsPasswordExpiresNow",name="limited-1d"}'
            value: 1
          - labels: '{alertname="OracleFinancialsPasswordExpiresNow",name="unreachable-1d"}'
            value: 1
          - labels: '{alertname="OracleFinancialsPasswordExpiresNow",name="unverified-1d"}'
            value: 1
          - labels: '{alertname="OracleFinancialsPasswordExpired",name="limited-past"}'
            value: 1
          - labels: '{alertname="OracleFinancialsPasswordExpired",name="unreachable-past"}'
            value: 1
          - labels: '{alertname="OracleFinancialsPasswordExpired",name="unverified-past"}'
            value: 1
          - labels: '{alertname="OracleFinancialsPasswordExpired",name="unchecked-past"}'
            value: 1
          - labels: '{alertname="OracleFinancialsAccountLocked",name="locked-past"}'
            value: 1

  - name: "a pause silences every warning, but not the last days before an expiry"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="paused",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="expiring",job="agent",instance="agent:9720"}'
        values: '0x600'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '3600x420'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_next_check_timestamp_seconds{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '60x600'
      - series: 'oracle_financials_credential_rotation_due_timestamp_seconds{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '60x600'
      - series: 'oracle_financials_source_up{mount="oracle-financials",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_sweep_lag_seconds{mount="oracle-financials",job="agent",instance="agent:9720"}'
        values: '0x600'
    alert_rule_test:
      - eval_time: 7h
        alertname: OracleFinancialsPasswordExpired
        exp_alerts: []
      - eval_time: 30m
        alertname: OracleFinancialsPasswordExpiresNow
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/gl-prod: the password expires within 30m 0s"
              description: "Applications of gl-prod lose access within 30m 0s, when its password expires. Change nothing in Fusion before you have read the status, because applications with the old password can lock the account. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-expires-within-three-days
      - eval_time: 7h
        alertname: OracleFinancialsLoginsHeld
        exp_alerts: []
      - eval_time: 7h
        alertname: OracleFinancialsCheckOverdue
        exp_alerts: []
      - eval_time: 7h
        alertname: OracleFinancialsRotationOverdue
        exp_alerts: []
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"}'
        eval_time: 7h
        exp_samples: []

  - name: "a new password has an hour and a half to be verified"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="unverified",job="agent",instance="agent:9720"}'
        values: '1x120'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '1x120'
      - series: 'oracle_financials_credential_rotation_due_timestamp_seconds{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '0x120'
      - series: 'oracle_financials_source_up{mount="oracle-financials",job="agent",instance="agent:9720"}'
        values: '1x120'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="ap-prod",state="unverified",job="agent",instance="agent:9720"}'
        values: '1x60 0x60'
    alert_rule_test:
      - eval_time: 89m
        alertname: OracleFinancialsRotationUnverified
        exp_alerts: []
      - eval_time: 90m
        alertname: OracleFinancialsRotationUnverified
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: warning
            exp_annotations:
              summary: "oracle-financials/gl-prod: a new password is not verified yet"
              description: "Oracle accepted a new password for gl-prod more than an hour ago, but no login has verified it. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-new-password-is-not-verified
    promql_expr_test:
      - expr: 'count by (alertname, name) (ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"})'
        eval_time: 119m
        exp_samples:
          - labels: '{alertname="OracleFinancialsRotationUnverified",name="gl-prod"}'
            value: 1

  - name: "a pod that is down is one alert, not one for each of its integrations"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="unreachable",job="agent",instance="agent:9720"}'
        values: '1x14 1x30 0x10'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="ap-prod",state="unreachable",job="agent",instance="agent:9720"}'
        values: '1x14 1x30 0x10'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="ar-prod",state="unreachable",job="agent",instance="agent:9720"}'
        values: '1x14 1x30 0x10'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '1x56'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="unreachable",job="agent",instance="other:9720"}'
        values: '1x45 0x10'
      - series: 'oracle_financials_credential_state{mount="team-a/oracle",name="fa-prod",state="unreachable",job="agent",instance="agent:9720"}'
        values: '1x55'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="cm-prod",state="unreachable",job="agent",instance="agent:9720"}'
        values: '0x55'
      - series: 'oracle_financials_credential_state{mount="quiet",name="pa-prod",state="unreachable",job="agent",instance="agent:9720"}'
        values: '0x55'
    alert_rule_test:
      - eval_time: 14m
        alertname: OracleFinancialsPodUnreachable
        exp_alerts: []
      - eval_time: 15m
        alertname: OracleFinancialsPodUnreachable
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              severity: warning
            exp_annotations:
              summary: "oracle-financials: 3 integration(s) cannot be checked, because Oracle is unreachable"
              description: "Applications may fail, because several checks in a row could not reach Oracle for 3 integration(s) of oracle-financials. Their credentials may still be valid. The usual cause is maintenance or a network problem, at the pod or, with the reason domain_unreachable, at the identity domain of a client secret. Start with: vault list -detailed oracle-financials/status"
              runbook_url: https://example.com/oracle-financials/runbook/logins.md#the-pod-cannot-be-reached
          - exp_labels:
              job: agent
              mount: team-a/oracle
              severity: warning
            exp_annotations:
              summary: "team-a/oracle: 1 integration(s) cannot be checked, because Oracle is unreachable"
              description: "Applications may fail, because several checks in a row could not reach Oracle for 1 integration(s) of team-a/oracle. Their credentials may still be valid. The usual cause is maintenance or a network problem, at the pod or, with the reason domain_unreachable, at the identity domain of a client secret. Start with: vault list -detailed team-a/oracle/status"
              runbook_url: https://example.com/oracle-financials/runbook/logins.md#the-pod-cannot-be-reached
      - eval_time: 50m
        alertname: OracleFinancialsPodUnreachable
        exp_alerts:
          - exp_labels:
              job: agent
              mount: team-a/oracle
              severity: warning
            exp_annotations:
              summary: "team-a/oracle: 1 integration(s) cannot be checked, because Oracle is unreachable"
              description: "Applications may fail, because several checks in a row could not reach Oracle for 1 integration(s) of team-a/oracle. Their credentials may still be valid. The usual cause is maintenance or a network problem, at the pod or, with the reason domain_unreachable, at the identity domain of a client secret. Start with: vault list -detailed team-a/oracle/status"
              runbook_url: https://example.com/oracle-financials/runbook/logins.md#the-pod-cannot-be-reached
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"})'
        eval_time: 40m
        exp_samples:
          - labels: '{}'
            value: 2

  - name: "a module that failed once does not alert before the next check"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="limited",job="agent",instance="agent:9720"}'
        values: '1x120'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="ap-prod",state="limited",job="agent",instance="agent:9720"}'
        values: '1x60 0x60'
    alert_rule_test:
      - eval_time: 89m
        alertname: OracleFinancialsModulesLimited
        exp_alerts: []
      - eval_time: 90m
        alertname: OracleFinancialsModulesLimited
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: warning
            exp_annotations:
              summary: "oracle-financials/gl-prod: the login works, but not every module is available"
              description: "gl-prod logs in, but a selected module is forbidden, missing or returns an error. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/logins.md#a-finance-module-cannot-be-used
    promql_expr_test:
      - expr: 'count by (alertname, name) (ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"})'
        eval_time: 119m
        exp_samples:
          - labels: '{alertname="OracleFinancialsModulesLimited",name="gl-prod"}'
            value: 1

  - name: "an unverified password alerts after six hours, or at once if it is held"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="unchecked",job="agent",instance="agent:9720"}'
        values: '1x400'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '0x400'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="ap-prod",state="unchecked",job="agent",instance="agent:9720"}'
        values: '1x400'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="ap-prod",job="agent",instance="agent:9720"}'
        values: '1x400'
    alert_rule_test:
      - eval_time: 359m
        alertname: OracleFinancialsPasswordUnchecked
        exp_alerts: []
      - eval_time: 360m
        alertname: OracleFinancialsPasswordUnchecked
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: warning
            exp_annotations:
              summary: "oracle-financials/gl-prod: the credential was never verified"
              description: "The credential of gl-prod has been available to applications for more than six hours, but no login has verified it. Start with: vault write -f oracle-financials/check/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#the-password-has-not-been-verified
    promql_expr_test:
      - expr: 'count by (alertname, name) (ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"})'
        eval_time: 399m
        exp_samples:
          - labels: '{alertname="OracleFinancialsPasswordUnchecked",name="gl-prod"}'
            value: 1
          - labels: '{alertname="OracleFinancialsLoginsHeld",name="ap-prod"}'
            value: 1

  - name: "a hold alerts only if no other alert explains it"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '1x40 0x10'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="ok",job="agent",instance="agent:9720"}'
        values: '1x50'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="not-held",job="agent",instance="agent:9720"}'
        values: '0x50'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="not-held",state="ok",job="agent",instance="agent:9720"}'
        values: '1x50'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="unresolved",job="agent",instance="agent:9720"}'
        values: '1x50'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="unresolved",state="unresolved",job="agent",instance="agent:9720"}'
        values: '1x50'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="locked",job="agent",instance="agent:9720"}'
        values: '1x50'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="locked",state="locked",job="agent",instance="agent:9720"}'
        values: '1x50'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="disabled",job="agent",instance="agent:9720"}'
        values: '1x50'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="disabled",state="disabled",job="agent",instance="agent:9720"}'
        values: '1x50'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="must_change",job="agent",instance="agent:9720"}'
        values: '1x50'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="must_change",state="must_change",job="agent",instance="agent:9720"}'
        values: '1x50'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="expired",job="agent",instance="agent:9720"}'
        values: '1x50'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="expired",state="expired",job="agent",instance="agent:9720"}'
        values: '1x50'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="rejected",job="agent",instance="agent:9720"}'
        values: '1x50'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="rejected",state="rejected",job="agent",instance="agent:9720"}'
        values: '1x50'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="unverified",job="agent",instance="agent:9720"}'
        values: '1x50'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="unverified",state="unverified",job="agent",instance="agent:9720"}'
        values: '1x50'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="unreachable",job="agent",instance="agent:9720"}'
        values: '1x50'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="unreachable",state="unreachable",job="agent",instance="agent:9720"}'
        values: '1x50'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="paused",job="agent",instance="agent:9720"}'
        values: '1x50'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="paused",state="paused",job="agent",instance="agent:9720"}'
        values: '1x50'
    alert_rule_test:
      - eval_time: 14m
        alertname: OracleFinancialsLoginsHeld
        exp_alerts: []
      - eval_time: 15m
        alertname: OracleFinancialsLoginsHeld
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: warning
            exp_annotations:
              summary: "oracle-financials/gl-prod: the engine has stopped logging in, to avoid a lock"
              description: "The lockout guard does not let the engine log in as gl-prod, because one more failed login could lock the account. The engine cannot verify its access until a login succeeds. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#the-lockout-guard-holds-the-engines-logins
      - eval_time: 40m
        alertname: OracleFinancialsLoginsHeld
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: warning
            exp_annotations:
              summary: "oracle-financials/gl-prod: the engine has stopped logging in, to avoid a lock"
              description: "The lockout guard does not let the engine log in as gl-prod, because one more failed login could lock the account. The engine cannot verify its access until a login succeeds. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#the-lockout-guard-holds-the-engines-logins
      - eval_time: 41m
        alertname: OracleFinancialsLoginsHeld
        exp_alerts: []

  - name: "a guard that stops every check raises one alert"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_reason{mount="oracle-financials",name="tokens",reason="logins_held",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="tokens",job="agent",instance="agent:9720"}'
        values: '0x60'
      - series: 'oracle_financials_credential_reason{mount="oracle-financials",name="untested",reason="never_checked",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_severity{mount="oracle-financials",name="untested",severity="critical",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="untested",job="agent",instance="agent:9720"}'
        values: '1x60'
    promql_expr_test:
      - expr: 'count by (name, alertname) (ALERTS{alertstate="firing",name!=""})'
        eval_time: 20m
        exp_samples:
          - {labels: '{name="tokens",alertname="OracleFinancialsLoginsHeld"}', value: 1}
          - {labels: '{name="untested",alertname="OracleFinancialsLoginRejected"}', value: 1}

  - name: "a check is overdue by the time that the engine announced"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="ok",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_next_check_timestamp_seconds{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '600x60'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="ap-prod",state="ok",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_next_check_timestamp_seconds{mount="oracle-financials",name="ap-prod",job="agent",instance="agent:9720"}'
        values: '600x24 4200x60'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="ar-prod",state="ok",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_last_check_timestamp_seconds{mount="oracle-financials",name="ar-prod",job="agent",instance="agent:9720"}'
        values: '0x60'
      - series: 'oracle_financials_source_up{mount="oracle-financials",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_sweep_lag_seconds{mount="oracle-financials",job="agent",instance="agent:9720"}'
        values: '0x60'
      - series: 'oracle_financials_credential_state{mount="late",name="gl-prod",state="ok",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_next_check_timestamp_seconds{mount="late",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '600x60'
      - series: 'oracle_financials_source_up{mount="late",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_sweep_lag_seconds{mount="late",job="agent",instance="agent:9720"}'
        values: '0x24 901+60x40'
      - series: 'oracle_financials_credential_state{mount="gone",name="gl-prod",state="ok",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_next_check_timestamp_seconds{mount="gone",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '600x60'
      - series: 'oracle_financials_source_up{mount="gone",job="agent",instance="agent:9720"}'
        values: '1x10 0x60'
      - series: 'oracle_financials_sweep_lag_seconds{mount="gone",job="agent",instance="agent:9720"}'
        values: '0x60'
    alert_rule_test:
      - eval_time: 40m
        alertname: OracleFinancialsCheckOverdue
        exp_alerts: []
      - eval_time: 41m
        alertname: OracleFinancialsCheckOverdue
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: warning
            exp_annotations:
              summary: "oracle-financials/gl-prod: a check is overdue"
              description: "The check of gl-prod was due 31m 0s ago and has not run, although other checks of the mount run on time. Its state may be outdated. Start with: vault write oracle-financials/sweep dry_run=true"
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#one-integration-is-not-checked-on-time
    promql_expr_test:
      - expr: 'count by (alertname, mount) (ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"})'
        eval_time: 60m
        exp_samples:
          - labels: '{alertname="OracleFinancialsCheckOverdue",mount="oracle-financials"}'
            value: 1
          - labels: '{alertname="OracleFinancialsSweepLagging",mount="late"}'
            value: 1
          - labels: '{alertname="OracleFinancialsSourceDown",mount="gone"}'
            value: 1

  - name: "an overdue rotation alerts, unless its cause has an alert"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_source_up{mount="oracle-financials",job="agent",instance="agent:9720"}'
        values: '1x120'
      - series: 'oracle_financials_sweep_lag_seconds{mount="oracle-financials",job="agent",instance="agent:9720"}'
        values: '0x120'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="expiring",job="agent",instance="agent:9720"}'
        values: '1x120'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="held",state="ok",job="agent",instance="agent:9720"}'
        values: '1x120'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="in-time",state="ok",job="agent",instance="agent:9720"}'
        values: '1x120'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="unresolved",state="unresolved",job="agent",instance="agent:9720"}'
        values: '1x120'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="locked",state="locked",job="agent",instance="agent:9720"}'
        values: '1x120'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="disabled",state="disabled",job="agent",instance="agent:9720"}'
        values: '1x120'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="must_change",state="must_change",job="agent",instance="agent:9720"}'
        values: '1x120'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="expired",state="expired",job="agent",instance="agent:9720"}'
        values: '1x120'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="rejected",state="rejected",job="agent",instance="agent:9720"}'
        values: '1x120'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="unverified",state="unverified",job="agent",instance="agent:9720"}'
        values: '1x120'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="unreachable",state="unreachable",job="agent",instance="agent:9720"}'
        values: '1x120'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="paused",state="paused",job="agent",instance="agent:9720"}'
        values: '1x120'
      - series: 'oracle_financials_credential_rotation_due_timestamp_seconds{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '600x120'
      - series: 'oracle_financials_credential_rotation_due_timestamp_seconds{mount="oracle-financials",name="held",job="agent",instance="agent:9720"}'
        values: '600x120'
      - series: 'oracle_financials_credential_rotation_due_timestamp_seconds{mount="oracle-financials",name="in-time",job="agent",instance="agent:9720"}'
        values: '7200x120'
      - series: 'oracle_financials_credential_rotation_due_timestamp_seconds{mount="oracle-financials",name="unresolved",job="agent",instance="agent:9720"}'
        values: '600x120'
      - series: 'oracle_financials_credential_rotation_due_timestamp_seconds{mount="oracle-financials",name="locked",job="agent",instance="agent:9720"}'
        values: '600x120'
      - series: 'oracle_financials_credential_rotation_due_timestamp_seconds{mount="oracle-financials",name="disabled",job="agent",instance="agent:9720"}'
        values: '600x120'
      - series: 'oracle_financials_credential_rotation_due_timestamp_seconds{mount="oracle-financials",name="must_change",job="agent",instance="agent:9720"}'
        values: '600x120'
      - series: 'oracle_financials_credential_rotation_due_timestamp_seconds{mount="oracle-financials",name="expired",job="agent",instance="agent:9720"}'
        values: '600x120'
      - series: 'oracle_financials_credential_rotation_due_timestamp_seconds{mount="oracle-financials",name="rejected",job="agent",instance="agent:9720"}'
        values: '600x120'
      - series: 'oracle_financials_credential_rotation_due_timestamp_seconds{mount="oracle-financials",name="unverified",job="agent",instance="agent:9720"}'
        values: '600x120'
      - series: 'oracle_financials_credential_rotation_due_timestamp_seconds{mount="oracle-financials",name="unreachable",job="agent",instance="agent:9720"}'
        values: '600x120'
      - series: 'oracle_financials_credential_rotation_due_timestamp_seconds{mount="oracle-financials",name="paused",job="agent",instance="agent:9720"}'
        values: '600x120'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '0x120'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="held",job="agent",instance="agent:9720"}'
        values: '1x120'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="in-time",job="agent",instance="agent:9720"}'
        values: '0x120'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="unresolved",job="agent",instance="agent:9720"}'
        values: '0x120'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="locked",job="agent",instance="agent:9720"}'
        values: '0x120'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="disabled",job="agent",instance="agent:9720"}'
        values: '0x120'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="must_change",job="agent",instance="agent:9720"}'
        values: '0x120'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="expired",job="agent",instance="agent:9720"}'
        values: '0x120'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="rejected",job="agent",instance="agent:9720"}'
        values: '0x120'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="unverified",job="agent",instance="agent:9720"}'
        values: '0x120'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="unreachable",job="agent",instance="agent:9720"}'
        values: '0x120'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="paused",job="agent",instance="agent:9720"}'
        values: '0x120'
      - series: 'oracle_financials_credential_rotation_due_timestamp_seconds{mount="gone",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '600x120'
      - series: 'oracle_financials_source_up{mount="gone",job="agent",instance="agent:9720"}'
        values: '0x120'
      - series: 'oracle_financials_sweep_lag_seconds{mount="gone",job="agent",instance="agent:9720"}'
        values: '0x120'
      - series: 'oracle_financials_credential_rotation_due_timestamp_seconds{mount="late",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '600x120'
      - series: 'oracle_financials_source_up{mount="late",job="agent",instance="agent:9720"}'
        values: '1x120'
      - series: 'oracle_financials_sweep_lag_seconds{mount="late",job="agent",instance="agent:9720"}'
        values: '5000x120'
    alert_rule_test:
      - eval_time: 85m
        alertname: OracleFinancialsRotationOverdue
        exp_alerts: []
      - eval_time: 86m
        alertname: OracleFinancialsRotationOverdue
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: warning
            exp_annotations:
              summary: "oracle-financials/gl-prod: a rotation is overdue"
              description: "The rotation of gl-prod was due 1h 16m 0s ago and has not run. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-scheduled-rotation-has-not-started
      - eval_time: 119m
        alertname: OracleFinancialsRotationOverdue
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: warning
            exp_annotations:
              summary: "oracle-financials/gl-prod: a rotation is overdue"
              description: "The rotation of gl-prod was due 1h 49m 0s ago and has not run. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-scheduled-rotation-has-not-started

  - name: "a short or stale lag of the sweep does not alert"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_source_up{mount="oracle-financials",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_sweep_lag_seconds{mount="oracle-financials",job="agent",instance="agent:9720"}'
        values: '900x5 960x50'
      - series: 'oracle_financials_source_up{mount="short",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_sweep_lag_seconds{mount="short",job="agent",instance="agent:9720"}'
        values: '960x14 0x50'
      - series: 'oracle_financials_source_up{mount="gone",job="agent",instance="agent:9720"}'
        values: '0x60'
      - series: 'oracle_financials_sweep_lag_seconds{mount="gone",job="agent",instance="agent:9720"}'
        values: '960x60'
    alert_rule_test:
      - eval_time: 20m
        alertname: OracleFinancialsSweepLagging
        exp_alerts: []
      - eval_time: 21m
        alertname: OracleFinancialsSweepLagging
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              severity: warning
            exp_annotations:
              summary: "oracle-financials: checks and rotations run 16m 0s late"
              description: "The longest overdue check or rotation of oracle-financials has been waiting for 16m 0s. The engine does not keep up with its schedule, so states may be outdated. Start with: vault write oracle-financials/sweep dry_run=true"
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#checks-and-rotations-run-late
    promql_expr_test:
      - expr: 'count by (alertname, mount) (ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"})'
        eval_time: 60m
        exp_samples:
          - labels: '{alertname="OracleFinancialsSweepLagging",mount="oracle-financials"}'
            value: 1
          - labels: '{alertname="OracleFinancialsSourceDown",mount="gone"}'
            value: 1

  - name: "an unreadable mount alerts after five minutes, unless another agent reads it"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_source_up{mount="oracle-financials",job="agent",instance="agent:9720"}'
        values: '1x4 0x20 1x10'
      - series: 'oracle_financials_source_up{mount="blip",job="agent",instance="agent:9720"}'
        values: '1x4 0x3 1x30'
      - series: 'oracle_financials_source_up{mount="shared",job="agent",instance="agent:9720"}'
        values: '0x40'
      - series: 'oracle_financials_source_up{mount="shared",job="agent",instance="other:9720"}'
        values: '1x40'
    alert_rule_test:
      - eval_time: 9m
        alertname: OracleFinancialsSourceDown
        exp_alerts: []
      - eval_time: 10m
        alertname: OracleFinancialsSourceDown
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              severity: critical
            exp_annotations:
              summary: "oracle-financials: the agent cannot read the mount"
              description: "The agent shows the last known state of oracle-financials until it can read the mount again. If Vault is down or sealed, no checks run. The agent's log shows the reason. Start with: oracle-financials-agent status --mount oracle-financials"
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#the-agent-cannot-read-a-mount
      - eval_time: 26m
        alertname: OracleFinancialsSourceDown
        exp_alerts: []
    promql_expr_test:
      - expr: 'count by (alertname, mount) (ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"})'
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="OracleFinancialsSourceDown",mount="oracle-financials"}'
            value: 1

  - name: "a mount that loses all integrations alerts until it has one again, and a new mount does not"
    interval: 1m
    input_series:
      - series: 'oracle_financials_credentials{mount="emptied",access="password",job="agent",instance="agent:9720"}'
        values: '2 2 0 0 0 0'
      - series: 'oracle_financials_credentials{mount="emptied",access="token",job="agent",instance="agent:9720"}'
        values: '0 0 0 0 1 1'
      - series: 'oracle_financials_credentials{mount="new",access="password",job="agent",instance="agent:9720"}'
        values: '0x5'
    alert_rule_test:
      - eval_time: 2m
        alertname: OracleFinancialsMountEmpty
        exp_alerts:
          - exp_labels:
              job: agent
              mount: emptied
              severity: critical
            exp_annotations:
              summary: "emptied: all integrations are gone"
              description: "The mount emptied had integrations, and has none any more, so applications get no credentials from it. Disabling a mount deletes all its data. Start with: vault read emptied/report"
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#a-mount-has-lost-all-its-integrations
      - eval_time: 4m
        alertname: OracleFinancialsMountEmpty
        exp_alerts: []

  - name: "a missing agent alerts after five minutes, and nothing else does"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x10 stale'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="locked",job="agent",instance="agent:9720"}'
        values: '1x10 stale'
      - series: 'oracle_financials_source_up{mount="oracle-financials",job="agent",instance="agent:9720"}'
        values: '0x10 stale'
    alert_rule_test:
      - eval_time: 10m
        alertname: OracleFinancialsAgentDown
        exp_alerts: []
      - eval_time: 15m
        alertname: OracleFinancialsAgentDown
        exp_alerts: []
      - eval_time: 16m
        alertname: OracleFinancialsAgentDown
        exp_alerts:
          - exp_labels:
              severity: critical
            exp_annotations:
              summary: "No oracle-financials-agent is running"
              description: "The engine in Vault keeps working, but no other alert about its Oracle credentials can fire, because Prometheus does not reach the agent. Alerts that have just ended are not resolved: they only lost their metrics. Start with: systemctl status oracle-financials-agent"
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#no-agent-sends-metrics
    promql_expr_test:
      - expr: 'count by (alertname, name) (ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"})'
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="OracleFinancialsAgentDown"}'
            value: 1

  - name: "a restarted agent does not count as missing"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x10 _x3 1x20'
    alert_rule_test:
      - eval_time: 14m
        alertname: OracleFinancialsAgentDown
        exp_alerts: []
      - eval_time: 20m
        alertname: OracleFinancialsAgentDown
        exp_alerts: []
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"}'
        eval_time: 20m
        exp_samples: []

  - name: "a token alerts only if it is not renewed in time"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_vault_token_expiry_timestamp_seconds{job="still",instance="agent:9720"}'
        values: '18000x330'
      - series: 'oracle_financials_vault_token_expiry_timestamp_seconds{job="renewed",instance="agent:9720"}'
        values: '3600x39 6000x39 8400x39 10800x39 13200x39 15600x39 18000x39 20400x39 22800x39'
      - series: 'oracle_financials_vault_token_expiry_timestamp_seconds{job="new",instance="agent:9720"}'
        values: '_x249 18000x110'
      - series: 'oracle_financials_vault_token_expiry_timestamp_seconds{job="stretched",instance="agent:9720"}'
        values: '17400x99 18000x250'
    alert_rule_test:
      - eval_time: 240m
        alertname: OracleFinancialsVaultTokenExpiring
        exp_alerts: []
      - eval_time: 245m
        alertname: OracleFinancialsVaultTokenExpiring
        exp_alerts: []
      - eval_time: 246m
        alertname: OracleFinancialsVaultTokenExpiring
        exp_alerts:
          - exp_labels:
              job: still
              severity: warning
            exp_annotations:
              summary: "The agent's Vault token expires in 54m 0s and is not renewed"
              description: "The Vault token of oracle-financials-agent expires in 54m 0s, and it is not renewed. After that, the agent logs in again if its auth method allows it. If the token comes from a file or the environment, the agent cannot log in again, so replace the token. Start with: systemctl status oracle-financials-agent"
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#the-agents-vault-token-expires
      - eval_time: 299m
        alertname: OracleFinancialsVaultTokenExpiring
        exp_alerts:
          - exp_labels:
              job: still
              severity: warning
            exp_annotations:
              summary: "The agent's Vault token expires in 1m 0s and is not renewed"
              description: "The Vault token of oracle-financials-agent expires in 1m 0s, and it is not renewed. After that, the agent logs in again if its auth method allows it. If the token comes from a file or the environment, the agent cannot log in again, so replace the token. Start with: systemctl status oracle-financials-agent"
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#the-agents-vault-token-expires
          - exp_labels:
              job: stretched
              severity: warning
            exp_annotations:
              summary: "The agent's Vault token expires in 1m 0s and is not renewed"
              description: "The Vault token of oracle-financials-agent expires in 1m 0s, and it is not renewed. After that, the agent logs in again if its auth method allows it. If the token comes from a file or the environment, the agent cannot log in again, so replace the token. Start with: systemctl status oracle-financials-agent"
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#the-agents-vault-token-expires
      - eval_time: 300m
        alertname: OracleFinancialsVaultTokenExpiring
        exp_alerts: []

  - name: "a refused configuration alerts until one is accepted"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_config_last_reload_successful{job="agent",instance="agent:9720"}'
        values: '1x4 0x20 1x10'
    alert_rule_test:
      - eval_time: 9m
        alertname: OracleFinancialsConfigReloadFailed
        exp_alerts: []
      - eval_time: 10m
        alertname: OracleFinancialsConfigReloadFailed
        exp_alerts:
          - exp_labels:
              job: agent
              severity: warning
            exp_annotations:
              summary: "oracle-financials-agent uses an old configuration"
              description: "The last reload of the agent's configuration failed, so the agent still uses the previous one. Do not restart the agent, because it would not start with the new configuration. Start with: oracle-financials-agent validate --config /etc/oracle-financials-agent/agent.yaml"
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#the-agent-could-not-reload-its-configuration
      - eval_time: 26m
        alertname: OracleFinancialsConfigReloadFailed
        exp_alerts: []

  - name: "one of two agents that was not reloaded is enough"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_config_last_reload_successful{job="agent",instance="agent:9720"}'
        values: '1x20'
      - series: 'oracle_financials_config_last_reload_successful{job="agent",instance="other:9720"}'
        values: '0x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: OracleFinancialsConfigReloadFailed
        exp_alerts:
          - exp_labels:
              job: agent
              severity: warning
            exp_annotations:
              summary: "oracle-financials-agent uses an old configuration"
              description: "The last reload of the agent's configuration failed, so the agent still uses the previous one. Do not restart the agent, because it would not start with the new configuration. Start with: oracle-financials-agent validate --config /etc/oracle-financials-agent/agent.yaml"
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#the-agent-could-not-reload-its-configuration

  - name: "a warning in the state ok fires one alert for its reason, until it is repaired"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_reason{mount="oracle-financials",name="gl-prod",reason="logged_in",job="agent",instance="agent:9720"}'
        values: '1x4 _x10 1x10'
      - series: 'oracle_financials_credential_reason{mount="oracle-financials",name="gl-prod",reason="rotation_stopped",job="agent",instance="agent:9720"}'
        values: '_x4 _ 1x9 _x10'
      - series: 'oracle_financials_credential_reason{mount="oracle-financials",name="ap-prod",reason="standby_trouble",job="agent",instance="agent:9720"}'
        values: '_x4 _ 1x9 _x10'
      - series: 'oracle_financials_credential_reason{mount="oracle-financials",name="ar-prod",reason="foreign_failed_logins",job="agent",instance="agent:9720"}'
        values: '_x4 _ 1x9 _x10'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="ar-prod",job="agent",instance="agent:9720"}'
        values: '1x30'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="ar-prod",state="ok",job="agent",instance="agent:9720"}'
        values: '1x30'
    alert_rule_test:
      - eval_time: 4m
        alertname: OracleFinancialsRotationStopped
        exp_alerts: []
      - eval_time: 4m
        alertname: OracleFinancialsStandbyTrouble
        exp_alerts: []
      - eval_time: 4m
        alertname: OracleFinancialsForeignFailedLogins
        exp_alerts: []
      - eval_time: 6m
        alertname: OracleFinancialsRotationStopped
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: warning
            exp_annotations:
              summary: "oracle-financials/gl-prod: scheduled rotations have failed"
              description: "Applications keep working, but ten rotations of gl-prod in a row failed, or the rotation window closed after failed attempts. Until you rotate the password, it can become older than its policy allows. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/rotation.md#the-engine-has-stopped-rotating
      - eval_time: 6m
        alertname: OracleFinancialsStandbyTrouble
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: ap-prod
              severity: warning
            exp_annotations:
              summary: "oracle-financials/ap-prod: the standby account of the pair has a problem"
              description: "Applications use the other account of ap-prod, which works. The next rotation needs the standby account, but that account cannot log in, has less access, or has a password that expires soon and that an application may still use. Start with: vault read oracle-financials/status/ap-prod"
              runbook_url: https://example.com/oracle-financials/runbook/rotation.md#the-standby-account-of-a-pair-has-a-problem
      - eval_time: 6m
        alertname: OracleFinancialsForeignFailedLogins
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: ar-prod
              severity: warning
            exp_annotations:
              summary: "oracle-financials/ar-prod: logins of other clients with this user fail"
              description: "Applications of ar-prod risk a lock, because Oracle has rejected another application's logins with its user. About five failed logins in a row lock the account. This alert ends after a day without a failed login. Start with: vault read oracle-financials/status/ar-prod"
              runbook_url: https://example.com/oracle-financials/runbook/logins.md#another-programs-logins-fail
      - eval_time: 24m
        alertname: OracleFinancialsRotationStopped
        exp_alerts: []
      - eval_time: 24m
        alertname: OracleFinancialsStandbyTrouble
        exp_alerts: []
    promql_expr_test:
      - expr: 'count by (alertname, name, directory) (ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"})'
        eval_time: 14m
        exp_samples:
          - labels: '{alertname="OracleFinancialsRotationStopped",name="gl-prod"}'
            value: 1
          - labels: '{alertname="OracleFinancialsStandbyTrouble",name="ap-prod"}'
            value: 1
          - labels: '{alertname="OracleFinancialsForeignFailedLogins",name="ar-prod"}'
            value: 1

  - name: "a failing directory alerts, and an outage of its pod does not resolve that"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_directory_state{mount="oracle-financials",directory="prod",state="unresolved",job="agent",instance="agent:9720"}'
        values: '0x4 1x10 0x70'
      - series: 'oracle_financials_directory_state{mount="oracle-financials",directory="prod",state="rejected",job="agent",instance="agent:9720"}'
        values: '0x90'
      - series: 'oracle_financials_directory_state{mount="oracle-financials",directory="prod",state="ok",job="agent",instance="agent:9720"}'
        values: '1x4 0x10 1x70'
      - series: 'oracle_financials_directory_state{mount="oracle-financials",directory="asleep",state="unreachable",job="agent",instance="agent:9720"}'
        values: '1x90'
      - series: 'oracle_financials_directory_state{mount="oracle-financials",directory="barred",state="forbidden",job="agent",instance="agent:9720"}'
        values: '1x90'
      - series: 'oracle_financials_directory_state{mount="oracle-financials",directory="held",state="held",job="agent",instance="agent:9720"}'
        values: '1x90'
      - series: 'oracle_financials_directory_state{mount="oracle-financials",directory="refused",state="rejected",job="agent",instance="agent:9720"}'
        values: '1x90'
      - series: 'oracle_financials_directory_state{mount="oracle-financials",directory="old",state="rotation_failed",job="agent",instance="agent:9720"}'
        values: '0x4 1x9 0x4 1x19 0x50'
      - series: 'oracle_financials_directory_state{mount="oracle-financials",directory="idm",state="client_secret_old",job="agent",instance="agent:9720"}'
        values: '0x4 1x85'
      - series: 'oracle_financials_directory_state{mount="oracle-financials",directory="undated",state="expiry_unknown",job="agent",instance="agent:9720"}'
        values: '0x4 1x85'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="unreachable",job="agent",instance="agent:9720"}'
        values: '0x39 1x50'
    alert_rule_test:
      - eval_time: 4m
        alertname: OracleFinancialsDirectoryUnresolved
        exp_alerts: []
      - eval_time: 5m
        alertname: OracleFinancialsDirectoryUnresolved
        exp_alerts:
          - exp_labels:
              directory: prod
              job: agent
              mount: oracle-financials
              severity: critical
            exp_annotations:
              summary: "oracle-financials: it is not known which password of the directory prod is current"
              description: "Applications keep working, but the directory prod can neither look up users nor set their passwords. A rotation of the directory's own password failed, and an operator must find out which password is current. Start with: vault read oracle-financials/directories/prod"
              runbook_url: https://example.com/oracle-financials/runbook/rotation.md#it-is-unclear-which-password-of-a-directory-is-valid
      - eval_time: 16m
        alertname: OracleFinancialsDirectoryUnresolved
        exp_alerts: []
      - {eval_time: 4m, alertname: OracleFinancialsDirectoryClientSecretOld}
      - eval_time: 5m
        alertname: OracleFinancialsDirectoryClientSecretOld
        exp_alerts:
          - exp_labels: {directory: idm, job: agent, mount: oracle-financials, severity: warning}
            exp_annotations:
              summary: "oracle-financials: the client secret of the directory idm is due for replacement"
              description: "The client secret of the directory idm is near or past client_secret_max_age. Oracle does not expire it, so it keeps working. Start with: vault read oracle-financials/directories/idm"
              runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-directorys-client-secret-is-due-for-replacement
      - {eval_time: 4m, alertname: OracleFinancialsDirectoryExpiryUnknown}
      - eval_time: 5m
        alertname: OracleFinancialsDirectoryExpiryUnknown
        exp_alerts:
          - exp_labels: {directory: undated, job: agent, mount: oracle-financials, severity: warning}
            exp_annotations:
              summary: "oracle-financials: the expiry of the password of the directory undated is unknown"
              description: >-
                Applications keep working, but the password of the directory undated was stored without its date, so it can expire without a
                reminder. Set password_set_time to the day on which the password was set, or rotate the password.
                Start with: vault read oracle-financials/directories/undated
              runbook_url: https://example.com/oracle-financials/runbook/rotation.md#the-expiry-of-a-directorys-own-password-is-unknown
      - eval_time: 34m # The first failure ended after 10 minutes, and the second has lasted only 14.
        alertname: OracleFinancialsDirectoryRotationFailed
        exp_alerts: []
      - eval_time: 36m
        alertname: OracleFinancialsDirectoryRotationFailed
        exp_alerts:
          - exp_labels:
              directory: old
              job: agent
              mount: oracle-financials
              severity: warning
            exp_annotations:
              summary: "oracle-financials: the password of the directory old was not rotated"
              description: "The last rotation of the directory's own password failed, and the engine does not start another one by itself. The directory old works until its current password expires. Start with: vault read oracle-financials/directories/old"
              runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-directorys-own-password-was-not-rotated
      - eval_time: 41m
        alertname: OracleFinancialsDirectoryRotationFailed
        exp_alerts: []
      - eval_time: 14m
        alertname: OracleFinancialsDirectoryTrouble
        exp_alerts: []
      - eval_time: 15m
        alertname: OracleFinancialsDirectoryTrouble
        exp_alerts:
          - exp_labels:
              directory: asleep
              job: agent
              mount: oracle-financials
              severity: warning
            exp_annotations:
              summary: "oracle-financials: the directory asleep does not work"
              description: "Applications keep working, but the engine cannot rotate their passwords, and notices a lock only when a login fails. The directory asleep rejects the engine, does not respond, or has an unfinished rotation of its own password. Start with: vault read oracle-financials/directories/asleep"
              runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-directory-does-not-work
          - exp_labels:
              directory: barred
              job: agent
              mount: oracle-financials
              severity: warning
            exp_annotations:
              summary: "oracle-financials: the directory barred does not work"
              description: "Applications keep working, but the engine cannot rotate their passwords, and notices a lock only when a login fails. The directory barred rejects the engine, does not respond, or has an unfinished rotation of its own password. Start with: vault read oracle-financials/directories/barred"
              runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-directory-does-not-work
          - exp_labels:
              directory: held
              job: agent
              mount: oracle-financials
              severity: warning
            exp_annotations:
              summary: "oracle-financials: the directory held does not work"
              description: "Applications keep working, but the engine cannot rotate their passwords, and notices a lock only when a login fails. The directory held rejects the engine, does not respond, or has an unfinished rotation of its own password. Start with: vault read oracle-financials/directories/held"
              runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-directory-does-not-work
          - exp_labels:
              directory: refused
              job: agent
              mount: oracle-financials
              severity: warning
            exp_annotations:
              summary: "oracle-financials: the directory refused does not work"
              description: "Applications keep working, but the engine cannot rotate their passwords, and notices a lock only when a login fails. The directory refused rejects the engine, does not respond, or has an unfinished rotation of its own password. Start with: vault read oracle-financials/directories/refused"
              runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-directory-does-not-work
      - eval_time: 60m
        alertname: OracleFinancialsDirectoryTrouble
        exp_alerts:
          - exp_labels:
              directory: asleep
              job: agent
              mount: oracle-financials
              severity: warning
            exp_annotations:
              summary: "oracle-financials: the directory asleep does not work"
              description: "Applications keep working, but the engine cannot rotate their passwords, and notices a lock only when a login fails. The directory asleep rejects the engine, does not respond, or has an unfinished rotation of its own password. Start with: vault read oracle-financials/directories/asleep"
              runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-directory-does-not-work
          - exp_labels:
              directory: barred
              job: agent
              mount: oracle-financials
              severity: warning
            exp_annotations:
              summary: "oracle-financials: the directory barred does not work"
              description: "Applications keep working, but the engine cannot rotate their passwords, and notices a lock only when a login fails. The directory barred rejects the engine, does not respond, or has an unfinished rotation of its own password. Start with: vault read oracle-financials/directories/barred"
              runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-directory-does-not-work
          - exp_labels:
              directory: held
              job: agent
              mount: oracle-financials
              severity: warning
            exp_annotations:
              summary: "oracle-financials: the directory held does not work"
              description: "Applications keep working, but the engine cannot rotate their passwords, and notices a lock only when a login fails. The directory held rejects the engine, does not respond, or has an unfinished rotation of its own password. Start with: vault read oracle-financials/directories/held"
              runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-directory-does-not-work
          - exp_labels:
              directory: refused
              job: agent
              mount: oracle-financials
              severity: warning
            exp_annotations:
              summary: "oracle-financials: the directory refused does not work"
              description: "Applications keep working, but the engine cannot rotate their passwords, and notices a lock only when a login fails. The directory refused rejects the engine, does not respond, or has an unfinished rotation of its own password. Start with: vault read oracle-financials/directories/refused"
              runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-directory-does-not-work

  - name: "a failing receiver alerts from the first scrape until it recovers"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_notifications_pending_since_timestamp_seconds{receiver="pager",job="agent",instance="agent:9720"}'
        values: '_x9 600x190 stale'
      - series: 'oracle_financials_notifications_total{receiver="pager",result="failed",job="agent",instance="agent:9720"}'
        values: '0x9 1x59 2x59 3x80'
      - series: 'oracle_financials_notifications_pending_since_timestamp_seconds{receiver="old",job="agent",instance="agent:9720"}'
        values: '-7200x20 stale'
      - series: 'oracle_financials_notifications_pending_since_timestamp_seconds{receiver="chat",job="agent",instance="agent:9720"}'
        values: '_x9 600x9 1800x9 2400x9 stale'
      - series: 'oracle_financials_notifications_pending{receiver="idle",job="agent",instance="agent:9720"}'
        values: '0x220'
    alert_rule_test:
      - eval_time: 0m
        alertname: OracleFinancialsNotificationsFailing
        exp_alerts:
          - exp_labels:
              job: agent
              receiver: old
              severity: warning
            exp_annotations:
              summary: "Notifications to the receiver old are not delivered"
              description: "The receiver old has not accepted a notification, or has failed the agent's test, for 2h 0m 0s. The agent tries again. Start with: journalctl -u oracle-financials-agent"
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#a-receiver-does-not-accept-notifications
      - eval_time: 25m
        alertname: OracleFinancialsNotificationsFailing
        exp_alerts: []
      - eval_time: 26m
        alertname: OracleFinancialsNotificationsFailing
        exp_alerts:
          - exp_labels:
              job: agent
              receiver: pager
              severity: warning
            exp_annotations:
              summary: "Notifications to the receiver pager are not delivered"
              description: "The receiver pager has not accepted a notification, or has failed the agent's test, for 16m 0s. The agent tries again. Start with: journalctl -u oracle-financials-agent"
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#a-receiver-does-not-accept-notifications
      - eval_time: 70m
        alertname: OracleFinancialsNotificationsFailing
        exp_alerts:
          - exp_labels:
              job: agent
              receiver: pager
              severity: warning
            exp_annotations:
              summary: "Notifications to the receiver pager are not delivered"
              description: "The receiver pager has not accepted a notification, or has failed the agent's test, for 1h 0m 0s. The agent tries again. Start with: journalctl -u oracle-financials-agent"
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#a-receiver-does-not-accept-notifications
      - eval_time: 199m
        alertname: OracleFinancialsNotificationsFailing
        exp_alerts:
          - exp_labels:
              job: agent
              receiver: pager
              severity: warning
            exp_annotations:
              summary: "Notifications to the receiver pager are not delivered"
              description: "The receiver pager has not accepted a notification, or has failed the agent's test, for 3h 9m 0s. The agent tries again. Start with: journalctl -u oracle-financials-agent"
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#a-receiver-does-not-accept-notifications
      - eval_time: 205m
        alertname: OracleFinancialsNotificationsFailing
        exp_alerts: []
    promql_expr_test:
      - expr: 'count_over_time(ALERTS{alertstate="firing",receiver="pager"}[174m])'
        eval_time: 199m
        exp_samples:
          - labels: '{alertname="OracleFinancialsNotificationsFailing",alertstate="firing",job="agent",receiver="pager",severity="warning"}'
            value: 174

  - name: "an unwritable state directory alerts from the first scrape until it is writable"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_notifications_stored{job="agent",instance="agent:9720"}'
        values: '0x9 1x100'
      - series: 'oracle_financials_notifications_total{receiver="pager",result="unstored",job="agent",instance="agent:9720"}'
        values: '3x110'
    alert_rule_test:
      - eval_time: 0m
        alertname: OracleFinancialsNotificationsUnstored
        exp_alerts:
          - exp_labels:
              job: agent
              severity: warning
            exp_annotations:
              summary: "The record of sent notifications is not stored"
              description: "The agent cannot write to its state_dir. It still sends notifications, but a restart now may lose or repeat some of them. Start with: journalctl -u oracle-financials-agent"
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#the-agent-cannot-store-what-it-has-sent
      - eval_time: 10m
        alertname: OracleFinancialsNotificationsUnstored
        exp_alerts: []

  - name: "the watchdog always fires"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
    alert_rule_test:
      - eval_time: 0m
        alertname: OracleFinancialsWatchdog
        exp_alerts:
          - exp_labels:
              severity: none
            exp_annotations:
              summary: "The alerts about Oracle credentials are evaluated and delivered"
              description: "This alert always fires and needs no action. Send it to a dead man's switch, which alerts people when it stops arriving."
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#the-watchdog-shows-that-alerts-arrive
      - eval_time: 1h
        alertname: OracleFinancialsWatchdog
        exp_alerts:
          - exp_labels:
              severity: none
            exp_annotations:
              summary: "The alerts about Oracle credentials are evaluated and delivered"
              description: "This alert always fires and needs no action. Send it to a dead man's switch, which alerts people when it stops arriving."
              runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#the-watchdog-shows-that-alerts-arrive

  - name: "a healthy mount causes no alert"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="ok",job="agent",instance="agent:9720"}'
        values: '1x300'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="locked",job="agent",instance="agent:9720"}'
        values: '0x300'
      - series: 'oracle_financials_credential_password_expiry_timestamp_seconds{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '7776000x300'
      - series: 'oracle_financials_credential_held{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '0x300'
      - series: 'oracle_financials_credential_next_check_timestamp_seconds{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '3600+60x300'
      - series: 'oracle_financials_credential_rotation_due_timestamp_seconds{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '6000000x300'
      - series: 'oracle_financials_source_up{mount="oracle-financials",job="agent",instance="agent:9720"}'
        values: '1x300'
      - series: 'oracle_financials_sweep_lag_seconds{mount="oracle-financials",job="agent",instance="agent:9720"}'
        values: '3x300'
      - series: 'oracle_financials_config_last_reload_successful{job="agent",instance="agent:9720"}'
        values: '1x300'
      - series: 'oracle_financials_notifications_total{receiver="pager",result="failed",job="agent",instance="agent:9720"}'
        values: '0x300'
      - series: 'oracle_financials_notifications_total{receiver="pager",result="delivered",job="agent",instance="agent:9720"}'
        values: '0+1x300'
      - series: 'oracle_financials_notifications_pending{receiver="pager",job="agent",instance="agent:9720"}'
        values: '0x300'
      - series: 'oracle_financials_notifications_stored{job="agent",instance="agent:9720"}'
        values: '1x300'
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"}'
        eval_time: 5h
        exp_samples: []

  - name: an old client secret is a warning until it is replaced
    interval: 1m
    input_series:
      - series: 'oracle_financials_credential_reason{mount="fin",name="ap",reason="client_secret_old",instance="agent:9720"}'
        values: '_ 1 1 stale'
    alert_rule_test:
      - {eval_time: 0m, alertname: OracleFinancialsClientSecretOld}
      - eval_time: 1m
        alertname: OracleFinancialsClientSecretOld
        exp_alerts:
          - exp_labels: {severity: warning, mount: fin, name: ap}
            exp_annotations:
              summary: "fin/ap: the client secret is due for replacement"
              description: >-
                The client secret of ap is near or past client_secret_max_age. Oracle does not expire it, so it keeps working.
                Regenerating it stops every copy at once, so choose a quiet time. Start with: vault read fin/status/ap
              runbook_url: https://example.com/oracle-financials/runbook/tokens.md#a-client-secret-is-due-for-replacement
      - {eval_time: 3m, alertname: OracleFinancialsClientSecretOld}
