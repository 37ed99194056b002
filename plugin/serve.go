package plugin

import (
	"fmt"
	"math"
	"os"

	"github.com/hashicorp/go-hclog"
	goplugin "github.com/hashicorp/go-plugin"
	"github.com/hashicorp/vault/api"
	"github.com/hashicorp/vault/sdk/helper/pluginutil"
	sdkplugin "github.com/hashicorp/vault/sdk/plugin"
	"google.golang.org/grpc"

	"vault-plugin-secrets-oracle-financials/backend"
	"vault-plugin-secrets-oracle-financials/internal/gctune"
)

// Serve runs Vault's plugin protocol until Vault ends the process. The arguments must not include the program's name.
func Serve(args []string) error {
	// The percentage decides a large mount's peak, which it has during a sweep. Without the minimum, frequent collections would cost a
	// small mount 5 percent of its read throughput.
	gctune.Limit{Bytes: 16 << 20, Percent: 40}.Apply()
	meta := &api.PluginAPIClientMeta{}
	if err := meta.FlagSet().Parse(args); err != nil {
		return fmt.Errorf("read the plugin's flags: %w", err)
	}
	if err := lockMemory(); err != nil {
		return err
	}

	// The SDK's ServeMultiplex makes this call too, but takes no options for gRPC. Compare the two after an upgrade of the SDK.
	log := hclog.New(&hclog.LoggerOptions{Level: hclog.Trace, JSONFormat: true}) // Vault filters the lines by its own level
	goplugin.Serve(&goplugin.ServeConfig{
		HandshakeConfig:  sdkplugin.HandshakeConfig,
		VersionedPlugins: protocols(log),
		GRPCServer:       newGRPCServer,
		Logger:           log,
		// Only Vault before 1.12 uses TLSProvider. Later versions set up TLS themselves.
		TLSProvider: api.VaultPluginTLSProvider(meta.GetTLSConfig()),
	})
	return nil
}

// protocols returns the backend for each version of Vault's plugin protocol. From version 5, one process serves all mounts.
func protocols(log hclog.Logger) map[int]goplugin.PluginSet {
	factory := backend.New(backend.Options{Version: Version()})
	byVersion := map[int]goplugin.PluginSet{}
	for _, version := range []int{3, 4, 5} {
		byVersion[version] = goplugin.PluginSet{
			"backend": &sdkplugin.GRPCBackendPlugin{Factory: factory, MultiplexingSupport: version >= 5, Logger: log},
		}
	}
	return byVersion
}

// requestWorkers is the number of goroutines that wait for requests. While all of them are busy, gRPC starts one for each further request.
const requestWorkers = 16

// newGRPCServer returns a server that reuses its goroutines. A new goroutine has a small stack, which Go would have to enlarge and move
// several times during each read. Like the SDK's server, it leaves it to Vault to limit the size of a request.
func newGRPCServer(options []grpc.ServerOption) *grpc.Server {
	return grpc.NewServer(append(options, grpc.NumStreamWorkers(requestWorkers), grpc.MaxRecvMsgSize(math.MaxInt32))...)
}

// lockMemory keeps the process out of swap, unless Vault has disable_mlock set.
func lockMemory() error {
	if err := pluginutil.OptionallyEnableMlock(); err != nil {
		return fmt.Errorf("lock the plugin's memory, which Vault asks for: %w: set LimitMEMLOCK=infinity in Vault's systemd unit, "+
			"or run setcap cap_ipc_lock=+ep %s, or set disable_mlock = true in Vault's configuration", err, os.Args[0])
	}
	return nil
}
