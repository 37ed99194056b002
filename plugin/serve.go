package plugin

import (
	"fmt"
	"os"

	"github.com/hashicorp/vault/api"
	"github.com/hashicorp/vault/sdk/helper/pluginutil"
	sdkplugin "github.com/hashicorp/vault/sdk/plugin"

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

	err := sdkplugin.ServeMultiplex(&sdkplugin.ServeOpts{
		BackendFactoryFunc: backend.New(backend.Options{Version: Version()}),
		// Only Vault before 1.12 uses TLSProviderFunc. Later versions set up TLS themselves.
		TLSProviderFunc: api.VaultPluginTLSProvider(meta.GetTLSConfig()),
	})
	if err != nil {
		return fmt.Errorf("serve the plugin: %w", err)
	}
	return nil
}

// lockMemory keeps the process out of swap, unless Vault has disable_mlock set. The SDK would lock the memory later anyway. Locking it here
// allows a more helpful error than the SDK's "cannot allocate memory".
func lockMemory() error {
	if err := pluginutil.OptionallyEnableMlock(); err != nil {
		return fmt.Errorf("lock the plugin's memory, which Vault asks for: %w: set LimitMEMLOCK=infinity in Vault's systemd unit, "+
			"or run setcap cap_ipc_lock=+ep %s, or set disable_mlock = true in Vault's configuration", err, os.Args[0])
	}
	return nil
}
