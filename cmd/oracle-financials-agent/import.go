package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/agent/fleet"
	"vault-plugin-secrets-oracle-financials/agent/importer"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

const importHelp = `Creates an integration for each row of a CSV file, or for each secret in a folder of Vault's KV
engine and its subfolders. Both versions of KV work. To read standard input, give - as FILE. One
import takes up to 8 MiB and 10,000 users.

The engine verifies each user with a login, and a bad row does not stop the others. If a user is
already stored, it gets the imported password only if Oracle rejects the stored one, or if it is
only watched. Scheduled rotation stays off until you set a policy and auto_rotate=true.

A new user gets the only directory that belongs to its pod and allows it. If that directory has the
right to set passwords, rotate, replace and recover can then change the user's password. To decline,
give the field directory the value none.

With --set watch_only=true, the command stores watched users, which have no password. The engine
then sends no login, and reads their locks and expiry from the pod's identity domain. The file can
be a plain list with one user name in each line. A row that has a password is refused.

The names of columns and keys are matched to these fields, in any letter case:
  required  server_url, username, and a password unless the user has a signer or is watched
  optional  name, password_set_time, owner, description, modules, policy, directory, signer,
            standby_username, standby_password, timeout, retry_attempts, proxy_url, ca_cert

With the value none in modules, the engine checks only the login. If a user has no name, its
integration is named after the path of the KV secret, or in a file after the user.

Use --map if your columns have other names. The exports of KeePass, KeePassXC, Bitwarden, 1Password,
LastPass, Chrome and CyberArk work without it. If a row or secret has the URL of another site,
its password is never sent to a pod.

The file is UTF-8, or UTF-16 with a byte-order mark; name any other encoding with --encoding. Its
separator is a comma, semicolon, tab or vertical bar, or the one in Excel's line sep=. Up to 50 rows
may be above the headings. Dates can be 2026-11-03, 3.11.2026, 3 Nov 2026 or Excel's day numbers,
and a time without an offset is in UTC.

The command needs an operator's token (deploy/policies/operator.hcl). With --kv, the token also
needs the policy deploy/policies/import.hcl.

`

func importCommand(s *settings) *cobra.Command {
	var (
		options     importer.Options
		kv          string
		set, mapped []string
		retry       bool
	)

	cmd := &cobra.Command{
		Use:   "import FILE | --kv PATH",
		Short: "Import users from a CSV file or from Vault's KV engine",
		Long:  importHelp + bulkHelp,
		Example: `  oracle-financials-agent import users.csv --dry-run
  oracle-financials-agent import users.csv --map username=Account --set owner=Finance
  oracle-financials-agent import names.txt --set watch_only=true \
      --set server_url=https://abcd.fa.us2.oraclecloud.com
  oracle-financials-agent import --kv secret/oracle/test --name 'test-{name}' \
      --set server_url=https://abcd-test.fa.us2.oraclecloud.com`,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			fromFile := len(args) == 1
			fromKV := kv != ""
			if len(args) > 1 || fromFile == fromKV {
				return errors.New("import needs either one file or --kv PATH: see oracle-financials-agent import --help")
			}

			options.Now = clock.Now()
			if options.LabelsByField, err = importPairs("--map", mapped); err != nil {
				return err
			}
			if options.DefaultsByField, err = importDefaults(set); err != nil {
				return err
			}

			var data []byte
			if fromFile {
				if data, err = s.readFile(cmd.Context(), args[0]); err != nil {
					return err
				}
			}

			return s.bulk(cmd, func(ctx context.Context, c *connection) (fleet.Report, error) {
				if len(c.config.Mounts) != 1 {
					return fleet.Report{}, errors.New("import writes to one mount: choose it with --mount")
				}

				snapshot, err := c.readMounts(ctx)
				if err != nil {
					return fleet.Report{}, err
				}

				options.AllowedHosts = importer.AllowedHosts(ctx, c.engine, snapshot.Mounts[0].Path)
				var source importer.ParsedSource
				if fromFile {
					source, err = importer.ReadCSV(data, options)
				} else {
					source, err = c.readKV(ctx, kv, options)
				}

				if err != nil {
					return fleet.Report{}, err
				}
				return importer.Import(ctx, c.engine, snapshot.Mounts[0], source, retry, c.runTasks), nil
			})
		},
	}

	flags := cmd.Flags()
	flags.StringVar(&kv, "kv", "", "import the secret or folder at `PATH`, as \"vault kv\" takes it")
	flags.StringArrayVar(&set, "set", nil, "set `FIELD=VALUE` for users that lack the field; ca_cert=@FILE reads a file; can be repeated")
	flags.StringArrayVar(&mapped, "map", nil, "`FIELD=LABEL` reads the field from the column or key LABEL, and FIELD= ignores it; can be repeated")
	flags.StringVar(&options.NameTemplate, "name", "", "`TEMPLATE` for the names of integrations, with {name}, {username} and {pod} (default {name})")
	flags.StringVar(&options.DateOrder, "date-order", "", "`ORDER` of dates such as 03/11/2026: dmy, mdy or ymd (default: refuse ambiguous dates)")
	flags.StringVar(&options.Encoding, "encoding", "", "`NAME` of the file's encoding, such as windows-1252 or shift_jis (default UTF-8)")
	flags.BoolVar(&retry, "retry-refused", false, "try again the passwords that Oracle has rejected, as far as operator_login_budget allows")
	s.dryRunFlag(cmd)
	return cmd
}

