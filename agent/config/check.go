package config

import (
	"fmt"
	"net"
	"net/url"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/prose"
)

// ValidateValues returns an error that lists every fault of the configuration. It does not open the files that the configuration names.
func (c Config) ValidateValues() error { return invalid(c.faults()...) }

func (c Config) faults() []Fault {
	faults := slices.Concat(c.Vault.faults(), c.mountFaults(), c.topLevelFaults(), c.proxyFaults(), c.pathFaults(), c.matchFaults())
	for i, receiver := range c.Receivers {
		key := fmt.Sprintf("receivers[%d]", i)
		faults = append(faults, receiver.faults(key)...)
		named := func(r Receiver) bool { return r.Name != "" && r.Name == receiver.Name }
		if slices.ContainsFunc(c.Receivers[:i], named) {
			faults = append(faults, Fault{Key: key + ".name", Text: "is already used by a receiver above: give each receiver its own name"})
		}
	}

	for i := range faults {
		faults[i].Place = c.keyLocations.place(faults[i].Key)
	}
	return faults
}

func (v Vault) faults() []Fault {
	var faults []Fault
	if problem := addressProblem(v.Address, "unix"); v.Address != "" && problem != "" {
		faults = append(faults, Fault{Key: "vault.address", Text: problem})
	}
	if v.Namespace != "" && !isVaultPath(v.Namespace) {
		faults = append(faults, Fault{Key: "vault.namespace", Text: invalidVaultPathText})
	}
	return append(faults, v.Auth.faults()...)
}

// faults returns the errors in vault.auth, such as missing keys and keys that belong to another auth method.
func (a Auth) faults() []Fault {
	const section = "vault.auth"
	if !slices.Contains(AuthMethods(), a.Method) {
		return []Fault{{Key: section + ".method", Text: "must be " + prose.Or(AuthMethods())}}
	}

	var faults []Fault
	for _, key := range keysOf(reflect.TypeFor[Auth]()) {
		if isSet(a, key) && !a.Method.allows(key) {
			faults = append(faults, Fault{
				Key:             join(section, key),
				mayBeSideEffect: true,
				Text: fmt.Sprintf("is not valid for the method %s: remove it, or set vault.auth.method to %s",
					a.Method, prose.Or(methodsAllowing(key))),
			})
		}
	}

	needed, _ := a.Method.keys()
	for _, key := range needed {
		if !isSet(a, key) {
			faults = append(faults, Fault{
				Key:             join(section, key),
				mayBeSideEffect: true,
				Text:            fmt.Sprintf("is missing, but the method %s requires it: add it", a.Method),
			})
		}
	}

	bothOrNeither := (a.RoleID == "") == (a.RoleIDFile == "")
	if a.Method == MethodAppRole && bothOrNeither {
		faults = append(faults, Fault{
			Key:             section,
			mayBeSideEffect: true,
			Text:            "the method approle requires either role_id or role_id_file: set exactly one",
		})
	}

	if a.Mount != "" && !isVaultPath(a.Mount) {
		faults = append(faults, Fault{Key: section + ".mount", Text: invalidVaultPathText})
	}
	return faults
}

func methodsAllowing(key string) []AuthMethod {
	return slices.DeleteFunc(AuthMethods(), func(m AuthMethod) bool { return !m.allows(key) })
}

func (c Config) mountFaults() []Fault {
	if len(c.Mounts) == 0 {
		return []Fault{{Key: "mounts", Text: "is empty: name at least one mount of the engine, such as oracle-financials"}}
	}

	var faults []Fault
	for i, mount := range c.Mounts {
		key := fmt.Sprintf("mounts[%d]", i)
		switch {
		case !isVaultPath(mount):
			faults = append(faults, Fault{Key: key, Text: invalidVaultPathText})
		case slices.Contains(c.Mounts[:i], mount):
			faults = append(faults, Fault{Key: key, Text: "is listed twice: remove one"})
		}
	}

	return faults
}

// topLevelFaults returns the mistakes in the keys at the top level.
func (c Config) topLevelFaults() []Fault {
	var faults []Fault
	if c.Interval < MinInterval {
		faults = append(faults, Fault{Key: "interval", Text: "is too short: set at least " + MinInterval.String()})
	}

	if c.ServesHTTP() && !isHostPort(c.Listen) {
		faults = append(faults, Fault{
			Key:  "listen",
			Text: "must be host:port, such as 127.0.0.1:9720, or :9720 for all addresses of this machine, or none to disable HTTP",
		})
	}

	if problem := addressProblem(c.ExternalURL); c.ExternalURL != "" && problem != "" {
		faults = append(faults, Fault{Key: "external_url", Text: problem})
	}
	if !slices.Contains(LogLevels(), c.LogLevel) {
		faults = append(faults, Fault{Key: "log_level", Text: "must be " + prose.Or(LogLevels())})
	}
	if !slices.Contains(LogFormats(), c.LogFormat) {
		faults = append(faults, Fault{Key: "log_format", Text: "must be " + prose.Or(LogFormats())})
	}

	if len(c.Receivers) > 0 && c.StateDir == "" {
		faults = append(faults, Fault{
			Key:  "receivers",
			Text: "need state_dir, because otherwise the agent sends all open problems again at each restart: set state_dir to a persistent folder",
		})
	}
	return faults
}

const invalidVaultPathText = "is not a valid Vault path: use letters, digits and . _ ~ @ : = + - with single slashes between the parts"

var vaultPathPattern = regexp.MustCompile(`^[A-Za-z0-9._~@:=+-]+(/[A-Za-z0-9._~@:=+-]+)*$`)

// isVaultPath reports whether text is a valid mount or namespace, without leading or trailing slashes.
func isVaultPath(text string) bool {
	segments := strings.Split(text, "/")
	return vaultPathPattern.MatchString(text) && !slices.Contains(segments, ".") && !slices.Contains(segments, "..")
}

var hostPattern = regexp.MustCompile(`^[A-Za-z0-9._-]*$`)

func isHostPort(text string) bool {
	host, port, err := net.SplitHostPort(text)
	if err != nil || (!hostPattern.MatchString(host) && net.ParseIP(host) == nil) {
		return false
	}
	_, err = strconv.ParseUint(port, 10, 16)
	return err == nil
}

const possibleSecretInURL = "must not have a user, password, query or fragment, because they are often secrets"

// addressProblem describes why text is not a valid URL, or returns "". URLs with one of socketSchemes have a path but no host.
func addressProblem(text string, socketSchemes ...string) string {
	address, err := url.Parse(text)
	switch {
	case err != nil:
		return "is not a URL: write it as https://host.example.com:8200"
	case address.User != nil, address.RawQuery != "", address.Fragment != "":
		return possibleSecretInURL
	case slices.Contains(socketSchemes, address.Scheme) && address.Host == "" && address.Path != "":
		return ""
	case address.Scheme != "https" && address.Scheme != "http", address.Hostname() == "":
		return "is not a URL: it must begin with https:// or http:// and have a host, such as https://host.example.com:8200"
	}

	return ""
}
