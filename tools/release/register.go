package main

import (
	_ "embed" // for the page
	"fmt"
	"path/filepath"
	"strings"
	"text/template"
)

// registerFile explains how to register the archive's plugin with Vault.
const registerFile = "REGISTER.md"

// registerPage has commands that work unchanged, because they ask Vault for its plugin directory.
//
//go:embed register.md.tmpl
var registerPage string

// register returns the registration page for a target's plugin.
func (r release) register(t target) (entry, error) {
	digest, err := sum(filepath.Join(r.out, t.String(), t.file(plugin)))
	if err != nil {
		return entry{}, err
	}
	page, err := template.New(registerFile).Parse(registerPage)
	if err != nil {
		return entry{}, fmt.Errorf("read the page on registering: %w", err)
	}
	var text strings.Builder
	err = page.Execute(&text, map[string]string{
		"Plugin": plugin, "Version": r.version, "Platform": t.os + "/" + t.arch, "File": t.file(plugin), "SHA256": digest,
	})
	if err != nil {
		return entry{}, fmt.Errorf("fill the page on registering: %w", err)
	}
	return r.note(registerFile, text.String())
}
