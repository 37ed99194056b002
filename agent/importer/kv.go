package importer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
	"vault-plugin-secrets-oracle-financials/internal/prose"
)

// KVClient is the part of *engine.Client that reads a KV engine.
type KVClient interface {
	ReadSecret(ctx context.Context, path string) (*api.Secret, error)
	ListSecrets(ctx context.Context, path string) (*api.Secret, error)
}

var errOddPath = errors.New(`the path has an empty part, "." or "..", and cannot be read: store any login below it at a plain path`)

// A kvReader collects the users of one KV mount. Its methods take paths relative to the mount.
type kvReader struct {
	vault       KVClient
	options     Options
	mount       string
	versioned   bool
	parsed      ParsedSource
	secrets     []string // the paths of the secrets that were listed
	listedAny   bool     // a folder or a secret was listed
	ignoredKeys map[string]bool
}

// ReadKV reads one secret, or all secrets below a folder, from a KV engine of version 1 or 2. The root path has the form that the
// "vault kv" command accepts. ReadKV calls progress after each secret.
func ReadKV(ctx context.Context, vault KVClient, root string, o Options, progress func(done, total int, name string)) (ParsedSource, error) {
	if err := o.validate(); err != nil {
		return ParsedSource{}, err
	}
	if o.Encoding != "" {
		return ParsedSource{}, errors.New("--encoding is for files, and KV holds only UTF-8: omit it")
	}

	r := kvReader{vault: vault, options: o, ignoredKeys: map[string]bool{}}
	folder, err := r.findMountAndSubpath(ctx, strings.Trim(root, "/"))
	if err != nil {
		return ParsedSource{}, err
	}

	if err := r.listRecursively(ctx, folder); err != nil {
		return ParsedSource{}, err
	}

	// The root path may itself be a secret. If so, and nothing is listed below it, drop the errors of the listing, which are all that
	// r.parsed.Users holds so far. Importing a single secret needs no permission to list.
	foundNothing := len(r.secrets)+len(r.parsed.Users) == 0
	if data, err := r.read(ctx, folder); err == nil && len(data) > 0 {
		if !r.listedAny {
			r.parsed.Users = nil
		}
		r.addSecret(folder, path.Base(folder), data)
	} else if err != nil && foundNothing && folder != "" {
		return ParsedSource{}, kvError("read the path of --kv", err)
	}

	for i, secret := range r.secrets {
		if data, err := r.read(ctx, secret); err == nil {
			r.addSecret(secret, strings.TrimPrefix(secret, folder), data)
		} else if err := r.recordOrReturnError(secret, "read the secret", err); err != nil {
			return ParsedSource{}, err
		}
		progress(i+1, len(r.secrets), secret)
	}

	if len(r.parsed.Users) == 0 {
		return ParsedSource{}, errors.New(`no secret at or below --kv has a user: give the path as "vault kv list" takes it, without data/, ` +
			"and name other keys with --map username=KEY --map password=KEY")
	}

	if len(r.ignoredKeys) > 0 {
		r.parsed.noteIgnored(slices.Sorted(maps.Keys(r.ignoredKeys)))
	}
	markDuplicates(r.parsed.Users)
	return r.parsed, nil
}

// findMountAndSubpath finds the KV mount that contains root, and returns root relative to that mount. It uses the same endpoint as Vault's
// CLI, which needs no extra permission.
func (r *kvReader) findMountAndSubpath(ctx context.Context, root string) (string, error) {
	found, err := r.vault.ReadSecret(ctx, "sys/internal/ui/mounts/"+root)
	if err != nil {
		return "", kvError("find the mount of --kv", err)
	}
	if found == nil || (found.Data["type"] != "kv" && found.Data["type"] != "generic") {
		return "", errors.New(`--kv is not a path in a KV engine: "vault secrets list" shows the mounts`)
	}

	options, _ := found.Data["options"].(map[string]any)
	r.versioned = options["version"] == "2"
	r.mount, _ = found.Data["path"].(string)
	folder, ok := strings.CutPrefix(root+"/", r.mount)
	if !ok {
		return "", errors.New("--kv must begin with the mount: give a namespace with --namespace")
	}
	return strings.Trim(folder, "/"), nil
}

