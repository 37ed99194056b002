state_dir: /var/lib/agent
receivers:
  - name: empty
    type: email
  - name: password-without-tls
    type: email
    smtp_server: localhost:25
    tls: none
    from: vault@example.com
    to: [admins@example.com]
    username: vault
    password_file: /etc/smtp-password
  - name: mistakes
    type: email
    smtp_server: smtps://vault:CANARY@smtp.example.com
    tls: startls
    from: Vault
    to: ["a@example.com, b@example.com", c@example.com, C@example.com]
  - name: half-a-login
    type: email
    smtp_server: smtp.example.com:587
    from: vault@example.com
    to: [admins@example.com]
    username: vault
  - name: from-elsewhere
    type: email
    smtp_server: smtp.example.com:587
    tls: true
    from: vault@example.com
    to: admins@example.com
    password: CANARY
    port: 587
