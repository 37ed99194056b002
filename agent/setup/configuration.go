package setup

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"text/template"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

// The status page of another mount gets a port by the mount's name, so that it differs even if the other agents are stopped, and have
// their files elsewhere. The range begins after the ports that the manual gives to proxies.
const (
	firstOtherPort = 9750
	otherPorts     = 200
)

// configTemplate is the text of a new configuration. YAML reads the quotes of Go, so the person's answers stay text.
var configTemplate = template.Must(template.New("").Funcs(template.FuncMap{"quote": strconv.Quote}).Parse(
	`# The configuration of oracle-financials-agent. docs/agent-configuration.md explains every key.
vault:
  address: {{quote .Vault.Address}}
{{- with .Vault.Namespace}}
  namespace: {{quote .}}
{{- end}}
{{- if .Vault.CACert}}
  ca_cert: {{quote (print .Folder "` + vaultCAFile + `")}}
{{- end}}
  auth:
    method: approle
    role_id_file: {{quote (print .Folder "` + roleIDFile + `")}}
    secret_id_file: {{quote (print .Folder "` + secretIDFile + `")}}
mounts: [{{quote .Mount}}]
listen: {{.Listen}}
state_dir: {{quote (print .Folder "` + stateFolder + `")}}
receivers:
  - name: {{.Mail.Name}}
    type: email
    smtp_server: {{quote .Mail.SMTPServer}}
    tls: {{.Mail.TLS}}
    from: {{quote .Mail.From}}
    to:
{{- range .Mail.To}}
      - {{quote .}}
{{- end}}
{{- with .Mail.Username}}
    username: {{quote .}}
    password_file: {{quote (print $.Folder "` + smtpPasswordFile + `")}}
{{- end}}
`))

// noEnvironment lets a configuration be read as its file alone has it.
func noEnvironment(string) string { return "" }

// readConfig reads the configuration if it exists. One for another Vault or mount would not watch the user that this run stores.
func (r *run) readConfig() error {
	if !exists(r.ConfigFile) {
		if !r.preparesAgent {
			return nil
		}
		if err := checkWritable(filepath.Dir(r.ConfigFile)); err != nil {
			return fmt.Errorf("%s cannot be created (%w): change to a folder that you may write to, or name a file with --config", r.ConfigFile, err)
		}
		return nil
	}

	kept, err := config.Load(r.ConfigFile, noEnvironment)
	if err != nil {
		return err
	}
	r.kept = &kept

	const advice = "or name a new file with --config"
	switch address := strings.TrimRight(kept.Vault.Address, "/"); {
	case address != "" && address != r.vaultAddress():
		return fmt.Errorf("%s is for the Vault at %s, and not %s: use that address, %s", r.ConfigFile, address, r.vaultAddress(), advice)
	case address != "" && kept.Vault.Namespace != r.Engine.Namespace():
		return fmt.Errorf("%s is for the namespace %q, and not %q: use that namespace, %s", r.ConfigFile, kept.Vault.Namespace, r.Engine.Namespace(), advice)
	case !slices.Contains(kept.Mounts, r.Mount):
		return r.mountErrorf("%s watches %s, and not %s: use that mount with --mount, %s", r.ConfigFile, strings.Join(kept.Mounts, " and "), r.Mount, advice)
	}
	return nil
}

// vaultAddress returns the address at which the person reaches Vault.
func (r *run) vaultAddress() string {
	if address := r.Vault.CloneConfig().Address; strings.HasPrefix(address, "unix://") { // the client itself shows localhost then
		return address
	}
	return strings.TrimRight(r.Vault.Address(), "/")
}

// writeConfig writes the configuration, unless it exists.
func (r *run) writeConfig(ctx context.Context) error {
	r.noteVariables()
	if r.kept != nil {
		r.sayf("%s is kept", r.ConfigFile)
		return nil
	}

	listen, err := r.chooseListen(ctx)
	if err != nil {
		return err
	}

	var text strings.Builder
	err = configTemplate.Execute(&text, map[string]any{
		"Vault":  r.agentVault(),
		"Folder": "./" + filepath.Base(r.folder()) + "/",
		"Mount":  r.Mount,
		"Listen": listen,
		"Mail":   r.receiver(),
	})
	if err != nil {
		return err
	}

	page := ", with the status page at http://" + listen + "/"
	return r.change("write "+r.ConfigFile+page, "written to "+r.ConfigFile+page, func() error { return createFile(r.ConfigFile, text.String()) })
}

// chooseListen returns an address for the status page that no program has, and that no configuration beside the new one names.
func (r *run) chooseListen(ctx context.Context) (string, error) {
	var candidates []string
	if mountSuffix(r.Mount) == "" {
		candidates = append(candidates, config.Defaults().Listen)
	}
	start := int(crc32.ChecksumIEEE([]byte(r.Mount)) % otherPorts)
	for i := range otherPorts {
		candidates = append(candidates, fmt.Sprintf("127.0.0.1:%d", firstOtherPort+(start+i)%otherPorts))
	}

	neighbours, _ := fs.Glob(os.DirFS(filepath.Dir(r.ConfigFile)), "*.yaml") // the pattern is valid
	for _, name := range neighbours {
		if other, err := config.Load(filepath.Join(filepath.Dir(r.ConfigFile), name), noEnvironment); err == nil {
			_, port, _ := net.SplitHostPort(other.Listen)
			candidates = slices.DeleteFunc(candidates, func(address string) bool { return strings.HasSuffix(address, ":"+port) })
		}
	}

	for _, address := range candidates {
		if listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", address); err == nil {
			return address, listener.Close()
		}
	}
	return "", errors.New("no port on 127.0.0.1 is free for the status page: allow this user to listen there")
}
