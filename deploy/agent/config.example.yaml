# yaml-language-server: $schema=config.schema.json
#
# Configuration of oracle-financials-agent, with all its keys. Every key is optional. If the file omits one of the top-level
# keys mounts, interval, listen, external_url, web_config_file, public_page, state_dir, heartbeat_url_file, log_level and
# log_format, the agent reads it from an environment variable: ORACLE_FINANCIALS_AGENT_ and the key in capitals. Mounts are
# separated by commas there. Flags override both.
#
#   oracle-financials-agent validate --config agent.yaml    lists all errors in the file
#
# Do not write secrets into this file, only the paths of files with secrets. Paths must begin with /, ./ or ../. Relative paths are
# resolved from the directory of this file. For the systemd service, keep all those files in agent.d, from where
# deploy/systemd/install.sh copies them.

# The connection to Vault. These keys override VAULT_ADDR, VAULT_NAMESPACE, VAULT_CACERT and Vault's other environment
# variables.
vault:
  address: https://vault.example.com:8200
  # The Vault Enterprise namespace. It applies to the login and is prefixed to every mount path.
  namespace: finance
  # A PEM file with the CA certificates that verify Vault's TLS certificate.
  ca_cert: ./agent.d/vault-ca.pem

  # The auth method: token, token_file, approle, kubernetes, jwt or cert. The default is token, for tests. It uses VAULT_TOKEN
  # or the token of `vault login`.
  auth:
    method: approle
    # The path of the auth method in Vault (default: its name).
    mount: approle
    role_id: 6f1c4a1e-0f0c-4d52-9a53-2f4a3d7c1b90
    secret_id_file: ./agent.d/secret-id
    # Set this to true if the file contains a response-wrapping token instead of the SecretID itself.
    secret_id_wrapped: false

  # AppRole with the RoleID in a file:
  # auth:
  #   method: approle
  #   role_id_file: ./agent.d/role-id
  #   secret_id_file: ./agent.d/secret-id

  # A token that another program renews, such as Vault Agent. The agent reads the file again when it changes.
  # auth:
  #   method: token_file
  #   token_file: /run/vault-agent/token

  # The ServiceAccount token of a Kubernetes pod. Only the role is required.
  # auth:
  #   method: kubernetes
  #   mount: kubernetes
  #   role: oracle-financials-agent
  #   jwt_file: /var/run/secrets/kubernetes.io/serviceaccount/token

  # A JSON web token from a file. Without a role, Vault uses the default_role of the mount.
  # auth:
  #   method: jwt
  #   role: oracle-financials-agent
  #   jwt_file: /run/oracle-financials-agent/jwt

  # A client certificate. Without cert_name, Vault uses any role that matches the certificate.
  # auth:
  #   method: cert
  #   client_cert: ./agent.d/client.pem
  #   client_key: ./agent.d/client-key.pem
  #   cert_name: oracle-financials-agent

# The mount paths of the secrets engine, each with an optional namespace prefix. They appear in the `mount` label of the metrics.
mounts:
  - oracle-financials
  - team-a/oracle-financials

# How often the agent reads the report and starts due work. The minimum is 1s.
interval: 30s

# The address for metrics, health checks, the report and the status page. :9720 listens on all addresses of the machine. With
# port 0 the agent uses a free port and logs it. none disables HTTP.
listen: 127.0.0.1:9720

# The public URL of the listen address, for links in notifications. Without it, notifications have no links.
external_url: https://agent.example.com

# A Prometheus web configuration file that sets up TLS and basic auth for the listen address. Without a login, other machines get
# only the metrics and the probes.
web_config_file: ./agent.d/web.yaml

# Serve the status page and the report, which name Oracle users, without a login. Set it only behind an ingress that has its own login.
public_page: false

# The folder in which the agent records sent notifications. It must be persistent, and only the agent may write to it.
# Receivers require it.
state_dir: /var/lib/oracle-financials-agent

# A file with the secret address of a monitoring service, which alerts people when the calls stop. The daemon sends it a GET
# once a minute, but only while it can read every mount and write its state, and no receiver has been failing for five minutes.
heartbeat_url_file: ./agent.d/heartbeat-url

# The lowest level to log: trace, debug, info, warn or error.
log_level: info

# The log format: standard (text lines) or json.
log_format: standard

