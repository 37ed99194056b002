package main

import (
	_ "embed" // for the page
	"fmt"
	"strings"
	"text/template"
)

// registerFile explains how to register the archive's plugin with Vault.
const registerFile = "REGISTER.md"

// registerPage has the commands of docs/install.md, with the name of the plugin's file on the platform.
//
//go:embed register.md.tmpl
var registerPage string

// register returns the registration page for a target's plugin.
func (r release) register(t target) (entry, error) {
	page, err := template.New(registerFile).Parse(registerPage)
	if err != nil {
		return entry{}, fmt.Errorf("read the page on registering: %w", err)
	}
	var text strings.Builder
	err = page.Execute(&text, map[string]string{
		"Plugin": plugin, "Version": r.version, "Platform": t.os + "/" + t.arch, "File": t.file(plugin),
	})
	if err != nil {
		return entry{}, fmt.Errorf("fill the page on registering: %w", err)
	}
	return r.note(registerFile, text.String())
}
