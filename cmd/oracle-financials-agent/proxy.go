package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/metrics"
	"vault-plugin-secrets-oracle-financials/agent/proxy"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// firstReadTime is the default timeout for a proxy's login and the first read of its credential. That read detects a wrong configuration at
// startup.
const firstReadTime = time.Minute

func proxyCommand(s *settings) *cobra.Command {
	var p config.Proxy
	cmd := &cobra.Command{
		Use:   "proxy NAME",
		Short: "Forward requests to Oracle with the integration's current credential",
		Long: `Forwards every request to the integration's Oracle server, and replaces its Authorization header
with the integration's current credential. That is an access token if the integration has a signer
or a client secret, and otherwise its user name and password. An application that supports only a
user name and a password thus keeps working if Oracle ends password logins. You change only its
server URL.

Everyone who can connect to the proxy acts as the integration user, so by default the proxy listens
on this machine only. With --login connector, clients must send the user name and password that
connector/NAME shows in Vault. --web-config-file adds TLS, separate users and client certificates.
On an address for other machines, the proxy starts only with one of these logins, or with
--login none.

If the configuration file has an entry for this integration under proxies, the proxy uses its
settings. Flags override them. --timeout limits only the start, which waits for up to a minute if a
rate limit quota of Vault refuses it.`,
		Example: `  oracle-financials-agent proxy gl-prod
  oracle-financials-agent proxy gl-prod --listen unix:/run/gl-prod.sock
  oracle-financials-agent proxy gl-prod --listen 0.0.0.0:9721 --login connector --web-config-file web.yaml`,
		ValidArgsFunction: s.completeName,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 {
				return errors.New("proxy needs the name of one integration: see oracle-financials-agent proxy --help")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			p.Integration = args[0]
			return s.proxy(cmd.Context(), p)
		},
	}

	flags := cmd.Flags()
	flags.StringVar(&p.Listen, "listen", config.DefaultProxyListen, "`ADDRESS` to listen on, or unix:/path of a socket")
	flags.StringVar((*string)(&p.Login), "login", "", "`LOGIN` that clients must send: connector, or none to admit other machines without one")
	flags.StringVar(&p.ServerCACert, "server-ca-cert", "", "`FILE` with additional CA certificates for the Oracle server, as PEM")
	flags.StringVar(&p.WebConfigFile, "web-config-file", "", "`FILE` with the TLS settings and users of the proxy, in the format of Prometheus exporters")
	flags.StringVar(&p.PublicURL, "public-url", "", "`URL` of the proxy in links, if a load balancer is in front of it")
	flags.IntVar(&p.MaxInFlight, "max-in-flight", 0, "`NUMBER` of requests that may wait for Oracle at a time (default 2 with a password, 32 with a token)")

	// The command run has flags of these names, which override keys of the configuration. Here they apply to the proxy alone.
	for _, flag := range []string{"listen", "web-config-file"} {
		_ = flags.SetAnnotation(flag, localFlag, []string{"proxy"}) // fails only for an unknown flag
	}
	return cmd
}

// proxy runs one proxy until ctx ends.
func (s *settings) proxy(ctx context.Context, p config.Proxy) error {
	ignoreBrokenPipe()
	loaded, err := s.load()
	if err != nil {
		return err
	}

	p = s.mergeProxy(p, loaded)
	if err := p.ValidateValues(); err != nil {
		return err
	}

	limitGarbage()
	log := s.logger(loaded)
	session, err := vaultauth.NewWithTransport(loaded.Vault, log.Named("login"), s.proc.wrap)
	if err != nil {
		return err
	}

	session.PersistRefusedLoginsIn(cacheDir()) // keeps the count of refused AppRole logins between runs
	vault := &sessionReader{}
	vault.session.Store(session)

	// Listen first, so that a wrong address costs no login to Vault.
	server, err := proxy.Open(ctx, p, vault, log, nil)
	if err != nil {
		return err
	}
	defer server.Close()

	limit := firstReadTime
	if s.timeout > 0 {
		limit = s.timeout
	}
	startup, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	onPause := sync.OnceFunc(func() { log.Warn("a rate limit quota of Vault delays the start of the proxy") })
	session.SetQuotaWait(limit, onPause)
	if err := session.Login(startup); err != nil {
		return err
	}
	defer session.RevokeToken(context.WithoutCancel(ctx))

	// Unlike a proxy of the daemon, this one does not start without a credential. Only its first reads wait for a quota. Later it takes a
	// refusal for an outage, and keeps using its credential.
	vault.pacer.Store(vaultauth.NewPacer(limit, onPause))
	if err := untilReady(startup, server, vaultauth.IsQuota); err != nil {
		return withMountAdvice(err, loaded)
	}
	vault.pacer.Store(nil)

	ctx, end := context.WithCancel(ctx)
	defer end()

	go session.Run(ctx)
	manager := systemd{log: log}
	manager.notify(ready)
	defer manager.notify(stopping)

	return server.Run(ctx)
}

