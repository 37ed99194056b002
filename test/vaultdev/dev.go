package vaultdev

import (
	"context"
	"crypto/rand"
)

// StartDev starts a Vault in dev mode: unsealed, in memory, ready in about a second. The context bounds the start; the
// server then runs until Close.
func StartDev(ctx context.Context, opts Options) (*Server, error) {
	return startServer(ctx, opts, startDev)
}

func startDev(ctx context.Context, s *Server, opts Options) error {
	addresses, err := s.reserve(1)
	if err != nil {
		return err
	}

	config := s.layout.baseConfig(opts)
	config["disable_clustering"] = true // otherwise Vault also listens on the next port, which is not reserved
	path, err := s.layout.writeConfig(config)
	if err != nil {
		return err
	}

	token := "root-" + rand.Text()
	s.args = []string{
		"server", "-dev", "-dev-no-store-token", "-config=" + path,
		"-dev-listen-address=" + addresses[0], "-dev-root-token-id=" + token,
	}
	if err := s.connect(addresses[0]); err != nil {
		return err
	}

	s.setRootToken(token)
	if err := s.launch(ctx); err != nil {
		return err
	}
	return s.waitFor(ctx, "ready", s.active)
}
