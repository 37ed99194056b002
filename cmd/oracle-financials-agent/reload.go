package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
)

// A signal cannot tell its sender that the reload has failed. Nor can the unit run validate instead, because systemd hides the service's
// secrets from ExecReload. So under systemd, the daemon reloads for each connection to a socket, and answers with the result.

// A reloadResult is the daemon's answer on its reload socket.
type reloadResult struct {
	Error string `json:"error"` // empty if the daemon uses the new configuration
}

// reloadSocket returns the path of the socket in the unit's RuntimeDirectory, or "" if there is no such directory.
func reloadSocket(environ func(string) string) string {
	directory, _, _ := strings.Cut(environ("RUNTIME_DIRECTORY"), ":")
	if directory == "" {
		return ""
	}
	return filepath.Join(directory, "reload")
}

// serveReloads calls reload for each connection to a socket at path, until ctx ends. Only the daemon's user can connect.
func serveReloads(ctx context.Context, path string, reload func() error) error {
	listener, err := new(net.ListenConfig).Listen(ctx, "unix", path)
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { _ = listener.Close() })

	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}

			var result reloadResult
			if err := reload(); err != nil {
				result.Error = err.Error()
			}
			_ = json.NewEncoder(conn).Encode(result) // the command fails if it gets no result
			_ = conn.Close()
		}
	}()
	return os.Chmod(path, 0o600)
}

// reloadCommand returns the hidden command that the unit in deploy/systemd has as ExecReload.
func reloadCommand(s *settings) *cobra.Command {
	return &cobra.Command{
		Use:    "reload",
		Short:  "Reload the daemon of this systemd unit, and fail if it keeps its old configuration",
		Hidden: true,
		Args:   noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return requestReload(cmd.Context(), reloadSocket(s.proc.environ))
		},
	}
}

func requestReload(ctx context.Context, path string) error {
	if path == "" {
		return errors.New("only systemd runs this command: use systemctl reload, or send the daemon SIGHUP")
	}

	conn, err := new(net.Dialer).DialContext(ctx, "unix", path)
	if err != nil {
		return fmt.Errorf("the daemon does not accept reloads (%w): restart the service", err)
	}
	defer conn.Close() //nolint:errcheck // it was only read
	context.AfterFunc(ctx, func() { _ = conn.Close() })

	var result reloadResult
	if err := json.NewDecoder(conn).Decode(&result); err != nil {
		return fmt.Errorf("the daemon has not said whether it has reloaded (%w): see its log", err)
	}
	if result.Error != "" {
		return errors.New(result.Error)
	}
	return nil
}