# The receivers of notifications. Each has its own name, under which state_dir records what was sent to it.
# `oracle-financials-agent notify test` sends a test message to each of them.
receivers:
  # Plain-text e-mail. Reminders and the resolution of a problem arrive in the same thread as the first message.
  - name: oracle-admins
    type: email
    smtp_server: smtp.example.com:587
    # starttls: the server must offer STARTTLS. implicit: TLS from the start, usually on port 465.
    # none: no encryption, for a relay that needs no login.
    tls: starttls
    from: Vault <vault@example.com>
    to: [oracle-admins@example.com, on-call@example.com]
    # Omit both if the server needs no login. The password is never sent without TLS.
    username: vault@example.com
    password_file: ./agent.d/smtp-password
    # For Microsoft 365, replace password_file with these four keys for OAuth. username is then the mailbox. See docs/mail.md.
    # token_url: https://login.microsoftonline.com/TENANT/oauth2/v2.0/token
    # client_id: 00001111-aaaa-2222-bbbb-3333cccc4444
    # client_secret_file: ./agent.d/smtp-client-secret
    # scope: https://outlook.office365.com/.default

  # CloudEvents 1.0, signed as Standard Webhooks.
  - name: ticketing
    type: webhook
    # Put an address with a user, a password or a query into a file, and use url_file instead of url.
    url: https://tickets.example.com/hooks/oracle
    # A file with the signing secret in the Standard Webhooks format: whsec_ followed by the key in base64.
    secret_file: ./agent.d/ticketing-secret
    # The lowest severity to send: ok, unknown, warning or critical.
    min_severity: warning
    # The time after which an open problem is sent again. 0 disables reminders.
    repeat_interval: 24h
    # Whether to send a notification when a problem is resolved.
    send_resolved: true

  # The address of a Slack webhook or a Teams workflow is a secret itself.
  - name: finance-channel
    type: slack
    url_file: ./agent.d/slack-url
    # During quiet hours the receiver is notified only when a critical problem starts, changes or ends. If `to` is before
    # `from`, they end on the next day. `days` are the days on which they begin (default: every day). 24:00 is the end of a day.
    quiet_hours:
      - from: "20:00"
        to: "07:00"
        days: [mon, tue, wed, thu, fri]
        time_zone: Europe/Berlin
      - from: "00:00"
        to: "24:00"
        days: [sat, sun]
        time_zone: Europe/Berlin

  - name: finance-team
    type: teams
    url_file: ./agent.d/teams-url
    # With match, the receiver hears only of the integrations that match a value in each list. In a value, * matches any text and
    # ? matches one character. Another receiver must have no match, and take warnings.
    match:
      owners: ["Treasury*"]
      # names: ["cash-*", oracle-financials/gl-prod]

  # The routing key of an integration of the type Events API v2. url is required only outside PagerDuty's US region.
  - name: on-call
    type: pagerduty
    routing_key_file: ./agent.d/pagerduty-key
    url: https://events.eu.pagerduty.com/v2/enqueue
    min_severity: critical
    match:
      pods: [abcd.fa.us2.oraclecloud.com]

  - name: alertmanager
    type: alertmanager
    url: https://alertmanager.example.com:9093

# Proxies for programs that support only a user name and a password. Everyone who can connect to a proxy acts as the integration
# user. The agent's Vault token also needs the policy deploy/policies/proxy.hcl.
proxies:
  - name: gl-prod
    # The mount of the integration. It is required if mounts has several entries.
    mount: oracle-financials
    # host:port, or unix: with the path of a socket.
    listen: 127.0.0.1:9721
    # connector: clients must send the user name and password that connector/gl-prod shows in Vault. none: other machines need no login.
    # Without this key, a proxy for other machines needs users or client certificates in web_config_file.
    login: connector
    # A Prometheus web configuration file that sets up TLS and basic auth for the proxy.
    web_config_file: ./agent.d/proxy-web.yaml
    # Additional certificate authorities for Oracle's server.
    server_ca_cert: ./agent.d/server-ca.pem
    # The URL that the proxy writes into links. Set it if a load balancer is in front of the proxy. Default: the address in the request.
    public_url: https://fusion.example.com
    # The maximum number of concurrent requests that wait for Oracle's response. Default: 2 with a password, 32 with a token.
    # With a password, 3 leaves no attempt for a repair, and more can lock the account. Leave it out if the proxy has replicas.
    max_in_flight: 2
