state_dir: /var/lib/agent
receivers:
  - name: both
    type: email
    smtp_server: smtp.office365.com:587
    from: vault@example.com
    to: [admins@example.com]
    username: vault@example.com
    token_url: https://login.example.com/token
    client_id: app
    client_secret_file: /etc/secret
    scope: mail
    password_file: /etc/password
  - name: incomplete
    type: email
    smtp_server: smtp.office365.com:587
    from: vault@example.com
    to: [admins@example.com]
    token_url: https://login.example.com/token
    client_id: app
    client_secret_file: /etc/secret
  - name: without-tls
    type: email
    smtp_server: smtp.office365.com:587
    from: vault@example.com
    to: [admins@example.com]
    username: vault@example.com
    token_url: https://login.example.com/token
    client_id: app
    client_secret_file: /etc/secret
    scope: mail
    tls: none
  - name: http
    type: email
    smtp_server: smtp.office365.com:587
    from: vault@example.com
    to: [admins@example.com]
    username: vault@example.com
    token_url: http://login.example.com/token?secret=CANARY
    client_id: app
    client_secret_file: /etc/secret
    scope: mail
  - name: inline
    type: email
    smtp_server: smtp.office365.com:587
    from: vault@example.com
    to: [admins@example.com]
    username: vault@example.com
    token_url: https://login.example.com/token
    client_id: app
    scope: mail
    client_secret: CANARY
  - name: pasted
    type: email
    smtp_server: smtp.office365.com:587
    from: vault@example.com
    to: [admins@example.com]
    username: vault@example.com
    token_url: https://login.example.com/token
    client_id: app
    client_secret_file: abc8Q~CANARY
    scope: mail