// withMountAdvice adds the configuration's advice about the mount to the error of the first read, unless Vault is unavailable.
func withMountAdvice(err error, loaded config.Config) error {
	if loaded.MountAdvice() == "" || vaultauth.AsOutage(err) != nil {
		return err
	}
	return fmt.Errorf("%w; %s", err, loaded.MountAdvice())
}

// mergeProxy applies the flag values in p to the configuration file's entry for the same integration. Without an entry, it returns p.
func (s *settings) mergeProxy(p config.Proxy, loaded config.Config) config.Proxy {
	if len(loaded.Mounts) == 1 {
		p.Mount = loaded.Mounts[0]
	}

	at := slices.IndexFunc(loaded.Proxies, func(configured config.Proxy) bool {
		return configured.Integration == p.Integration && (p.Mount == "" || configured.Mount == p.Mount)
	})
	if at < 0 {
		return p
	}

	configured := loaded.Proxies[at]
	for _, key := range []struct {
		flag        string
		value, into *string
	}{
		{"listen", &p.Listen, &configured.Listen},
		{"login", (*string)(&p.Login), (*string)(&configured.Login)},
		{"web-config-file", &p.WebConfigFile, &configured.WebConfigFile},
		{"server-ca-cert", &p.ServerCACert, &configured.ServerCACert},
		{"public-url", &p.PublicURL, &configured.PublicURL},
	} {
		if s.flags.Changed(key.flag) {
			*key.into = *key.value
		}
	}

	if s.flags.Changed("max-in-flight") {
		configured.MaxInFlight = p.MaxInFlight
	}
	return configured
}

// openProxies opens the listeners of the configured proxies, and returns one run function per proxy. Vault need not be available yet.
func openProxies(
	ctx context.Context, configured []config.Proxy, vault *sessionReader, registry prometheus.Registerer, log hclog.Logger,
) ([]func(context.Context) error, error) {
	var parts []func(context.Context) error
	counts := metrics.NewProxyRequests()
	opened := map[metrics.IntegrationRef][]metrics.Proxy{}
	for _, p := range configured {
		for _, result := range proxy.Results() {
			counts.WithLabelValues(p.Mount, p.Integration, string(result)) // start the counter at 0, or Prometheus would miss its first increase
		}

		counted := func(result proxy.Result) { counts.WithLabelValues(p.Mount, p.Integration, string(result)).Inc() }
		server, err := proxy.Open(ctx, p, vault, log.Named("proxy"), counted)
		if err != nil {
			return nil, err
		}

		name := metrics.IntegrationRef{Mount: p.Mount, Name: p.Integration}
		opened[name] = append(opened[name], server)
		parts = append(parts, func(ctx context.Context) error {
			go func() {
				first, cancel := context.WithTimeout(ctx, firstReadTime)
				defer cancel()

				anyError := func(error) bool { return true } // the daemon may not have logged in to Vault yet
				if err := untilReady(first, server, anyError); err != nil && ctx.Err() == nil {
					log.Warn("proxy has no credential yet; applications get an error response", "error", err)
				}
			}()
			return server.Run(ctx)
		})
	}

	registry.MustRegister(counts, metrics.NewProxyGauges(opened))
	return parts, nil
}

// untilReady repeats server.CheckVaultAccess while it fails with an error that mayPass accepts. When ctx ends, it returns the last such error.
func untilReady(ctx context.Context, server *proxy.Server, mayPass func(error) bool) error {
	var last error
	for {
		err := server.CheckVaultAccess(ctx)
		switch {
		case err != nil && ctx.Err() != nil:
			return cmp.Or(last, err) // an attempt that was cut short does not name the cause
		case err == nil || !mayPass(err):
			return err
		}

		last = err
		if !clock.Sleep(ctx, time.Second) {
			return last
		}
	}
}