// importPairs parses the FIELD=VALUE arguments of a flag.
func importPairs(flag string, args []string) (map[string]string, error) {
	pairs := map[string]string{}
	for _, arg := range args {
		field, value, ok := strings.Cut(arg, "=")
		if _, repeated := pairs[field]; !ok || repeated {
			return nil, fmt.Errorf("%s takes a field, an equals sign and a value, and each field once: see oracle-financials-agent import --help", flag)
		}
		pairs[field] = value
	}
	return pairs, nil
}

// importDefaults parses the arguments of --set. Only ca_cert supports @FILE, because values such as owner may start with "@".
func importDefaults(args []string) (map[string]string, error) {
	values, err := importPairs("--set", args)
	path, isFile := strings.CutPrefix(values["ca_cert"], "@")
	if !isFile {
		return values, err
	}

	file, err := os.Open(path) //nolint:gosec // G304: the user names the file
	if err != nil {
		return nil, openError("the file of ca_cert", err)
	}
	defer func() { _ = file.Close() }()

	if values["ca_cert"], err = importer.ReadText(file); err != nil {
		return nil, fmt.Errorf("read the file of ca_cert: %w: name a file of PEM certificates in UTF-8", err)
	}
	return values, nil
}

// openError describes a failure to open a file. It omits the path, which could be a secret passed as the wrong argument.
func openError(what string, err error) error {
	if pathErr, ok := errors.AsType[*fs.PathError](err); ok {
		err = pathErr.Err
	}
	return fmt.Errorf("open %s: %w: check its path", what, err)
}

// readFile reads the file at path, or standard input for "-". It stops one byte after the limit of an import.
func (s *settings) readFile(ctx context.Context, path string) (_ []byte, err error) {
	file := s.proc.in
	if path != "-" {
		if file, err = os.Open(path); err != nil { //nolint:gosec // G304: the user names the file
			return nil, openError("the CSV file", err)
		}
		defer func() { _ = file.Close() }()
	}

	// A read of standard input cannot be cancelled. Read through a pipe instead, which is closed when ctx ends.
	r, w := io.Pipe()
	defer func() { _ = r.Close() }()
	defer context.AfterFunc(ctx, func() { w.CloseWithError(context.Cause(ctx)) })()

	go func() {
		_, err := io.Copy(w, file)
		w.CloseWithError(err)
	}()

	data, err := io.ReadAll(io.LimitReader(r, importer.MaxBytes+1))
	if err != nil {
		return nil, fmt.Errorf("read the file: %w", err)
	}
	return data, nil
}

func (c *connection) readKV(ctx context.Context, path string, options importer.Options) (importer.ParsedSource, error) {
	bar := c.progress(1)
	defer bar.Erase()
	return importer.ReadKV(ctx, c.engine, path, options, bar.Set)
}