func (r *kvReader) apiPath(prefix, name string) string {
	if !r.versioned {
		prefix = ""
	}
	return path.Join(r.mount, prefix, name)
}

// where returns the path of a secret for the results. It shortens a long path, because the table of results is as wide as the longest.
func (r *kvReader) where(name string) string {
	return r.mount + prose.Shorten(name, account.MaxNameLength)
}

// listRecursively adds all secrets below a folder to r.secrets, including those in its subfolders.
func (r *kvReader) listRecursively(ctx context.Context, folder string) error {
	listed, err := r.vault.ListSecrets(ctx, r.apiPath("metadata", folder))
	if err != nil {
		return r.recordOrReturnError(folder, "list the folder", err)
	}
	if listed == nil {
		return nil
	}

	keys, _ := listed.Data["keys"].([]any)
	for _, key := range keys {
		r.listedAny = true
		switch name, _ := key.(string); {
		case slices.Contains([]string{"", ".", ".."}, strings.TrimSuffix(name, "/")):
			// Vault's client and server both clean a path, so a request for such a key would reach another secret or folder.
			r.parsed.Users = append(r.parsed.Users, User{Where: r.where(strings.TrimPrefix(folder+"/", "/") + name), Err: errOddPath})
		case strings.HasSuffix(name, "/"):
			if err := r.listRecursively(ctx, path.Join(folder, name)); err != nil {
				return err
			}
		case len(r.secrets) == MaxUsers:
			return errTooManyEntries
		default:
			r.secrets = append(r.secrets, path.Join(folder, name))
		}
	}
	return nil
}

// read returns the latest version of a secret, or nil if that version is deleted. It ignores older versions as outdated.
func (r *kvReader) read(ctx context.Context, name string) (map[string]any, error) {
	secret, err := r.vault.ReadSecret(ctx, r.apiPath("data", name))
	if err != nil || secret == nil {
		return nil, err
	}
	if !r.versioned {
		return secret.Data, nil
	}
	data, _ := secret.Data["data"].(map[string]any)
	return data, nil
}

// recordOrReturnError records a request that Vault refused as a User with Err set, and returns nil so that the import continues. It returns
// any other error, such as an outage of Vault.
func (r *kvReader) recordOrReturnError(name, action string, err error) error {
	if vaultauth.AsOutage(err) != nil || !errors.As(err, new(*api.ResponseError)) {
		return kvError(action, err)
	}
	r.parsed.Users = append(r.parsed.Users, User{Where: r.where(name), Err: kvError(action, err)})
	return nil
}

// kvError describes a failed request without the body of the response, which may be a secret.
func kvError(action string, err error) error {
	if unavailable := vaultauth.AsOutage(err); unavailable != nil {
		return fmt.Errorf("%s: %w", action, unavailable)
	}

	var response *api.ResponseError
	switch {
	case !errors.As(err, &response):
		return fmt.Errorf("%s: the request ended without a usable response: run the command again", action)
	case vaultauth.MayBeAuditFailure(err):
		return fmt.Errorf("%s: Vault returned 500: %s", action, vaultauth.AuditAdvice)
	case response.StatusCode == http.StatusForbidden:
		return fmt.Errorf("%s: Vault denied it: check the path, "+
			"and give your login the policy that `oracle-financials-agent policy import KV/FOLDER` prints", action)
	}

	return fmt.Errorf("%s: Vault returned %d: check Vault's log", action, response.StatusCode)
}

