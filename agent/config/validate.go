package config

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/prometheus/exporter-toolkit/web"

	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// ValidateValuesAndFiles is like ValidateValues, but also checks the files that the configuration names, so it must run as the agent's
// user. The daemon uses ValidateValues at startup, because a token file may be created later.
func (c Config) ValidateValuesAndFiles() error {
	faults := c.faults()
	var ofFiles []Fault
	for _, path := range c.paths() {
		if *path.value == "" {
			continue
		}
		if problem := c.fileProblem(path.key, *path.value); problem != "" {
			ofFiles = append(ofFiles, Fault{Place: c.keyLocations.place(path.key), Key: path.key, Text: problem})
		}
	}

	for i, proxy := range c.Proxies {
		for _, fault := range proxy.loginFaults(fmt.Sprintf("proxies[%d]", i)) {
			fault.Place = c.keyLocations.place(fault.Key)
			ofFiles = append(ofFiles, fault)
		}
	}

	// Do not report an invalid path as a missing file too.
	return invalid(append(faults, withoutSameKeyFaults(ofFiles, faults)...)...)
}

// ValidateSigningSecrets applies check to the content of each secret_file. It skips unreadable files, which ValidateValuesAndFiles reports.
// It is separate from that method, so that one receiver's invalid secret does not prevent a reload.
func (c Config) ValidateSigningSecrets(check func(secret.Value) error) error {
	var faults []Fault
	for i, r := range c.Receivers {
		content, _ := readRegular(r.SecretFile)
		if content == "" {
			continue
		}
		if err := check(secret.New(content)); err != nil {
			key := fmt.Sprintf("receivers[%d].secret_file", i)
			faults = append(faults, Fault{Place: c.keyLocations.place(key), Key: key, Text: err.Error()})
		}
	}

	return invalid(faults...)
}

// withoutSameKeyFaults returns the first list, minus the faults whose key also appears in the second list.
func withoutSameKeyFaults(faults, known []Fault) []Fault {
	return slices.DeleteFunc(faults, func(f Fault) bool {
		return slices.ContainsFunc(known, func(k Fault) bool { return k.Key == f.Key })
	})
}

// fileProblem describes why a file is unusable, or returns "". It never quotes the path, which may be a pasted secret.
func (c Config) fileProblem(key, path string) string {
	if key == "state_dir" {
		return folderProblem(path)
	}

	content, problem := readRegular(path)
	if content == "" {
		return problem
	}

	// Remove the prefix "proxies[N].", so that the cases below apply to the files of every proxy.
	if strings.HasPrefix(key, "proxies[") {
		_, key, _ = strings.Cut(key, ".")
	}

	switch key {
	case "vault.ca_cert":
		if !x509.NewCertPool().AppendCertsFromPEM(repairPEM(content)) {
			return "has no PEM certificate: name the file with the CA of Vault's certificate"
		}
	case "server_ca_cert":
		if !x509.NewCertPool().AppendCertsFromPEM(repairPEM(content)) {
			return "has no PEM certificate: name the file with the CA of the server's certificate"
		}
	case "vault.auth.client_key":
		certificate, _ := readRegular(c.Vault.Auth.ClientCert) // an unreadable certificate is reported when client_cert is checked
		if _, err := tls.X509KeyPair(repairPEM(certificate), repairPEM(content)); err != nil && certificate != "" {
			return "is not the key of vault.auth.client_cert, or one of the two files is not PEM: name a matching certificate and key"
		}
	case "heartbeat_url_file":
		if _, err := ReadURL(path); err != nil {
			return "does not hold one URL: write only an address that begins with https:// into the file"
		}
	case "web_config_file":
		if err := web.Validate(path); err != nil {
			return "is not a valid web configuration for Prometheus exporters: " + redactedErrorText(err)
		}
	case "vault.auth.client_cert": // checked with its key
	default: // all other files hold a secret
		if _, err := ReadSecret(path); err != nil {
			return fmt.Sprintf("is too large for a secret, which has at most %d KiB: name the right file", MaxSecretFile>>10)
		}
	}

	return ""
}

// maxFile limits the bytes that are read from a file. It is larger than any CA bundle.
const maxFile = 4 << 20

// readRegular returns the trimmed text of a file, or a description of the problem. For a pipe or another special file it returns neither,
// because reading would consume the content.
func readRegular(path string) (content, problem string) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return "", describeFileError(err)
	case info.IsDir():
		return "", "is a folder: name a file in it"
	case !info.Mode().IsRegular():
		return "", ""
	}

	raw, err := readAtMost(path, maxFile)
	if err != nil {
		return "", describeFileError(err)
	}
	text, err := input.Decode(raw)
	if err != nil {
		return "", fmt.Sprintf("in that file, %v: save it as UTF-8, and a certificate as PEM", err)
	}

	content = trimLines(text)
	if content == "" {
		return "", "is an empty file: add its content, or correct the path"
	}
	return content, ""
}

// folderProblem describes why state_dir is unusable, or returns "". The folder may be missing if its parent exists.
func folderProblem(path string) string {
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		info, err = os.Stat(filepath.Dir(path))
	}

	switch {
	case errors.Is(err, fs.ErrNotExist):
		return "neither the folder nor its parent exists: create it, or correct the path"
	case err != nil:
		return describeFileError(err)
	case !info.IsDir():
		return "is not a folder: name a folder that only the agent uses"
	}
	return ""
}

// describeFileError describes err without the file's path.
func describeFileError(err error) string {
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return "the file does not exist: create it, or correct the path"
	case errors.Is(err, fs.ErrPermission):
		return "permission denied: allow the agent's user to read the file"
	}

	if pathError, ok := errors.AsType[*fs.PathError](err); ok {
		err = pathError.Err
	}
	return "the file cannot be read (" + err.Error() + "): correct the path"
}

var quotedPattern = regexp.MustCompile("`[^`]*`|'[^']*'|\"[^\"]*\"")

// redactedErrorText returns err as one line without its quoted parts, which may be password hashes or keys.
func redactedErrorText(err error) string {
	return strings.Join(strings.Fields(quotedPattern.ReplaceAllString(err.Error(), "(not shown)")), " ")
}
