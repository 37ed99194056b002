package setup

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// PluginName is the name of the plugin's file in a package, and of the plugin in Vault's catalog.
const PluginName = "vault-plugin-secrets-oracle-financials"

const catalogPath = "sys/plugins/catalog"

// A plugin is a file that Vault's catalog does not have yet.
type plugin struct {
	file, version, checksum string
	target                  string // the file's place in Vault's plugin_directory; its name ends with the version, as after -copy-to
}

// mountEngine registers the plugin and mounts it, as far as that is missing.
func (r *run) mountEngine(ctx context.Context) error {
	if err := r.readMount(ctx); err != nil {
		return err
	}
	if r.mounted != nil {
		r.sayf("%s is already mounted at %s/", r.mounted.Version, r.Mount)
		return nil
	}

	r.may(ctx, r.Vault, "sys/mounts/"+r.Mount, "update") // ask now, because the next step may fail
	if err := r.register(ctx); err != nil {
		return err
	}

	at := " at " + r.Mount + "/"
	err := r.create(ctx, r.Vault, creation{"mount it" + at, "mounted" + at, "sys/mounts/" + r.Mount, []string{"update"}, map[string]any{"type": PluginName}})
	switch {
	case err != nil:
		return fmt.Errorf("%w: for a checksum or a plugin that does not start, see the errors in docs/runbook/README.md", err)
	case r.rehearsal:
		return nil
	}

	if err := r.readMount(ctx); err != nil {
		return err
	}
	if r.mounted == nil {
		return fmt.Errorf("this node of Vault does not show the mount %s yet", r.Mount)
	}
	if r.mounted.Version != r.Version {
		r.notef("The mount runs %s, and this agent is %s. To change the engine's version, follow docs/upgrade.md.", r.mounted.Version, r.Version)
	}
	return nil
}

// readMount reads the mount, if it exists. If the token may not see it, the rehearsal plans a new one, which needs the most capabilities.
func (r *run) readMount(ctx context.Context) error {
	seesInfo := r.may(ctx, r.Vault, r.Mount+"/info", "read")
	r.may(ctx, r.Vault, r.Mount+"/report", "read")
	if !seesInfo {
		return nil
	}

	var info struct{ Name string }
	err := r.Engine.Read(ctx, r.Mount, "info", nil, &info)
	switch {
	case engine.IsNoMount(err):
		return nil
	case engine.IsKind(err, engine.NotFound), err == nil && info.Name != PluginName:
		return r.mountErrorf("another secrets engine has the path %s: choose another with --mount", r.Mount)
	case err != nil:
		return err
	}

	pages, err := engine.ReadAllPages("", func(since, after string) (estate.ReportPage, error) {
		return r.Engine.ReadStatusReport(ctx, r.Mount, since, after)
	})
	if err != nil {
		return err
	}
	r.mounted = new(estate.Mount{Path: r.Mount}.WithReport(pages...))
	return nil
}

// register adds the plugin to Vault's catalog. A registered version is used as it is, because the nodes have its file, and other mounts
// may run it.
func (r *run) register(ctx context.Context) error {
	root := r.Vault.WithNamespace("") // only the root namespace has the catalog and Vault's settings
	if namespace := r.Engine.Namespace(); namespace != "" {
		switch catalog, err := r.peek(ctx, root, catalogPath); {
		case err != nil:
			return err
		case catalog == nil:
			return r.relyOnRootNamespace(ctx, namespace)
		}
	}

	catalog, err := r.read(ctx, root, catalogPath)
	if err != nil {
		return err
	}
	if hasPlugin(catalog) {
		r.sayRegistered()
		return nil
	}

	entry := catalogPath + "/secret/" + PluginName
	r.may(ctx, root, entry, "update", "sudo") // ask now, because the next steps may fail
	settings, err := r.read(ctx, root, "sys/config/state/sanitized")
	if err != nil {
		return err
	}
	directory, _ := settings["plugin_directory"].(string)
	if directory == "" {
		return errors.New("the configuration of Vault has no plugin_directory: set one on every node, and restart Vault")
	}

	p, err := readPlugin(ctx, r.PluginFile, directory)
	if err != nil {
		return err
	}
	if err := r.copyPlugin(ctx, p); err != nil {
		return err
	}

	r.notef("Every other Vault node needs the file %s, which setup cannot check.", p.target)
	err = r.create(ctx, root, creation{
		planned:      "register " + p.version,
		done:         "registered as " + p.version,
		path:         entry,
		capabilities: []string{"update", "sudo"},
		fields:       map[string]any{"command": filepath.Base(p.target), "sha256": p.checksum, "version": p.version},
	})
	if err != nil {
		return fmt.Errorf("%w: %s", err, p.registrationAdvice())
	}
	return nil
}

