package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"strings"

	"vault-plugin-secrets-oracle-financials/test/mailbox"
)

// inboxFile is the name of the file in the working directory that collects all mail.
const inboxFile = "inbox.txt"

// serveMail starts a mail server on a free port. It writes every message to out, and appends it to the file at path.
func serveMail(ctx context.Context, out io.Writer, path string) (address string, stop func(), err error) {
	inbox, err := os.Create(path)
	if err != nil {
		return "", nil, fmt.Errorf("create the inbox: %w", err)
	}

	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		_ = inbox.Close() // nothing was written
		return "", nil, fmt.Errorf("start the mail server: %w", err)
	}

	server := mailbox.Serve(listener, mailbox.Options{Receive: func(m mailbox.Message) {
		fmt.Fprintf(io.MultiWriter(out, inbox), "\n%s\n%s", strings.Repeat("=", 72), m.Text())
	}})
	return listener.Addr().String(), func() {
		server.Close()
		_ = inbox.Close() // the file is deleted next
	}, nil
}
