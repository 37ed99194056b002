package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"

	"vault-plugin-secrets-oracle-financials/scripts/stage"
	"vault-plugin-secrets-oracle-financials/test/mailbox"
)

// policy shortens the engine's waits. On average, this schedule starts a check twice as soon as the shortest check_period would.
const policy = `{"check_schedule": "* * * * *", "unlock_delay": "5s"}`

const agentConfig = `interval: 1s
listen: none
state_dir: ./state
receivers:
  - {name: admins, type: email, smtp_server: %q, tls: none, from: vault@example.com, to: [you@example.com]}
`

const agentLog = "agent.log"

// inboxSize is far more than the number of mails in a demo.
const inboxSize = 100

// serveMail starts a mail server on a free port, which sends every message to inbox.
func serveMail(ctx context.Context, inbox chan<- mailbox.Message) (address string, stop func(), err error) {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return "", nil, fmt.Errorf("start the mail server: %w", err)
	}
	server := mailbox.Serve(listener, mailbox.Options{Receive: func(m mailbox.Message) { inbox <- m }})
	return listener.Addr().String(), server.Close, nil
}

// prepare does what the demo does not show: it creates the users in Oracle, configures the engine and starts the agent.
func prepare(ctx context.Context, s *stage.Stage, smtpServer string) error {
	if err := s.Mount(ctx); err != nil {
		return err
	}

	for name, text := range map[string]string{"policy.json": policy, "agent.yaml": fmt.Sprintf(agentConfig, smtpServer)} {
		if err := os.WriteFile(filepath.Join(s.WorkDir(), name), []byte(text), 0o600); err != nil {
			return fmt.Errorf("write the configuration: %w", err)
		}
	}

	err := s.RunAll(ctx,
		simulator+"user add GL_USER --access GL=granted --password-file "+stage.PasswordFile,
		simulator+"user add AP_USER --access AP=granted --password-age 80d --password-file "+stage.PasswordFile,
		simulator+"client add VAULT --roles user_administrator,security_administrator --secret-file "+stage.ClientSecretFile,
		simulator+"switch set api_lock_lag=2s", // less than unlock_delay
		"vault write oracle-financials/config allowed_hosts=localhost",
		"vault write oracle-financials/policies/default @policy.json",
		"vault write oracle-financials/directories/idcs type=identity_domain url="+s.DomainURL()+" ca_cert=@"+stage.CAFile+
			" client_id=VAULT client_secret=@"+stage.ClientSecretFile+" allowed_usernames=GL_USER,AP_USER allowed_server_hosts=localhost",
	)
	if err != nil {
		return err
	}

	return s.Start(ctx, agent+"run --config agent.yaml", agentLog)
}
