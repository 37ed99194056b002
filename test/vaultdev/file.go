package vaultdev

import "context"

// StartFile is like StartRaft, with file storage. Each entry is then a file below DataDir, which a test can damage.
func StartFile(ctx context.Context, opts Options) (*Server, error) {
	return startServer(ctx, opts, func(ctx context.Context, s *Server, opts Options) error {
		addresses, err := s.reserve(2)
		if err != nil {
			return err
		}
		return startRaftNode(ctx, s, opts, raftNode{api: addresses[0], cluster: addresses[1], advertised: addresses[1], fileStorage: true})
	})
}

// DataDir returns the directory of Vault's storage.
func (s *Server) DataDir() string { return s.layout.dataDir }
