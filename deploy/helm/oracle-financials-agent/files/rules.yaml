# Alerts on the metrics of oracle-financials-agent. Tested with Prometheus 2.42. Load this file with rule_files.
#
# - Each problem has one alert at a time. "unless" suppresses an alert while a more severe one covers the same problem. If one
#   problem becomes another (a password expires soon, then it has expired), the second alert starts when the first ends.
# - An integration that is critical in status has a critical alert: its own, its signer's, or one for its mount. A problem that
#   can have either severity has two rules with the same name.
# - A paused integration has no warnings, because the engine shows paused instead of every state that is not critical.
#   A pause also hides an unreachable pod, but not the last three days before an expiry. An open warning about failed logins stays.
# - An integration that is both disabled and paused is in a planned change, as during change-password. Its state is then disabled, so
#   each critical rule for another state has a last branch, which reads ALERTS and keeps an open alert firing until the change ends.
# - An expiry that a rotation will prevent has no alert until its last day. That holds while the rotation is due over a minute before
#   the expiry, is at most 15 minutes late, and the last one did not fail. The agent's notifications follow the same rule.
# - The engine never logs in as a watched user, so some texts differ for one. While its identity domain does not answer, the directory
#   has the only alert.
# - While a mount cannot be read, the agent exports its last known states, and the alerts for overdue work do not fire.
# - The labels instance and pod are removed, so that a second agent or a rescheduled pod causes no duplicate alert. Only
#   OracleFinancialsAgentDown keeps them, for a stopped agent whose job has another that runs.
# - severity is critical (act now), warning (act today) or none (the watchdog).
#
# Three settings to adapt:
# - the address of docs/runbook: sed -i 's|https://example.com/oracle-financials/runbook|https://your.wiki/...|' rules.yaml
# - the route of OracleFinancialsLoginRejected and OracleFinancialsModulesLimited: group them by mount (see docs/monitoring.md).
# - the route of OracleFinancialsWatchdog: send it, and no other alert, to a dead man's switch (see docs/monitoring.md).
groups:
  - name: oracle-financials-credentials
    rules:
      # These problems keep applications from logging in. They need no "for", because the engine verifies them before it reports them.
      - alert: OracleFinancialsRotationUnresolved
        expr: |-
          max without (state, instance, pod) (oracle_financials_credential_state{state="unresolved"}) == 1
          or
          max without (instance, pod) (oracle_financials_credential_planned_change_since_timestamp_seconds)
          and ignoring (alertname, alertstate, severity)
          ALERTS{alertname="OracleFinancialsRotationUnresolved",severity="critical"}
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: it is not known which password is current"
          description: >-
            Applications of {{ $labels.name }} may be unable to log in, because a rotation failed and the engine cannot find out which
            password is current. The engine keeps every password that may be valid, and you must tell it which one is.
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/rotation.md#it-is-unclear-which-password-is-valid

      # The wait after an unlock belongs to the lock.
      - alert: OracleFinancialsAccountLocked
        expr: |-
          max without (state, instance, pod) (oracle_financials_credential_state{state="locked"}) == 1
          or
          (
            max without (instance, pod) (oracle_financials_credential_planned_change_since_timestamp_seconds)
            or
            max without (reason, instance, pod) (oracle_financials_credential_reason{reason="unlocked_waiting"}) == 1
          )
          and ignoring (alertname, alertstate, severity)
          ALERTS{alertname="OracleFinancialsAccountLocked",severity="critical"}
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: the account is locked"
          description: >-
            The directory reports that the account of {{ $labels.name }} is locked, so its applications cannot log in. Stop the applications
            before you unlock the user in Fusion, because Oracle can reject the right password for an hour after an unlock.
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/logins.md#the-account-is-locked

      # A planned change does not open this alert in its first 15 minutes, or while it keeps another critical alert firing. The wait after
      # a reactivation keeps it open.
      - alert: OracleFinancialsAccountDisabled
        expr: |-
          max without (state, instance, pod) (oracle_financials_credential_state{state="disabled"}) == 1
          unless
          (
            (time() - max without (instance, pod) (oracle_financials_credential_planned_change_since_timestamp_seconds)) < 900
            unless ignoring (alertname, alertstate, severity)
            ALERTS{alertname="OracleFinancialsAccountDisabled"}
          )
          unless
          (
            max without (instance, pod) (oracle_financials_credential_planned_change_since_timestamp_seconds)
            and ignoring (alertname, alertstate, severity)
            ALERTS{alertname!~"OracleFinancials(AccountDisabled|PasswordExpiresNow)",alertstate="firing",severity="critical"}
          )
          or
          max without (reason, instance, pod) (oracle_financials_credential_reason{reason="unlocked_waiting"}) == 1
          and ignoring (alertname, alertstate, severity)
          ALERTS{alertname="OracleFinancialsAccountDisabled"}
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: the account is disabled"
          description: >-
            {{ if printf "oracle_financials_credential_watched{mount=%q,name=%q}" $labels.mount $labels.name | query }}The
            watched user of {{ $labels.name }} is not active in Oracle and cannot log in, or an operator disabled the integration in
            Vault.{{ else }}Applications of {{ $labels.name }} cannot log in, because its user is not active in Oracle, or an operator
            disabled the integration in Vault. If the password was changed, store the new one before you enable the integration.{{ end }}
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/logins.md#the-user-is-inactive-or-the-integration-is-disabled

      - alert: OracleFinancialsPasswordMustChange
        expr: |-
          max without (state, instance, pod) (oracle_financials_credential_state{state="must_change"}) == 1
          or
          max without (instance, pod) (oracle_financials_credential_planned_change_since_timestamp_seconds)
          and ignoring (alertname, alertstate, severity)
          ALERTS{alertname="OracleFinancialsPasswordMustChange",severity="critical"}
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: Oracle requires a new password before the next login"
          description: >-
            The directory reports that the user of {{ $labels.name }} must change its password, so applications cannot log in.
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-must-be-changed

      # The excluded reasons do not mean that the password is wrong, and other alerts cover them. The alert also fires for a password that
      # was stored unverified after so many rejections that nobody may test it.
      - alert: OracleFinancialsLoginRejected
        expr: |-
          max without (state, instance, pod) (oracle_financials_credential_state{state="rejected"}) == 1
          unless
          max without (reason, instance, pod) (oracle_financials_credential_reason{reason=~"password_logins_ended|token_refused|token_denied|not_signed|signer_disabled"}) == 1
          unless ignoring (alertname, alertstate, severity)
          ALERTS{alertname=~"OracleFinancialsAccount(Locked|Disabled)"}
          or
          max without (reason, instance, pod) (oracle_financials_credential_reason{reason="never_checked"}) == 1
          and
          max without (severity, instance, pod) (oracle_financials_credential_severity{severity="critical"}) == 1
          and
          max without (instance, pod) (oracle_financials_credential_held) == 1
          or
          max without (instance, pod) (oracle_financials_credential_planned_change_since_timestamp_seconds)
          and ignoring (alertname, alertstate, severity)
          ALERTS{alertname="OracleFinancialsLoginRejected",severity="critical"}
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.mount }}/{{ $labels.name }}:
            {{ if printf "oracle_financials_credential_watched{mount=%q,name=%q}" $labels.mount $labels.name | query }}the
            identity domain does not find the user{{ else }}Oracle rejects the login{{ end }}
          description: >-
            {{ if printf "oracle_financials_credential_watched{mount=%q,name=%q}" $labels.mount $labels.name | query }}The
            watched user of {{ $labels.name }} was deleted or renamed, so whoever uses it cannot log
            in.{{ else }}Oracle rejects the login of {{ $labels.name }}, so applications probably fail too. The account may be locked or
            disabled, or its password changed or expired. Change nothing in Fusion before you have read the status.{{ end }}
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/logins.md#oracle-refuses-the-login

      # Fires if the directory reports the password as expired, or if its expiry date has passed, whether or not it still works.
      # Oracle's Password Expiry Report can replace such a password any day. The value is the number of seconds since the expiry, or 0
      # if no past expiry date is known.
      - alert: OracleFinancialsPasswordExpired
        expr: |-
          max without (instance, pod) (
            (
              (time() - oracle_financials_credential_password_expiry_timestamp_seconds) > 0
              and
              max without (state) (oracle_financials_credential_state{state=~"expired|expiring|limited|unreachable|unverified|unchecked"}) == 1
              unless
              max without (reason) (oracle_financials_credential_reason{reason=~"password_past_max_age|rotation_unconfirmed"}) == 1
              unless
              oracle_financials_credential_max_age_unenforced == 1
            )
            or
            0 * max without (state) (oracle_financials_credential_state{state="expired"} == 1)
            unless
            max without (reason) (oracle_financials_credential_reason{reason="certificate_expired"}) == 1
          )
          or
          0 * max without (instance, pod) (oracle_financials_credential_planned_change_since_timestamp_seconds)
          and ignoring (alertname, alertstate, severity)
          ALERTS{alertname="OracleFinancialsPasswordExpired",severity="critical"}
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: the password has expired"
          description: >-
            Applications of {{ $labels.name }} fail, or soon will, because its password has expired{{ if gt $value 0.0 }}, according
            to its age at least {{ $value | humanizeDuration }} ago{{ end }}.
            {{ if printf "oracle_financials_credential_watched{mount=%q,name=%q}" $labels.mount $labels.name | query }}Change
            it in Fusion, and give it to whoever uses it.{{ else }}Change nothing in Fusion before you have read the status,
            because applications with the old password can lock the account.{{ end }}
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-has-expired

      # Escalates the expiry warning in the last three days. It has no "for" delay, so that it starts as soon as the warning ends.
      # Other problems do not suppress it, unless they show that the password is already out of use.
      - alert: OracleFinancialsPasswordExpiresNow
        expr: |-
          max without (instance, pod) (
            (oracle_financials_credential_password_expiry_timestamp_seconds - time()) >= 0 < 3 * 86400
            unless
            (
              max without (state) (oracle_financials_credential_state{state=~"expired|must_change|unresolved"}) == 1
              unless
              max without (reason) (oracle_financials_credential_reason{reason="certificate_expired"}) == 1
            )
            unless
            max without (reason) (oracle_financials_credential_reason{reason=~"wrong_password|password_set_elsewhere|no_such_user|password_logins_ended|password_trouble|rotation_unsettled"}) == 1
            unless
            oracle_financials_credential_max_age_unenforced == 1
            unless
            (
              (oracle_financials_credential_password_expiry_timestamp_seconds - time()) > 86400
              and
              (oracle_financials_credential_rotation_due_timestamp_seconds >= time() - 900) + 60 < oracle_financials_credential_password_expiry_timestamp_seconds
              unless
              oracle_financials_credential_rotation_failed == 1
            )
          )
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: the password expires within {{ $value | humanizeDuration }}"
          description: >-
            Applications of {{ $labels.name }} lose access within {{ $value | humanizeDuration }}, when its password expires.
            {{ if printf "oracle_financials_credential_watched{mount=%q,name=%q}" $labels.mount $labels.name | query }}Change
            it in Fusion, and give it to whoever uses it.{{ else }}Change nothing in Fusion before you have read the status,
            because applications with the old password can lock the account.{{ end }}
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-expires-within-three-days

      # Fires when the expiry is within the expiry_warning of the integration's policy. If another state hides the state expiring, the
      # rule uses the default of 14 days instead.
      # A password that the identity domain does not expire keeps this warning in its last three days.
      - alert: OracleFinancialsPasswordExpiresSoon
        expr: |-
          max without (instance, pod) (
            (
              (oracle_financials_credential_password_expiry_timestamp_seconds - time()) >= 3 * 86400
              or
              (oracle_financials_credential_password_expiry_timestamp_seconds - time()) >= 0
              and
              oracle_financials_credential_max_age_unenforced == 1
            )
            and
            (
              max without (state) (oracle_financials_credential_state{state="expiring"}) == 1
              unless
              max without (reason) (oracle_financials_credential_reason{reason="certificate_expiring"}) == 1
              or
              (
                (oracle_financials_credential_password_expiry_timestamp_seconds - time()) < 14 * 86400
                and
                (
                  max without (state) (oracle_financials_credential_state{state=~"limited|unreachable|unverified"}) == 1
                  or
                  max without (reason) (oracle_financials_credential_reason{reason=~"foreign_failed_logins|logins_held"}) == 1
                )
              )
            )
            unless
            (
              (oracle_financials_credential_password_expiry_timestamp_seconds - time()) > 86400
              and
              (oracle_financials_credential_rotation_due_timestamp_seconds >= time() - 900) + 60 < oracle_financials_credential_password_expiry_timestamp_seconds
              unless
              oracle_financials_credential_rotation_failed == 1
            )
          )
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.mount }}/{{ $labels.name }}: the password
            {{ if printf "oracle_financials_credential_max_age_unenforced{mount=%q,name=%q}" $labels.mount $labels.name | query }}reaches its maximum age{{ else }}expires{{ end }}
            within {{ $value | humanizeDuration }}
          description: >-
            {{ $watched := printf "oracle_financials_credential_watched{mount=%q,name=%q}" $labels.mount $labels.name | query }}{{ if $watched }}The
            password of {{ $labels.name }}{{ else }}Applications can still use the password of {{ $labels.name }}, but it{{ end }}
            {{ if printf "oracle_financials_credential_max_age_unenforced{mount=%q,name=%q}" $labels.mount $labels.name | query }}reaches its maximum age{{ else }}expires{{ end }}
            within {{ $value | humanizeDuration }}. {{ if $watched }}Change it in Fusion, and give it to whoever uses it.{{ else }}Change
            nothing in Fusion before you have read the status, because applications with the old password can lock the account.{{ end }}
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-expires-soon

      - alert: OracleFinancialsPasswordPastMaxAge
        expr: max without (reason, instance, pod) (oracle_financials_credential_reason{reason="password_past_max_age"}) == 1
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: the password is older than its policy allows"
          description: >-
            The password of {{ $labels.name }} is older than password_max_age. The identity domain sets no expiry, so the password keeps
            working.
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-is-older-than-your-policy-allows

      # Fires once per mount, beside the alerts of its integrations, because no metric names the pod.
      - alert: OracleFinancialsExpiryUnknown
        expr: count without (name) (max without (instance, pod) (oracle_financials_credential_password_expiry_unknown) == 1)
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}: the expiry of {{ $value }} password(s) is unknown"
          description: >-
            {{ $value }} password(s) of {{ $labels.mount }} were stored without their dates, so they can expire without a reminder.
            Set password_set_time to the day on which each password was set. Do not guess: if nobody knows the day, replace the password.
            Start with: vault list -detailed {{ $labels.mount }}/status
          runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-expiry-is-unknown

      - alert: OracleFinancialsStorageUnreadable
        expr: max without (reason, instance, pod) (oracle_financials_credential_reason{reason="storage_unreadable"}) == 1
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: a stored entry cannot be read"
          description: >-
            The engine cannot read {{ $labels.name }} or a related entry from Vault's storage, so it neither checks nor rotates this
            integration.
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#a-stored-entry-cannot-be-read

      # Fires once per mount, because all integrations of a mount share the storage.
      - alert: OracleFinancialsStorageFailing
        expr: |-
          count without (name) (
            max without (reason, instance, pod) (oracle_financials_credential_reason{reason="storage_failing"}) == 1
          )
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}: the results of checks cannot be stored"
          description: >-
            Vault's storage refuses the writes of {{ $labels.mount }}, so a lock or a rejected password may go unnoticed.
            Start with: vault list -detailed {{ $labels.mount }}/status
          runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#vault-cannot-store-the-results-of-checks

      # The engine retries the login after unlock_delay (default 1h). "for" is longer, so that the alert fires only if that did not help.
      - alert: OracleFinancialsRotationUnverified
        expr: |-
          max without (state, instance, pod) (oracle_financials_credential_state{state="unverified"}) == 1
          unless
          max without (severity, instance, pod) (oracle_financials_credential_severity{severity="critical"}) == 1
        for: 90m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: a new password is not verified yet"
          description: >-
            Oracle accepted a new password for {{ $labels.name }} more than an hour ago, but no login has verified it.
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-new-password-is-not-verified

      - alert: OracleFinancialsRotationUnverified
        expr: |-
          max without (state, instance, pod) (oracle_financials_credential_state{state="unverified"}) == 1
          and
          max without (severity, instance, pod) (oracle_financials_credential_severity{severity="critical"}) == 1
          or
          max without (instance, pod) (oracle_financials_credential_planned_change_since_timestamp_seconds)
          and ignoring (alertname, alertstate, severity)
          ALERTS{alertname="OracleFinancialsRotationUnverified",severity="critical"}
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: applications may read a password that Oracle rejects"
          description: >-
            A password change of {{ $labels.name }} is not verified, and the password that applications read may not be the current
            one.
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-new-password-is-not-verified

      # Fires once per mount, so that an outage of an Oracle pod does not page once for each integration. The signer alerts cover
      # integrations whose signer gets no tokens, but this one covers the identity domain of a client secret. There is no "for"
      # delay, because the engine has already waited for failure_threshold.
      - alert: OracleFinancialsPodUnreachable
        expr: |-
          sum without (name) (
            max without (state, instance, pod) (oracle_financials_credential_state{state="unreachable"})
            unless
            max without (reason, instance, pod) (oracle_financials_credential_reason{reason="signer_trouble"}) == 1
            and
            max without (severity, instance, pod) (oracle_financials_credential_severity{severity="critical"}) == 1
          ) > 0
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mount }}: {{ $value }} integration(s) cannot be checked, because Oracle is unreachable"
          description: >-
            Applications may fail, because several checks in a row could not reach Oracle for {{ $value }} integration(s) of
            {{ $labels.mount }}. Their credentials may still be valid. The usual cause is maintenance or a network problem, at the pod
            or, with the reason domain_unreachable, at the identity domain of a client secret.
            Start with: vault list -detailed {{ $labels.mount }}/status
          runbook_url: https://example.com/oracle-financials/runbook/logins.md#the-pod-cannot-be-reached

      # This is only a warning if the problem affects the engine but not the applications, as with the reason host_not_allowed.
      - alert: OracleFinancialsPodUnreachable
        expr: |-
          sum without (name) (
            max without (state, instance, pod) (oracle_financials_credential_state{state="unreachable"})
            unless
            max without (reason, instance, pod) (oracle_financials_credential_reason{reason="signer_trouble"}) == 1
            unless
            max without (severity, instance, pod) (oracle_financials_credential_severity{severity="critical"}) == 1
          ) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}: {{ $value }} integration(s) cannot be checked, because Oracle is unreachable"
          description: >-
            Applications may fail, because several checks in a row could not reach Oracle for {{ $value }} integration(s) of
            {{ $labels.mount }}. Their credentials may still be valid. The usual cause is maintenance or a network problem, at the pod
            or, with the reason domain_unreachable, at the identity domain of a client secret.
            Start with: vault list -detailed {{ $labels.mount }}/status
          runbook_url: https://example.com/oracle-financials/runbook/logins.md#the-pod-cannot-be-reached

      # "for" is longer than a check_period of up to an hour, so that a module that failed once is checked again before the alert fires.
      # The agent's notifications wait only five minutes, because they see the time of each failure, which no metric has.
      - alert: OracleFinancialsModulesLimited
        expr: |-
          max without (state, instance, pod) (oracle_financials_credential_state{state="limited"}) == 1
          unless
          max without (severity, instance, pod) (oracle_financials_credential_severity{severity="critical"}) == 1
        for: 90m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: the login works, but not every module is available"
          description: >-
            {{ $labels.name }} logs in, but a selected module is forbidden, missing or returns an error.
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/logins.md#a-finance-module-cannot-be-used

      - alert: OracleFinancialsModulesLimited
        expr: |-
          max without (state, instance, pod) (oracle_financials_credential_state{state="limited"}) == 1
          and
          max without (severity, instance, pod) (oracle_financials_credential_severity{severity="critical"}) == 1
          or
          max without (instance, pod) (oracle_financials_credential_planned_change_since_timestamp_seconds)
          and ignoring (alertname, alertstate, severity)
          ALERTS{alertname="OracleFinancialsModulesLimited",severity="critical"}
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: every selected module is forbidden"
          description: >-
            {{ $labels.name }} logs in, but its applications get no data. Check the roles of its user, and location-based access.
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/logins.md#a-finance-module-cannot-be-used

      # An unchecked password is critical only if it has expired or follows rejected logins, which have their own alerts. A watched user
      # is unchecked while its directory does not answer, and that has its own alert too.
      - alert: OracleFinancialsPasswordUnchecked
        expr: |-
          max without (instance, pod) (
            max without (state) (oracle_financials_credential_state{state="unchecked"}) == 1
            unless
            max without (reason) (oracle_financials_credential_reason{reason="storage_failing"}) == 1
            unless
            max without (severity) (oracle_financials_credential_severity{severity="critical"}) == 1
            unless
            oracle_financials_credential_held == 1
            unless ignoring (directory)
            oracle_financials_credential_watched == 1
          )
        for: 6h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: the credential was never verified"
          description: >-
            The credential of {{ $labels.name }} has been available to applications for more than six hours, but no login has
            verified it.
            Start with: vault write -f {{ $labels.mount }}/check/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#the-password-has-not-been-verified

      # Does not fire if the integration is paused, or if the alert for its state or reason already explains the hold.
      - alert: OracleFinancialsLoginsHeld
        expr: |-
          max without (instance, pod) (
            (oracle_financials_credential_held == 1 or max without (reason) (oracle_financials_credential_reason{reason="logins_held"}) == 1)
            unless
            max without (severity) (oracle_financials_credential_severity{severity="critical"}) == 1
            unless
            max without (reason) (oracle_financials_credential_reason{reason=~"foreign_failed_logins|password_trouble"}) == 1
            unless
            max without (state) (oracle_financials_credential_state{state=~"unresolved|locked|disabled|must_change|expired|rejected|unverified|unreachable|paused"}) == 1
          )
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: the engine has stopped logging in, to avoid a lock"
          description: >-
            The lockout guard does not let the engine log in as {{ $labels.name }}, because one more failed login could lock the
            account. The engine cannot verify its access until a login succeeds.
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#the-lockout-guard-holds-the-engines-logins

      # Uses the time of the next check as the engine reports it, so that the rule works with any check_period or check_schedule.
      - alert: OracleFinancialsCheckOverdue
        expr: |-
          max without (instance, pod) (
            (time() - oracle_financials_credential_next_check_timestamp_seconds) > 900
            and ignoring (name)
            oracle_financials_source_up == 1
            unless ignoring (name)
            oracle_financials_sweep_lag_seconds > 900
            unless
            max without (state) (oracle_financials_credential_state{state="paused"}) == 1
          )
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: a check is overdue"
          description: >-
            The check of {{ $labels.name }} was due {{ $value | humanizeDuration }} ago and has not run, although other checks of
            the mount run on time. Its state may be outdated.
            Start with: vault write {{ $labels.mount }}/sweep dry_run=true
          runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#one-integration-is-not-checked-on-time

      # Does not fire if the rotation is blocked by a hold, a pause, or a problem that has its own alert.
      - alert: OracleFinancialsRotationOverdue
        expr: |-
          max without (instance, pod) (
            (time() - oracle_financials_credential_rotation_due_timestamp_seconds) > 3600
            and ignoring (name)
            oracle_financials_source_up == 1
            unless ignoring (name)
            oracle_financials_sweep_lag_seconds > 900
            unless
            oracle_financials_credential_held == 1
            unless
            max without (state) (oracle_financials_credential_state{state=~"unresolved|locked|disabled|must_change|expired|rejected|unverified|unreachable|paused"}) == 1
          )
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: a rotation is overdue"
          description: >-
            The rotation of {{ $labels.name }} was due {{ $value | humanizeDuration }} ago and has not run.
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-scheduled-rotation-has-not-started

      # These integrations work, but they have a problem that needs action. Their state is ok, and the reason names the problem.
      - alert: OracleFinancialsRotationStopped
        expr: max without (reason, instance, pod) (oracle_financials_credential_reason{reason="rotation_stopped"}) == 1
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: scheduled rotations have failed"
          description: >-
            Applications keep working, but ten rotations of {{ $labels.name }} in a row failed, or the rotation window closed after failed
            attempts. Until you rotate the password, it can become older than its policy allows.
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/rotation.md#the-engine-has-stopped-rotating

      - alert: OracleFinancialsStandbyTrouble
        expr: max without (reason, instance, pod) (oracle_financials_credential_reason{reason="standby_trouble"}) == 1
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: the standby account of the pair has a problem"
          description: >-
            Applications use the other account of {{ $labels.name }}, which works. The next rotation needs the standby account,
            but that account cannot log in, has less access, or has a password that expires soon and that an application may still use.
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/rotation.md#the-standby-account-of-a-pair-has-a-problem

      # The expiry of a directory's own password has one alert for that directory instead.
      - alert: OracleFinancialsConfigurationTrouble
        expr: |-
          max without (reason, instance, pod) (oracle_financials_credential_reason{reason="configuration_trouble"}) == 1
          unless
          max without (instance, pod) (oracle_financials_credential_directory_expiring) == 1
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: the configuration needs a change"
          description: >-
            {{ if printf "oracle_financials_credential_watched{mount=%q,name=%q}" $labels.mount $labels.name | query }}The
            configuration of {{ $labels.name }}{{ else }}{{ $labels.name }} works, but its configuration{{ end }} breaks a rule, or will
            cause a failure later.
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-configuration-breaks-a-rule-or-cannot-last

      # Fires until a day has passed without a failed login, because each check resets Oracle's count, and with it the reason. No check
      # resets the count of a watched user, so its alert ends with the reason.
      - alert: OracleFinancialsForeignFailedLogins
        expr: |-
          max without (reason, instance, pod) (max_over_time(oracle_financials_credential_reason{reason="foreign_failed_logins"}[1d])) == 1
          unless
          max without (directory, instance, pod) (oracle_financials_credential_watched) == 1
          or
          max without (reason, instance, pod) (oracle_financials_credential_reason{reason="foreign_failed_logins"}) == 1
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: logins of other clients with this user fail"
          description: >-
            Applications of {{ $labels.name }} risk a lock, because Oracle has rejected another application's logins with its user. About
            five failed logins in a row lock the account. This alert ends
            {{ if printf "oracle_financials_credential_watched{mount=%q,name=%q}" $labels.mount $labels.name | query }}when
            Oracle resets its failed-login counter.{{ else }}after a day without a failed login.{{ end }}
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/logins.md#another-programs-logins-fail

      - alert: OracleFinancialsDirectoryUnresolved
        expr: max without (state, instance, pod) (oracle_financials_directory_state{state="unresolved"}) == 1
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mount }}: it is not known which password of the directory {{ $labels.directory }} is current"
          description: >-
            Applications keep working, but the directory {{ $labels.directory }} can neither look up users nor set their passwords. A
            rotation of the directory's own password failed, and an operator must find out which password is current.
            Start with: vault read {{ $labels.mount }}/directories/{{ $labels.directory }}
          runbook_url: https://example.com/oracle-financials/runbook/rotation.md#it-is-unclear-which-password-of-a-directory-is-valid

      # An unreachable directory is ignored while checks of its mount fail too, because those decide whether the pod has an outage.
      # An alert that is already firing stays open.
      - alert: OracleFinancialsDirectoryTrouble
        expr: |-
          max without (state, instance, pod) (oracle_financials_directory_state{state=~"held|rejected|forbidden"}) == 1
          or
          (
            max without (state, instance, pod) (oracle_financials_directory_state{state="unreachable"}) == 1
            unless ignoring (directory)
            sum without (name, state) (max without (instance, pod) (oracle_financials_credential_state{state="unreachable"})) > 0
            unless ignoring (directory)
            count without (name, instance, pod) (
              oracle_financials_credential_last_check_timestamp_seconds > oracle_financials_credential_last_success_timestamp_seconds
              and
              max without (state) (oracle_financials_credential_state{state=~"ok|expiring|limited"}) == 1
            )
          )
          or
          max without (state, instance, pod) (oracle_financials_directory_state{state="unreachable"}) == 1
          and ignoring (alertname, alertstate, severity)
          ALERTS{alertname="OracleFinancialsDirectoryTrouble",alertstate="firing"}
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}: the directory {{ $labels.directory }} does not work"
          description: >-
            {{ if printf "oracle_financials_credential_watched{mount=%q,directory=%q}" $labels.mount $labels.directory | query }}The engine
            cannot see whether a watched user is locked, and cannot rotate any password.{{ else }}Applications keep working, but the engine
            cannot rotate their passwords, and notices a lock only when a login fails.{{ end }} The directory {{ $labels.directory }}
            rejects the engine, does not respond, or has an unfinished rotation of its own password.
            Start with: vault read {{ $labels.mount }}/directories/{{ $labels.directory }}
          runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-directory-does-not-work

      - alert: OracleFinancialsDirectoryClientSecretOld
        expr: max without (state, instance, pod) (oracle_financials_directory_state{state="client_secret_old"}) == 1
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}: the client secret of the directory {{ $labels.directory }} is due for replacement"
          description: >-
            The client secret of the directory {{ $labels.directory }} is near or past client_secret_max_age. Oracle does not expire it,
            so it keeps working.
            Start with: vault read {{ $labels.mount }}/directories/{{ $labels.directory }}
          runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-directorys-client-secret-is-due-for-replacement

      - alert: OracleFinancialsDirectoryExpiryUnknown
        expr: max without (state, instance, pod) (oracle_financials_directory_state{state="expiry_unknown"}) == 1
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}: the expiry of the password of the directory {{ $labels.directory }} is unknown"
          description: >-
            Applications keep working, but the password of the directory {{ $labels.directory }} was stored without its date, so it can
            expire without a reminder. Set password_set_time to the day on which the password was set, or rotate the password.
            Start with: vault read {{ $labels.mount }}/directories/{{ $labels.directory }}
          runbook_url: https://example.com/oracle-financials/runbook/rotation.md#the-expiry-of-a-directorys-own-password-is-unknown

      # The operator who starts the rotation sees the error. The "for" delay leaves time to retry before the alert fires.
      - alert: OracleFinancialsDirectoryRotationFailed
        expr: max without (state, instance, pod) (oracle_financials_directory_state{state="rotation_failed"}) == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}: the password of the directory {{ $labels.directory }} was not rotated"
          description: >-
            The last rotation of the directory's own password failed, and the engine does not start another one by itself. The
            directory {{ $labels.directory }} works until its current password expires.
            Start with: vault read {{ $labels.mount }}/directories/{{ $labels.directory }}
          runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-directorys-own-password-was-not-rotated

      - alert: OracleFinancialsDirectoryPasswordExpiring
        expr: |-
          max without (state, instance, pod) (oracle_financials_directory_state{state="expiring"}) == 1
          unless
          (max without (instance, pod) (oracle_financials_directory_password_expiry_timestamp_seconds) - time()) > 0 <= 3 * 86400
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}: the password of the directory {{ $labels.directory }} needs a rotation"
          description: >-
            Applications keep working, but the password of the directory {{ $labels.directory }} expires soon or is past its expiry date.
            Without that password, the engine cannot rotate the passwords of the directory's integrations.
            Start with: vault read {{ $labels.mount }}/directories/{{ $labels.directory }}
          runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-directorys-own-password-expires

      # The agent exports no expiry that a rotation will prevent, until its last day.
      - alert: OracleFinancialsDirectoryPasswordExpiring
        expr: (max without (instance, pod) (oracle_financials_directory_password_expiry_timestamp_seconds) - time()) > 0 <= 3 * 86400
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mount }}: the password of the directory {{ $labels.directory }} expires within {{ $value | humanizeDuration }}"
          description: >-
            Applications keep working, but the password of the directory {{ $labels.directory }} expires within
            {{ $value | humanizeDuration }}. After that, the engine cannot rotate the passwords of the directory's integrations.
            Start with: vault read {{ $labels.mount }}/directories/{{ $labels.directory }}
          runbook_url: https://example.com/oracle-financials/runbook/rotation.md#a-directorys-own-password-expires

      # The following alerts cover token access. A signer that gets no tokens causes one alert, however many integrations use it.
      # A refused signer has the severity warning only if it is disabled, and no integration is critical because of that.
      - alert: OracleFinancialsSignerRefused
        expr: |-
          (
            max without (state, instance, pod) (oracle_financials_signer_state{state="refused"}) == 1
            or
            0 * (max without (instance, pod) (oracle_financials_signer_certificate_expiry_timestamp_seconds) <= time())
          )
          unless
          max without (severity, instance, pod) (oracle_financials_signer_severity{severity="warning"}) == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mount }}: the signer {{ $labels.signer }} gets no tokens, because the identity domain rejects it"
          description: >-
            Applications that use tokens of the signer {{ $labels.signer }} lose access within an hour, when their current tokens
            expire. The identity domain does not trust its certificate or its application, or the certificate has expired.
            Start with: vault read {{ $labels.mount }}/signers/{{ $labels.signer }}
          runbook_url: https://example.com/oracle-financials/runbook/tokens.md#the-identity-domain-refuses-a-signer

      # The engine tries an unreachable signer again after five minutes. The alert waits for that result, and for a poll and a scrape.
      - alert: OracleFinancialsSignerFailing
        expr: |-
          max without (severity, instance, pod) (oracle_financials_signer_severity{severity="critical"}) == 1
          unless
          (
            max without (state, instance, pod) (oracle_financials_signer_state{state="unreachable"}) == 1
            and
            min without (state, instance, pod) (min_over_time(oracle_financials_signer_state{state="unreachable"}[7m])) == 0
          )
          unless
          max without (state, instance, pod) (oracle_financials_signer_state{state="refused"}) == 1
          unless
          max without (instance, pod) (oracle_financials_signer_certificate_expiry_timestamp_seconds) <= time()
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mount }}: applications get no tokens from the signer {{ $labels.signer }}"
          description: >-
            The identity domain is unreachable, or does not trust the signer {{ $labels.signer }} yet, or the signer is disabled. Applications lose access when
            their current tokens expire.
            Start with: vault read {{ $labels.mount }}/signers/{{ $labels.signer }}
          runbook_url: https://example.com/oracle-financials/runbook/tokens.md#applications-depend-on-a-signer-that-gets-no-tokens

      # Matches disabled signers by exclusion: the next two alerts cover every other signer with the severity warning.
      - alert: OracleFinancialsSignerFailing
        expr: |-
          max without (severity, instance, pod) (oracle_financials_signer_severity{severity="warning"}) == 1
          unless
          (
            (
              max without (state, instance, pod) (oracle_financials_signer_state{state="unreachable"}) == 1
              or
              max without (instance, pod) (oracle_financials_signer_certificate_due_timestamp_seconds) <= time()
            )
            unless
            max without (instance, pod) (oracle_financials_signer_certificate_expiry_timestamp_seconds) <= time()
          )
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}: the signer {{ $labels.signer }} is disabled"
          description: >-
            The signer {{ $labels.signer }} is disabled in Vault, so it gets no tokens. Enable it again, or delete it.
            Start with: vault read {{ $labels.mount }}/signers/{{ $labels.signer }}
          runbook_url: https://example.com/oracle-financials/runbook/tokens.md#applications-depend-on-a-signer-that-gets-no-tokens

      - alert: OracleFinancialsSignerUnreachable
        expr: |-
          max without (state, instance, pod) (oracle_financials_signer_state{state="unreachable"}) == 1
          unless
          max without (instance, pod) (oracle_financials_signer_certificate_expiry_timestamp_seconds) <= time()
          unless
          max without (severity, instance, pod) (oracle_financials_signer_severity{severity="critical"}) == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}: the signer {{ $labels.signer }} gets no tokens, because the identity domain is unreachable"
          description: >-
            The identity domain of the signer {{ $labels.signer }} does not respond. Existing tokens stay valid for an hour at
            most. After that, applications that need new tokens lose access.
            Start with: vault read {{ $labels.mount }}/signers/{{ $labels.signer }}
          runbook_url: https://example.com/oracle-financials/runbook/tokens.md#a-signers-identity-domain-does-not-answer

      # Fires when the engine starts to warn too, which is at most one day after it is due to create the next certificate.
      - alert: OracleFinancialsSignerCertificateExpiring
        expr: |-
          (max without (instance, pod) (oracle_financials_signer_certificate_expiry_timestamp_seconds) - time()) > 3 * 86400
          and
          max without (instance, pod) (oracle_financials_signer_certificate_due_timestamp_seconds) <= time()
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}: the certificate of the signer {{ $labels.signer }} expires in {{ $value | humanizeDuration }}"
          description: >-
            The certificate of the signer {{ $labels.signer }} expires in {{ $value | humanizeDuration }}, and the identity domain
            does not trust the next one yet. Import the next certificate. The engine then uses it by itself.
            Start with: vault read {{ $labels.mount }}/signers/{{ $labels.signer }}/certificate
          runbook_url: https://example.com/oracle-financials/runbook/tokens.md#a-signers-certificate-expires-soon

      - alert: OracleFinancialsSignerCertificateExpiring
        expr: |-
          (max without (instance, pod) (oracle_financials_signer_certificate_expiry_timestamp_seconds) - time()) > 0 <= 3 * 86400
          and
          max without (instance, pod) (oracle_financials_signer_certificate_due_timestamp_seconds) <= time()
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mount }}: the certificate of the signer {{ $labels.signer }} expires in {{ $value | humanizeDuration }}"
          description: >-
            The certificate of the signer {{ $labels.signer }} expires in {{ $value | humanizeDuration }}. After that, applications get
            no tokens. Import the next certificate. The engine then uses it by itself.
            Start with: vault read {{ $labels.mount }}/signers/{{ $labels.signer }}/certificate
          runbook_url: https://example.com/oracle-financials/runbook/tokens.md#a-signers-certificate-expires-soon

      - alert: OracleFinancialsTokenRefused
        expr: |-
          max without (reason, instance, pod) (oracle_financials_credential_reason{reason=~"token_refused|token_denied|not_signed"}) == 1
          or
          max without (instance, pod) (oracle_financials_credential_planned_change_since_timestamp_seconds)
          and ignoring (alertname, alertstate, severity)
          ALERTS{alertname="OracleFinancialsTokenRefused",severity="critical"}
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: there is no token that Oracle accepts"
          description: >-
            {{ $labels.name }} gets no token, or the pod rejects the token. Applications that read its tokens have no
            access. Either its user or its client secret has a problem, or the pod no longer accepts this kind of token.
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/tokens.md#a-user-gets-no-working-token

      - alert: OracleFinancialsTokenTrouble
        expr: |-
          max without (reason, instance, pod) (oracle_financials_credential_reason{reason="token_trouble"}) == 1
          unless ignoring (name)
          sum without (signer, state) (max without (instance, pod) (oracle_financials_signer_state{state=~"refused|unreachable"})) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: access with tokens does not work"
          description: >-
            {{ $labels.name }} gets no token, or the pod rejects it. Applications that read its password are not affected yet.
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/tokens.md#the-password-works-but-the-token-does-not

      - alert: OracleFinancialsPasswordTrouble
        expr: max without (reason, instance, pod) (oracle_financials_credential_reason{reason="password_trouble"}) == 1
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: tokens work, but the password does not"
          description: >-
            The password of {{ $labels.name }} does not work, but nobody has read it for 35 days. If no application needs the password,
            retire it. Otherwise store a valid one.
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/tokens.md#tokens-work-but-the-unused-password-does-not

      - alert: OracleFinancialsClientSecretOld
        expr: max without (reason, instance, pod) (oracle_financials_credential_reason{reason="client_secret_old"}) == 1
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: the client secret is due for replacement"
          description: >-
            The client secret of {{ $labels.name }} is near or past client_secret_max_age. Oracle does not expire it, so it keeps
            working. Regenerating it stops every copy at once, so choose a quiet time.
            Start with: vault read {{ $labels.mount }}/status/{{ $labels.name }}
          runbook_url: https://example.com/oracle-financials/runbook/tokens.md#a-client-secret-is-due-for-replacement

      # More than half of the requests to a proxy fail. "unless" suppresses the alert if the integration is critical or the mount is down.
      # The window is shorter than "for", so that one failed request does not fire the alert.
      - alert: OracleFinancialsProxyFailing
        expr: |-
          (
            sum without (result, instance, pod) (increase(oracle_financials_proxy_requests_total{result=~"refused|failed"}[10m]))
            /
            sum without (result, instance, pod) (increase(oracle_financials_proxy_requests_total{result=~"answered|refused|failed"}[10m]))
          ) > 0.5
          unless
          max without (severity, instance, pod) (oracle_financials_credential_severity{severity="critical"}) == 1
          unless ignoring (name)
          max without (instance, pod) (oracle_financials_source_up) == 0
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mount }}/{{ $labels.name }}: requests through the proxy fail"
          description: >-
            {{ $value | humanizePercentage }} of the requests to the proxy of {{ $labels.name }} fail, because Oracle rejects the
            credential or is unreachable. The applications that use the proxy have no access. The agent's log shows the reason for each request.
            Start with: journalctl -u oracle-financials-agent | grep "not forwarded"
          runbook_url: https://example.com/oracle-financials/runbook/logins.md#a-proxy-answers-programs-with-errors

      # Fires once per mount, because all its integrations have the same deadline. A password that nobody reads may have copies.
      - alert: OracleFinancialsPasswordStillRead
        expr: |-
          count without (name) (
            max without (instance, pod) (
              oracle_financials_credential_needs_password == 1
              and ignoring (name)
              (oracle_financials_password_end_timestamp_seconds - time()) < 60 * 86400
            )
          )
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}: {{ $value }} password(s) are still needed, but the deadline for tokens is near"
          description: >-
            The reported deadline for tokens is less than 60 days away, or has passed, but applications still read {{ $value }}
            password(s) of {{ $labels.mount }}, or may keep copies of them. Oracle may reject them after that day. The agent's
            status page lists the integrations and the clients that read their passwords. Give each a signer, or a client secret
            for a connector that cannot read Vault.{{ if printf "oracle_financials_credential_watched{mount=%q}" $labels.mount | query }}
            That does not apply to a watched user: whoever holds its password must move to OAuth tokens.{{ end }}
            Start with: oracle-financials-agent status --mount {{ $labels.mount }}
          runbook_url: https://example.com/oracle-financials/runbook/tokens.md#programs-still-read-passwords-near-the-deadline

      - alert: OracleFinancialsPasswordLoginsEnded
        expr: |-
          count without (name) (
            max without (reason, instance, pod) (oracle_financials_credential_reason{reason="password_logins_ended"}) == 1
            unless
            max without (severity, instance, pod) (oracle_financials_credential_severity{severity="critical"}) == 1
          )
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}: Oracle no longer accepts the password of {{ $value }} integration(s), but their tokens work"
          description: >-
            Oracle rejects the passwords of {{ $value }} integration(s) of {{ $labels.mount }}, but accepts tokens of the same
            users. Applications have read only tokens for 35 days. Retire the passwords, or fix them as each status advises.
            Start with: vault list -detailed {{ $labels.mount }}/status
          runbook_url: https://example.com/oracle-financials/runbook/tokens.md#oracle-refuses-the-password-but-accepts-tokens

      - alert: OracleFinancialsPasswordLoginsEnded
        expr: |-
          count without (name) (
            max without (reason, instance, pod) (oracle_financials_credential_reason{reason="password_logins_ended"}) == 1
            and
            max without (severity, instance, pod) (oracle_financials_credential_severity{severity="critical"}) == 1
          )
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mount }}: Oracle rejects {{ $value }} password(s) that applications may still send"
          description: >-
            Applications that send these passwords cannot log in, but tokens of the same users work. If password_end_date has not come yet,
            somebody has probably set another password. Otherwise change the applications to read tokens.
            Start with: vault list -detailed {{ $labels.mount }}/status
          runbook_url: https://example.com/oracle-financials/runbook/tokens.md#oracle-refuses-the-password-but-accepts-tokens

  - name: oracle-financials-agent
    rules:
      - alert: OracleFinancialsSweepLagging
        expr: max without (instance, pod) (oracle_financials_sweep_lag_seconds > 900 and oracle_financials_source_up == 1)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mount }}: checks and rotations run {{ $value | humanizeDuration }} late"
          description: >-
            The longest overdue check or rotation of {{ $labels.mount }} has been waiting for {{ $value | humanizeDuration }}. The
            engine does not keep up with its schedule, so states may be outdated.
            Start with: vault write {{ $labels.mount }}/sweep dry_run=true
          runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#checks-and-rotations-run-late

      - alert: OracleFinancialsSourceDown
        expr: max without (instance, pod) (oracle_financials_source_up) == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mount }}: the agent cannot read the mount"
          description: >-
            The agent shows the last known state of {{ $labels.mount }} until it can read the mount again. If Vault is down or
            sealed, no checks run. The agent's log shows the reason.
            Start with: oracle-financials-agent status --mount {{ $labels.mount }}
          runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#the-agent-cannot-read-a-mount

      # Fires for a day after a mount has lost its last integration. A new mount that never had one causes no alert.
      - alert: OracleFinancialsMountEmpty
        expr: |-
          max without (access, instance, pod) (oracle_financials_credentials) == 0
          and
          max without (access, instance, pod) (max_over_time(oracle_financials_credentials[1d])) > 0
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mount }}: all integrations are gone"
          description: >-
            The mount {{ $labels.mount }} had integrations, and has none any more, so applications get no credentials from it.
            Disabling a mount deletes all its data.
            Start with: vault read {{ $labels.mount }}/report
          runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#a-mount-has-lost-all-its-integrations

      # The branches, in their order:
      # 1. Prometheus reaches no agent at all.
      # 2. Of several jobs that had an agent in the last day, one has none. Other labels do not count, because many change when a pod is
      #    replaced. A job whose target is gone alerts for that day, even if you removed it on purpose.
      # 3. One target of a job is down, while another runs. A replaced pod is no target any more, so it causes no alert.
      # 4. and 5. An open alert of 2 or 3 outlasts the day for as long as its target is down.
      - alert: OracleFinancialsAgentDown
        expr: |-
          absent(oracle_financials_build_info)
          or
          (
            max by (cluster, job, namespace) (max_over_time(oracle_financials_build_info[1d]))
            unless on (cluster, job, namespace) oracle_financials_build_info
            and on () count(max by (cluster, job, namespace) (max_over_time(oracle_financials_build_info[1d]))) > 1
          )
          or
          (
            up == 0
            and ignoring (version, commit, goversion) max_over_time(oracle_financials_build_info[1d])
            and on (cluster, job, namespace) oracle_financials_build_info
          )
          or
          max by (cluster, job, namespace) (up) == 0
          and ignoring (alertname, alertstate, severity) ALERTS{alertname="OracleFinancialsAgentDown"}
          or
          up == 0
          and ignoring (alertname, alertstate, severity) ALERTS{alertname="OracleFinancialsAgentDown"}
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ if $labels.job }}The agent {{ with $labels.cluster }}{{ . }}/{{ end }}{{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.job }}
            {{ with $labels.instance }}at {{ . }} {{ end }}sends no metrics{{ else }}No oracle-financials-agent is running{{ end }}
          description: >-
            The engine in Vault keeps working, but no other alert about its Oracle credentials can fire, because Prometheus does not
            reach the agent. Alerts that have just ended are not resolved: they only lost their metrics.
            Start with: systemctl status oracle-financials-agent
          runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#no-agent-sends-metrics

      # The agent renews its token within two thirds of the TTL, which moves the expiry time. So if the expiry has not changed
      # for three times the remaining lifetime, the token is not being renewed. The first branch warns a day ahead for tokens that
      # last several days. The second warns an hour ahead.
      - alert: OracleFinancialsVaultTokenExpiring
        expr: |-
          (
            (
              (max without (instance, pod) (oracle_financials_vault_token_expiry_timestamp_seconds) - time()) < 86400
              and
              abs(
                max without (instance, pod) (oracle_financials_vault_token_expiry_timestamp_seconds)
                - max without (instance, pod) (oracle_financials_vault_token_expiry_timestamp_seconds offset 72h)
              ) < 60
            )
            or
            (
              (max without (instance, pod) (oracle_financials_vault_token_expiry_timestamp_seconds) - time()) < 3600
              and
              abs(
                max without (instance, pod) (oracle_financials_vault_token_expiry_timestamp_seconds)
                - max without (instance, pod) (oracle_financials_vault_token_expiry_timestamp_seconds offset 3h)
              ) < 60
            )
          ) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The agent's Vault token expires in {{ $value | humanizeDuration }} and is not renewed"
          description: >-
            The Vault token of oracle-financials-agent expires in {{ $value | humanizeDuration }}, and it is not renewed. After
            that, the agent logs in again if its auth method allows it. If the token comes from a file or the environment, the agent cannot
            log in again, so replace the token.
            Start with: systemctl status oracle-financials-agent
          runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#the-agents-vault-token-expires

      - alert: OracleFinancialsConfigReloadFailed
        expr: min without (instance, pod) (oracle_financials_config_last_reload_successful) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "oracle-financials-agent uses an old configuration"
          description: >-
            The last reload of the agent's configuration failed, so the agent still uses the previous one. Do not restart the agent, because
            it would not start with the new configuration.
            Start with: oracle-financials-agent validate --config /etc/oracle-financials-agent/agent.yaml
          runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#the-agent-could-not-reload-its-configuration

      # Uses the age of the oldest pending notification instead of a failure counter. A counter does not change between retries, and
      # increase() misses failures that happened before the first scrape.
      - alert: OracleFinancialsNotificationsFailing
        expr: max without (instance, pod) (time() - oracle_financials_notifications_pending_since_timestamp_seconds) > 900
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "Notifications to the receiver {{ $labels.receiver }} are not delivered"
          description: >-
            The receiver {{ $labels.receiver }} has not accepted a notification, or has failed the agent's test, for
            {{ $value | humanizeDuration }}. The agent tries again.
            Start with: journalctl -u oracle-financials-agent
          runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#a-receiver-does-not-accept-notifications

      - alert: OracleFinancialsNotificationsUnstored
        expr: min without (instance, pod) (oracle_financials_notifications_stored) == 0
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "The record of sent notifications is not stored"
          description: >-
            The agent cannot write to its state_dir. It still sends notifications, but a restart now may lose or repeat some of
            them.
            Start with: journalctl -u oracle-financials-agent
          runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#the-agent-cannot-store-what-it-has-sent

      # Always fires. If it stops arriving, Prometheus, Alertmanager or the delivery of alerts is broken.
      - alert: OracleFinancialsWatchdog
        expr: vector(1)
        for: 0m
        labels:
          severity: none
        annotations:
          summary: "The alerts about Oracle credentials are evaluated and delivered"
          description: >-
            This alert always fires and needs no action. Send it to a dead man's switch, which alerts people when it stops
            arriving.
          runbook_url: https://example.com/oracle-financials/runbook/monitoring.md#the-watchdog-shows-that-alerts-arrive
