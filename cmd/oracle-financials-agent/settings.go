package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/oneshot"
	"vault-plugin-secrets-oracle-financials/agent/output"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/netproxy"
)

// settings holds what all commands share: the environment, the standard streams and the common flags.
type settings struct {
	proc  process
	flags *pflag.FlagSet // the flags of the running command

	config    string
	output    string
	timeout   time.Duration
	mounts    []string
	address   string
	namespace string
	yes       bool
	dryRun    bool
	warned    bool // warnOfEnvironment was called; the environment does not change with a reload
}

// localFlag annotates a flag that applies only to its own command. For example, "proxy --listen" must not override the configuration
// key "listen".
const localFlag = "of command"

// configFlags maps flags to the configuration keys that they override.
func configFlags() map[string]string {
	return map[string]string{
		"log-level":       "log_level",
		"log-format":      "log_format",
		"listen":          "listen",
		"external-url":    "external_url",
		"interval":        "interval",
		"public-page":     "public_page",
		"state-dir":       "state_dir",
		"web-config-file": "web_config_file",
	}
}

// define declares the flags that every command has.
func (s *settings) define(root *cobra.Command) {
	flags := root.PersistentFlags()
	flags.BoolP("help", "h", false, "show this help")
	flags.StringVar(&s.config, "config", "", "configuration `FILE` (default: only environment variables and flags)")
	flags.StringArrayVar(&s.mounts, "mount", nil,
		"`PATH` of a mount of the engine, instead of the configured mounts; can be repeated (default: $MOUNT, or else oracle-financials)")
	flags.StringVarP(&s.output, "output", "o", string(output.Text), "`FORMAT` of the output: text, json or nagios")
	flags.DurationVar(&s.timeout, "timeout", 0, "time limit of the command as a `DURATION`, such as 90s or 15m (each command has its own default)")
	flags.StringVar(&s.address, "address", "", "Vault's `URL`, instead of VAULT_ADDR or BAO_ADDR")
	flags.StringVar(&s.namespace, "namespace", "", "`NAMESPACE` of the mounts, instead of VAULT_NAMESPACE or BAO_NAMESPACE")
	flags.String("log-level", "", "lowest `LEVEL` to log: trace, debug, info, warn or error (default info)")
	flags.String("log-format", "", "`FORMAT` of the log: standard or json (default standard)")

	for flag, list := range map[string][]string{
		"output":     texts(output.Formats()),
		"log-level":  config.LogLevels(),
		"log-format": config.LogFormats(),
	} {
		_ = root.RegisterFlagCompletionFunc(flag, cobra.FixedCompletions(list, cobra.ShellCompDirectiveNoFileComp)) // fails only for an unknown flag
	}
}

func texts[T ~string](list []T) []string {
	var texts []string
	for _, item := range list {
		texts = append(texts, string(item))
	}
	return texts
}

// load reads the configuration. Flags override the file and the environment.
func (s *settings) load() (config.Config, error) {
	loaded, err := config.Load(s.config, s.proc.environ, s.overrides()...)
	if err != nil {
		return config.Config{}, err
	}

	if s.flags.Changed("address") {
		loaded.Vault.Address = s.address
	}
	if s.flags.Changed("namespace") {
		loaded.Vault.Namespace = strings.Trim(s.namespace, "/")
	}

	if err := loaded.ValidateValues(); err != nil {
		return loaded, err
	}
	if !s.warned {
		s.warned = true
		s.warnOfEnvironment(loaded)
	}
	return loaded, nil
}

// overrides returns the given flags that override keys of the configuration.
func (s *settings) overrides() []config.Flag {
	var flags []config.Flag
	if s.flags.Changed("mount") {
		flags = append(flags, config.Flag{Name: "--mount", Key: "mounts", Value: strings.Join(s.mounts, ",")})
	}
	for name, key := range configFlags() {
		if given := s.flags.Lookup(name); given != nil && given.Changed && given.Annotations[localFlag] == nil {
			flags = append(flags, config.Flag{Name: "--" + name, Key: key, Value: given.Value.String()})
		}
	}
	return flags
}

