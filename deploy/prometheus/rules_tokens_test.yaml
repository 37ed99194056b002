# The unit tests of rules.yaml that are about access by tokens: promtool test rules rules_tokens_test.yaml
rule_files:
  - rules.yaml
evaluation_interval: 1m
tests:
  - name: "a signer that is refused is one alert, and not one for each integration that uses it"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_signer_state{mount="oracle-financials",signer="fin",state="refused",job="agent",instance="agent:9720"}'
        values: '0x4 1x30 0x20'
      - series: 'oracle_financials_signer_state{mount="oracle-financials",signer="fin",state="refused",job="agent",instance="other:9720"}'
        values: '0x4 1x30 0x20'
      - series: 'oracle_financials_signer_state{mount="oracle-financials",signer="fin",state="ok",job="agent",instance="agent:9720"}'
        values: '1x4 0x30 1x20'
      - series: 'oracle_financials_signer_state{mount="oracle-financials",signer="hr",state="refused",job="agent",instance="agent:9720"}'
        values: '0x60'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="unreachable",job="agent",instance="agent:9720"}'
        values: '0x4 1x30 0x20'
      - series: 'oracle_financials_credential_reason{mount="oracle-financials",name="gl-prod",reason="signer_trouble",job="agent",instance="agent:9720"}'
        values: '_x4 1x30 _x20'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="ap-prod",state="ok",job="agent",instance="agent:9720"}'
        values: '1x60'
      - series: 'oracle_financials_credential_reason{mount="oracle-financials",name="ap-prod",reason="token_trouble",job="agent",instance="agent:9720"}'
        values: '_x4 1x30 _x20'
    alert_rule_test:
      - eval_time: 9m
        alertname: OracleFinancialsSignerRefused
        exp_alerts: []
      - eval_time: 10m
        alertname: OracleFinancialsSignerRefused
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              severity: critical
              signer: fin
            exp_annotations:
              summary: "oracle-financials: the signer fin gets no tokens, because the identity domain rejects it"
              description: "Applications that use tokens of the signer fin lose access within an hour, when their current tokens expire. The identity domain does not trust its certificate or its application, or the certificate has expired. Start with: vault read oracle-financials/signers/fin"
              runbook_url: https://example.com/oracle-financials/runbook/tokens.md#the-identity-domain-refuses-a-signer
      - eval_time: 40m
        alertname: OracleFinancialsSignerRefused
        exp_alerts: []
    promql_expr_test:
      - expr: 'count by (alertname, name, signer) (ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"})'
        eval_time: 33m
        exp_samples:
          - labels: '{alertname="OracleFinancialsSignerRefused",signer="fin"}'
            value: 1

  - name: "a signer whose identity domain does not answer is a warning"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_signer_state{mount="oracle-financials",signer="fin",state="unreachable",job="agent",instance="agent:9720"}'
        values: '0x4 1x40 0x20'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="unreachable",job="agent",instance="agent:9720"}'
        values: '0x4 1x40 0x20'
      - series: 'oracle_financials_credential_reason{mount="oracle-financials",name="gl-prod",reason="signer_trouble",job="agent",instance="agent:9720"}'
        values: '_x4 1x40 _x20'
    alert_rule_test:
      - eval_time: 19m
        alertname: OracleFinancialsSignerUnreachable
        exp_alerts: []
      - eval_time: 20m
        alertname: OracleFinancialsSignerUnreachable
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              severity: warning
              signer: fin
            exp_annotations:
              summary: "oracle-financials: the signer fin gets no tokens, because the identity domain is unreachable"
              description: "The identity domain of the signer fin does not respond. Existing tokens stay valid for an hour at most. After that, applications that need new tokens lose access. Start with: vault read oracle-financials/signers/fin"
              runbook_url: https://example.com/oracle-financials/runbook/tokens.md#a-signers-identity-domain-does-not-answer
      - eval_time: 50m
        alertname: OracleFinancialsSignerUnreachable
        exp_alerts: []
    promql_expr_test:
      - expr: 'count by (alertname, name, signer) (ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"})'
        eval_time: 40m
        exp_samples:
          - labels: '{alertname="OracleFinancialsSignerUnreachable",signer="fin"}'
            value: 1

  - name: "a certificate alerts once its renewal is overdue, and as a refused signer once it has expired"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_signer_certificate_expiry_timestamp_seconds{mount="oracle-financials",signer="fin",job="agent",instance="agent:9720"}'
        values: '3600x200'
      - series: 'oracle_financials_signer_certificate_due_timestamp_seconds{mount="oracle-financials",signer="fin",job="agent",instance="agent:9720"}'
        values: '600x200'
      - series: 'oracle_financials_signer_certificate_expiry_timestamp_seconds{mount="oracle-financials",signer="renewed",job="agent",instance="agent:9720"}'
        values: '262800x20 999999x180'
      - series: 'oracle_financials_signer_certificate_due_timestamp_seconds{mount="oracle-financials",signer="renewed",job="agent",instance="agent:9720"}'
        values: '600x20 888888x180'
      - series: 'oracle_financials_signer_state{mount="oracle-financials",signer="fin",state="ok",job="agent",instance="agent:9720"}'
        values: '1x60 0x140'
      - series: 'oracle_financials_signer_state{mount="oracle-financials",signer="fin",state="unreachable",job="agent",instance="agent:9720"}'
        values: '0x60 1x140'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="expired",job="agent",instance="agent:9720"}'
        values: '0x59 1x140'
      - series: 'oracle_financials_credential_reason{mount="oracle-financials",name="gl-prod",reason="certificate_expired",job="agent",instance="agent:9720"}'
        values: '_x59 1x140'
    alert_rule_test:
      - eval_time: 9m
        alertname: OracleFinancialsSignerCertificateExpiring
        exp_alerts: []
      - eval_time: 25m
        alertname: OracleFinancialsSignerCertificateExpiring
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              severity: critical
              signer: fin
            exp_annotations:
              summary: "oracle-financials: the certificate of the signer fin expires in 35m 0s"
              description: "The certificate of the signer fin expires in 35m 0s. After that, applications get no tokens. Import the next certificate. The engine then uses it by itself. Start with: vault read oracle-financials/signers/fin/certificate"
              runbook_url: https://example.com/oracle-financials/runbook/tokens.md#a-signers-certificate-expires-soon
      - eval_time: 60m
        alertname: OracleFinancialsSignerCertificateExpiring
        exp_alerts: []
      - eval_time: 64m
        alertname: OracleFinancialsSignerRefused
        exp_alerts: []
      - eval_time: 65m
        alertname: OracleFinancialsSignerRefused
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              severity: critical
              signer: fin
            exp_annotations:
              summary: "oracle-financials: the signer fin gets no tokens, because the identity domain rejects it"
              description: "Applications that use tokens of the signer fin lose access within an hour, when their current tokens expire. The identity domain does not trust its certificate or its application, or the certificate has expired. Start with: vault read oracle-financials/signers/fin"
              runbook_url: https://example.com/oracle-financials/runbook/tokens.md#the-identity-domain-refuses-a-signer
      - eval_time: 90m
        alertname: OracleFinancialsSignerUnreachable
        exp_alerts: []
    promql_expr_test:
      - expr: 'count by (alertname, name, signer) (ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"})'
        eval_time: 59m
        exp_samples:
          - labels: '{alertname="OracleFinancialsSignerCertificateExpiring",signer="fin"}'
            value: 1
      - expr: 'count by (alertname, name, signer) (ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"})'
        eval_time: 90m
        exp_samples:
          - labels: '{alertname="OracleFinancialsSignerRefused",signer="fin"}'
            value: 1

  - name: "a token denied to one user alerts for that user, and not as a refused password"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="rejected",job="agent",instance="agent:9720"}'
        values: '0x4 1x20 0x20'
      - series: 'oracle_financials_credential_reason{mount="oracle-financials",name="gl-prod",reason="token_refused",job="agent",instance="agent:9720"}'
        values: '_x4 1x20 _x20'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="ap-prod",state="rejected",job="agent",instance="agent:9720"}'
        values: '0x4 1x20 0x20'
      - series: 'oracle_financials_credential_reason{mount="oracle-financials",name="ap-prod",reason="token_denied",job="agent",instance="agent:9720"}'
        values: '_x4 1x20 _x20'
      - series: 'oracle_financials_signer_state{mount="oracle-financials",signer="fin",state="ok",job="agent",instance="agent:9720"}'
        values: '1x60'
    alert_rule_test:
      - eval_time: 3m
        alertname: OracleFinancialsTokenRefused
        exp_alerts: []
      - eval_time: 5m
        alertname: OracleFinancialsTokenRefused
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: ap-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/ap-prod: there is no token that Oracle accepts"
              description: "ap-prod gets no token, or the pod rejects the token. Applications that read its tokens have no access. Either its user or its client secret has a problem, or the pod no longer accepts this kind of token. Start with: vault read oracle-financials/status/ap-prod"
              runbook_url: https://example.com/oracle-financials/runbook/tokens.md#a-user-gets-no-working-token
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: critical
            exp_annotations:
              summary: "oracle-financials/gl-prod: there is no token that Oracle accepts"
              description: "gl-prod gets no token, or the pod rejects the token. Applications that read its tokens have no access. Either its user or its client secret has a problem, or the pod no longer accepts this kind of token. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/tokens.md#a-user-gets-no-working-token
      - eval_time: 30m
        alertname: OracleFinancialsTokenRefused
        exp_alerts: []
      - eval_time: 10m
        alertname: OracleFinancialsLoginRejected
        exp_alerts: []
    promql_expr_test:
      - expr: 'count by (alertname, name, signer) (ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"})'
        eval_time: 10m
        exp_samples:
          - labels: '{alertname="OracleFinancialsTokenRefused",name="gl-prod"}'
            value: 1
          - labels: '{alertname="OracleFinancialsTokenRefused",name="ap-prod"}'
            value: 1

  - name: "a token that does not work beside a password is a warning, unless the signer's alert explains it"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="ok",job="agent",instance="agent:9720"}'
        values: '1x90'
      - series: 'oracle_financials_credential_reason{mount="oracle-financials",name="gl-prod",reason="token_trouble",job="agent",instance="agent:9720"}'
        values: '1x90'
      - series: 'oracle_financials_signer_state{mount="oracle-financials",signer="fin",state="refused",job="agent",instance="agent:9720"}'
        values: '0x30 1x60'
    alert_rule_test:
      - eval_time: 14m
        alertname: OracleFinancialsTokenTrouble
        exp_alerts: []
      - eval_time: 15m
        alertname: OracleFinancialsTokenTrouble
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              name: gl-prod
              severity: warning
            exp_annotations:
              summary: "oracle-financials/gl-prod: access with tokens does not work"
              description: "gl-prod gets no token, or the pod rejects it. Applications that read its password are not affected yet. Start with: vault read oracle-financials/status/gl-prod"
              runbook_url: https://example.com/oracle-financials/runbook/tokens.md#the-password-works-but-the-token-does-not
      - eval_time: 31m
        alertname: OracleFinancialsTokenTrouble
        exp_alerts: []
    promql_expr_test:
      - expr: 'count by (alertname, name, signer) (ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"})'
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="OracleFinancialsTokenTrouble",name="gl-prod"}'
            value: 1
      - expr: 'count by (alertname, name, signer) (ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"})'
        eval_time: 50m
        exp_samples:
          - labels: '{alertname="OracleFinancialsSignerRefused",signer="fin"}'
            value: 1

  - name: "passwords that are still needed are counted for a mount, starting 60 days before password logins end"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_password_end_timestamp_seconds{mount="oracle-financials",job="agent",instance="agent:9720"}'
        values: '5187600x100'
      - series: 'oracle_financials_password_end_timestamp_seconds{mount="far",job="agent",instance="agent:9720"}'
        values: '9999999x100'
      - series: 'oracle_financials_credential_needs_password{mount="oracle-financials",name="gl-prod",job="agent",instance="agent:9720"}'
        values: '1x100'
      - series: 'oracle_financials_credential_needs_password{mount="oracle-financials",name="gl-prod",job="agent",instance="other:9720"}'
        values: '1x100'
      - series: 'oracle_financials_credential_needs_password{mount="oracle-financials",name="ap-prod",job="agent",instance="agent:9720"}'
        values: '1x100'
      - series: 'oracle_financials_credential_password_last_read_timestamp_seconds{mount="oracle-financials",name="unused",job="agent",instance="agent:9720"}'
        values: '-3024000x100'
      - series: 'oracle_financials_credential_needs_password{mount="far",name="gl",job="agent",instance="agent:9720"}'
        values: '1x100'
      - series: 'oracle_financials_credential_needs_password{mount="no-date",name="gl",job="agent",instance="agent:9720"}'
        values: '1x100'
    alert_rule_test:
      - eval_time: 75m
        alertname: OracleFinancialsPasswordStillRead
        exp_alerts: []
      - eval_time: 76m
        alertname: OracleFinancialsPasswordStillRead
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              severity: warning
            exp_annotations:
              summary: "oracle-financials: 2 password(s) are still needed, but the deadline for tokens is near"
              description: "The reported deadline for tokens is less than 60 days away, or has passed, but applications still read 2 password(s) of oracle-financials, or may keep copies of them. Oracle may reject them after that day. The agent's status page lists the integrations and the clients that read their passwords. Give each a signer, or a client secret for a connector that cannot read Vault. Start with: oracle-financials-agent status --mount oracle-financials"
              runbook_url: https://example.com/oracle-financials/runbook/tokens.md#programs-still-read-passwords-near-the-deadline
    promql_expr_test:
      - expr: 'count by (alertname, name, signer) (ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"})'
        eval_time: 90m
        exp_samples:
          - labels: '{alertname="OracleFinancialsPasswordStillRead"}'
            value: 1

  - name: "the end of password logins is one warning for a mount, and not a refused login"
    interval: 1m
    input_series:
      - series: 'oracle_financials_build_info{version="v1",commit="c",job="agent",instance="agent:9720"}'
        values: '1x600'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="gl-prod",state="rejected",job="agent",instance="agent:9720"}'
        values: '0x4 1x20 0x20'
      - series: 'oracle_financials_credential_reason{mount="oracle-financials",name="gl-prod",reason="password_logins_ended",job="agent",instance="agent:9720"}'
        values: '_x4 1x20 _x20'
      - series: 'oracle_financials_credential_state{mount="oracle-financials",name="ap-prod",state="rejected",job="agent",instance="agent:9720"}'
        values: '0x4 1x20 0x20'
      - series: 'oracle_financials_credential_reason{mount="oracle-financials",name="ap-prod",reason="password_logins_ended",job="agent",instance="agent:9720"}'
        values: '_x4 1x20 _x20'
    alert_rule_test:
      - eval_time: 3m
        alertname: OracleFinancialsPasswordLoginsEnded
        exp_alerts: []
      - eval_time: 5m
        alertname: OracleFinancialsPasswordLoginsEnded
        exp_alerts:
          - exp_labels:
              job: agent
              mount: oracle-financials
              severity: warning
            exp_annotations:
              summary: "oracle-financials: Oracle no longer accepts the password of 2 integration(s), but their tokens work"
              description: "Oracle rejects the passwords of 2 integration(s) of oracle-financials, but accepts tokens of the same users. Applications have read only tokens for 35 days. Retire the passwords, or fix them as each status advises. Start with: vault list -detailed oracle-financials/status"
              runbook_url: https://example.com/oracle-financials/runbook/tokens.md#oracle-refuses-the-password-but-accepts-tokens
      - eval_time: 30m
        alertname: OracleFinancialsPasswordLoginsEnded
        exp_alerts: []
      - eval_time: 10m
        alertname: OracleFinancialsLoginRejected
        exp_alerts: []
    promql_expr_test:
      - expr: 'count by (alertname, name, signer) (ALERTS{alertstate="firing",alertname!="OracleFinancialsWatchdog"})'
        eval_time: 10m
        exp_samples:
          - labels: '{alertname="OracleFinancialsPasswordLoginsEnded"}'
            value: 1
