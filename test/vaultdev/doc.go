// Package vaultdev starts a real Vault for tests and the demo, and installs the plugin in it.
//
// StartDev starts quickly, is unsealed and stores nothing on disk. StartRaft keeps its state on disk, and can be killed,
// restarted, sealed and unsealed. StartCluster starts a raft cluster whose nodes can also step down, be suspended and be
// partitioned. Every server listens on free loopback ports and has its own log file. It runs in its own process group, which is
// killed when the starting process ends.
//
// The package uses only Vault's API, and does not import Vault itself. It ignores the VAULT_* environment variables, except
// VAULT_BIN, which names the binary. So it never touches a developer's own Vault.
//
//	server, err := vaultdev.StartDev(ctx, vaultdev.Options{Dir: t.TempDir()})
//	...
//	defer server.Close()
//	binary, err := vaultdev.BuildPlugin(ctx, server.PluginDir(), "v0.1.0")
//	err = vaultdev.RegisterPlugin(ctx, server.Client(), vaultdev.Plugin{Name: "oracle-financials", Binary: binary, Version: "v0.1.0"})
//	err = vaultdev.Mount(ctx, server.Client(), "oracle", "oracle-financials", "v0.1.0")
package vaultdev