// warnOfEnvironment logs the environment variables that do not have the effect that their author expects.
func (s *settings) warnOfEnvironment(loaded config.Config) {
	if warning := loaded.HeartbeatEnvWarning(s.proc.environ); warning != "" {
		s.logger(loaded).Warn(warning)
	}
	if err := netproxy.CheckEnvironment(); err != nil {
		s.logger(loaded).Warn(err.Error())
	}
}

func (s *settings) format() (output.Format, error) { return output.ParseFormat(s.output) }

func (s *settings) logger(c config.Config) hclog.Logger {
	return hclog.New(&hclog.LoggerOptions{
		Name:       program,
		Level:      hclog.LevelFromString(c.LogLevel),
		Output:     s.proc.err,
		JSONFormat: c.LogFormat == "json",
		TimeFn:     clock.Now,
	})
}

// connection holds the state of a command that has logged in to Vault.
type connection struct {
	*settings
	config  config.Config
	session *vaultauth.Session
	log     hclog.Logger // the session's logger
	engine  *engine.Client
	format  output.Format

	onQuotaPause func() // tells the person, once, that a quota slows the command down

	// restartLimitAfter calls wait without the command's time limit. It ends the context that had the limit, and returns one with the
	// whole limit.
	restartLimitAfter func(wait func(context.Context)) context.Context
}

// connect loads the configuration and logs in to Vault. The returned context ends after limit, or after --timeout if that is
// set. The returned function cancels the context and closes the session.
func (s *settings) connect(ctx context.Context, limit time.Duration) (*connection, context.Context, context.CancelFunc, error) {
	format, err := s.format()
	if err != nil {
		return nil, nil, nil, err
	}

	loaded, err := s.load()
	if err != nil {
		return nil, nil, nil, err
	}

	log := s.logger(loaded)
	session, err := vaultauth.NewWithTransport(loaded.Vault, log, s.proc.wrap)
	if err != nil {
		return nil, nil, nil, err
	}

	session.PersistRefusedLoginsIn(cacheDir()) // keeps the count of refused AppRole logins between runs
	if s.timeout < 0 {
		return nil, nil, nil, errors.New("--timeout must be a positive duration, such as 90s")
	}

	if s.timeout > 0 {
		limit = s.timeout
	}

	bounded, cancel := context.WithTimeout(ctx, limit)
	onPause := sync.OnceFunc(func() { s.warn("A rate limit quota of Vault slows this command down.") })
	session.SetQuotaWait(limit, onPause)
	if err := session.Login(bounded); err != nil {
		cancel()
		return nil, nil, nil, err
	}

	restartLimitAfter := func(wait func(context.Context)) context.Context {
		cancel()
		wait(ctx)

		var restarted context.Context
		restarted, cancel = context.WithTimeout(ctx, limit)
		return restarted
	}
	leave := func() {
		cancel()
		session.RevokeToken(ctx)
	}

	return &connection{
		settings: s,
		config:   loaded,
		session:  session,
		log:      log,
		engine:   engine.New(session).SetQuotaWait(limit, onPause).SetMountAdvice(loaded.MountAdvice()),
		format:   format,

		onQuotaPause:      onPause,
		restartLimitAfter: restartLimitAfter,
	}, bounded, leave, nil
}

// cacheDir returns the directory in which commands record refused Vault logins, or "" if the user has no cache directory.
func cacheDir() string {
	dir, err := os.UserCacheDir()
	if err != nil {
		return ""
	}
	return filepath.Join(dir, program)
}

// names resolves arguments of the form NAME or MOUNT/NAME.
func (c *connection) names(ctx context.Context, texts []string) ([]oneshot.IntegrationRef, error) {
	return oneshot.Resolve(ctx, c.engine, c.config.Mounts, texts)
}

func (s *settings) warn(format string, args ...any) {
	fmt.Fprintln(s.proc.err, output.PrintableLine(fmt.Sprintf(format, args...)))
}

// label returns the name of an integration, prefixed with its mount if several mounts are configured.
func (c *connection) label(name oneshot.IntegrationRef) string {
	if len(c.config.Mounts) > 1 {
		return name.Mount + "/" + name.Name
	}
	return name.Name
}

// finish writes the output, and returns an exitError unless code is 0.
func finish(w io.Writer, write func(io.Writer) error, code int) error {
	if err := write(w); err != nil {
		return fmt.Errorf("write the output: %w", err)
	}
	if code == output.ExitOK {
		return nil
	}
	return exitError(code)
}