// addSecret adds the user in a secret to r.parsed, or a note on why the secret has none. The data of a deleted secret is nil.
func (r *kvReader) addSecret(name, defaultName string, data map[string]any) {
	where := r.where(name)
	if data == nil {
		r.parsed.Notes = append(r.parsed.Notes, where+" is deleted and was skipped")
		return
	}

	// Any key may hold an address, and those that are not imported may hold another login.
	keys := slices.Sorted(maps.Keys(data))
	matches := r.options.matchLabels(keys)
	fields := fieldsByIndex(matches)
	rec := record{where: where, relativeKVPath: defaultName}
	var notImported []kvSecretValue
	for i, key := range keys {
		values := leaves(key, key, data[key], 0)
		if urlColumnLikelihoodOf(key, fields[i]) != addressRuledOut {
			rec.otherAddressCells = append(rec.otherAddressCells, addressCells(key, fields[i], values)...)
		}
		if fields[i] == "" {
			notImported = append(notImported, values...)
		}
	}
	otherLogin := findKVLoginKeyPaths(notImported)
	if paths := slices.Concat(otherLogin.passwordPaths, otherLogin.userAndPasswordPaths); len(paths) > 0 {
		rec.unreadPasswordAt = "key " + paths[0]
	}

	if matches[fieldUsername] == nil && matches[fieldPassword] == nil {
		needsNoPassword := r.options.watches() || r.options.DefaultsByField[fieldSigner] != "" || matches[fieldSigner] != nil
		if otherLogin.containLogin(needsNoPassword) {
			r.parsed.Users = append(r.parsed.Users, User{Where: where, Err: skipf("%s", otherLogin.importAdvice(data))})
		} else {
			r.parsed.Notes = append(r.parsed.Notes, where+" has no user and was skipped")
		}
		return
	}

	for _, i := range unmatchedLabelIndexes(keys, matches) {
		r.ignoredKeys["key "+keys[i]] = true
	}

	var err error
	rec.fields, err = r.cellsOf(data, keys, matches)
	user := r.options.newUser(rec)
	user.Err = cmp.Or(err, user.Err)

	hasUsernameAndPassword := len(otherLogin.usernamePaths) > 0 && len(otherLogin.passwordPaths) > 0
	if hasUsernameAndPassword || len(otherLogin.userAndPasswordPaths) > 0 {
		user.Warnings = append(user.Warnings, "the secret also "+otherLogin.importAdvice(data))
	}
	r.parsed.Users = append(r.parsed.Users, user)
}

// cellsOf returns a secret's cell for each field that matches a key. If a value is not text, or several keys match one field, it still
// returns all cells, together with the last such error.
func (r *kvReader) cellsOf(data map[string]any, keys []string, matches map[string][]int) (cells map[string]cell, err error) {
	cells = map[string]cell{}
	for _, field := range slices.Sorted(maps.Keys(matches)) {
		key := keys[matches[field][0]]
		text, isText := kvText(field, data[key])
		cells[field] = cell{text: text, columnOrKey: "key " + key}

		isUsed := field != fieldName || r.options.usesTitle()
		if !isText && isUsed {
			err = fmt.Errorf("key %s: %s must be text: store it as a string", key, field)
		}
		if len(matches[field]) > 1 {
			err = fmt.Errorf("keys %s and %s could both be %s: choose with --map %[3]s=KEY", key, keys[matches[field][1]], field)
		}
	}
	return cells, err
}

// exactNumber matches integers that KV version 2 returns exactly as they were written. KV stores numbers as float64, which rounds
// long numbers and turns 1.50 into 1.5.
var exactNumber = regexp.MustCompile(`^\d{1,15}$`)

// kvText returns a JSON value as text, and reports whether the conversion is exact.
func kvText(field string, value any) (text string, ok bool) {
	switch value := value.(type) {
	case string:
		return value, true
	case json.Number:
		return value.String(), exactNumber.MatchString(value.String())
	case []any:
		for _, item := range value {
			text += fmt.Sprint(item) + ","
		}
		return text, field == fieldModules
	}

	return "", value == nil
}