// relyOnRootNamespace takes the place of the registration for a token that is valid only in a namespace. If Vault does not show the catalog
// there, only the attempt to mount the plugin can tell whether it is registered.
func (r *run) relyOnRootNamespace(ctx context.Context, namespace string) error {
	const advice = "ask an administrator of the root namespace to register it as docs/install.md says"
	switch catalog, err := r.peek(ctx, r.Vault, catalogPath); {
	case err != nil:
		return err
	case catalog == nil:
		r.notef("In the namespace %s, setup cannot see Vault's catalog. If the catalog lacks the plugin, %s.", namespace, advice)
	case !hasPlugin(catalog):
		return fmt.Errorf("the plugin is not registered, and a token of the namespace %s cannot register it: %s", namespace, advice)
	default:
		r.sayRegistered()
	}
	return nil
}

func (r *run) sayRegistered() {
	r.sayf("already registered")
	r.notef("Every Vault node needs the registered file, which setup cannot check.")
}

// hasPlugin reports whether Vault's catalog has any version of the plugin. Only its list "detailed" has the plugins with a version.
func hasPlugin(catalog map[string]any) bool {
	entries, _ := catalog["detailed"].([]any)
	return slices.ContainsFunc(entries, func(entry any) bool {
		fields, _ := entry.(map[string]any)
		return fields["name"] == PluginName
	})
}

// readPlugin returns the version and the checksum of the plugin in file, and its place in directory.
func readPlugin(ctx context.Context, file, directory string) (*plugin, error) {
	const advice = "run the agent in the folder bin of a package for Vault's platform, or name the plugin's file with --plugin"
	file, err := filepath.Abs(file)
	if err != nil {
		return nil, err
	}

	said, err := exec.CommandContext(ctx, file, "-version").Output()
	if err != nil {
		return nil, fmt.Errorf("the plugin does not run (%w): %s", err, advice)
	}

	version, isPlugin := strings.CutPrefix(strings.TrimSpace(string(said)), PluginName+" ")
	if !isPlugin {
		return nil, fmt.Errorf("%s is not the plugin: %s", file, advice)
	}

	checksum, err := checksumOf(file)
	return &plugin{file: file, version: version, checksum: checksum, target: filepath.Join(directory, PluginName+"-"+version)}, err
}

func checksumOf(file string) (string, error) {
	content, err := os.ReadFile(file) //nolint:gosec // the plugin, or its copy
	return fmt.Sprintf("%x", sha256.Sum256(content)), err
}

// copyPlugin copies the plugin if its directory lacks it. If this machine does not show the directory, only Vault can tell whether the
// file is there.
func (r *run) copyPlugin(ctx context.Context, p *plugin) error {
	directory := filepath.Dir(p.target)
	checksum, err := checksumOf(p.target)
	switch {
	case err == nil && checksum != p.checksum:
		return fmt.Errorf("%s is another build than %s: delete it if no mount runs it", p.target, p.file)
	case err == nil:
		return nil
	case !errors.Is(err, fs.ErrNotExist) || !exists(directory):
		if r.rehearsal { // the person can then copy it before answering
			fmt.Fprintf(r.Out, "setup cannot see Vault's plugin_directory. Unless it has the plugin, %s\n", p.copyAdvice())
		}
		return nil
	case checkWritable(directory) != nil:
		return fmt.Errorf("you may not write to Vault's plugin_directory, so %s", p.copyAdvice())
	}

	// The plugin copies itself, which never leaves half a file at the target.
	return r.change("copy it", "copied", func() error {
		if said, err := exec.CommandContext(ctx, p.file, "-copy-to", directory).CombinedOutput(); err != nil { //nolint:gosec // the person names the program
			return fmt.Errorf("copy the plugin (%w): %s", err, strings.TrimSpace(string(said)))
		}
		return nil
	})
}

func (p *plugin) copyAdvice() string {
	return "copy it as root on every Vault node: install -m 0755 " + shell.Quote(p.file) + " " + shell.Quote(p.target)
}

// registrationAdvice returns what to do if Vault refuses to register the plugin.
func (p *plugin) registrationAdvice() string {
	const causes = "docs/install.md says what to do if plugin_directory is a symbolic link, or if Vault checks the owners of files"
	if exists(p.target) {
		return "this machine has the file, and the active node of Vault needs it too; " + causes
	}
	return causes + "; if Vault lacks the file, " + p.copyAdvice()
}
