package config_test

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

// activeAuth matches the auth section that the example uses, and commentedAuth the alternatives in its comments.
var (
	activeAuth    = regexp.MustCompile(`(?m)^  auth:\n(    .*\n)+`)
	commentedAuth = regexp.MustCompile(`(?m)^  # auth:\n(  #   .*\n)+`)
)

// examples returns the example, and one variant for each auth section in its comments.
func examples(t *testing.T) []string {
	t.Helper()
	text := string(must(os.ReadFile(exampleFile))(t))
	if len(activeAuth.FindAllString(text, -1)) != 1 {
		t.Fatal("the example has not one login")
	}
	all := []string{text}
	for _, login := range commentedAuth.FindAllString(text, -1) {
		all = append(all, activeAuth.ReplaceAllLiteralString(text, strings.ReplaceAll(login, "  # ", "  ")))
	}
	return all
}

func TestExampleIsValidWithEachAuthMethod(t *testing.T) {
	t.Parallel()
	schema, methods := compileSchema(t), map[config.AuthMethod]bool{}
	for _, text := range examples(t) {
		if err := validateBySchema(schema, []byte(text)); err != nil {
			t.Errorf("the schema refuses the example: %v\n%s", err, text)
		}
		c, err := config.Parse("example.yaml", []byte(text), noEnvironment)
		if err != nil {
			t.Errorf("the loader refuses the example: %v\n%s", err, text)
			continue
		}
		methods[c.Vault.Auth.Method] = true
	}

	methods[config.MethodToken] = true // has no keys to show
	if len(methods) != len(config.AuthMethods()) {
		t.Errorf("the example shows only %v", slices.Sorted(maps.Keys(methods)))
	}
}

func TestExampleHasEveryKeyAndReceiverType(t *testing.T) {
	t.Parallel()
	text, root := string(must(os.ReadFile(exampleFile))(t)), rawSchema(t)
	for key := range schemaKeys(root, root, "") {
		name := key[strings.LastIndex(key, ".")+1:]
		if !regexp.MustCompile(`(?m)^[ #-]*` + name + `:`).MatchString(text) {
			t.Errorf("the example does not show %s", key)
		}
	}

	c := must(config.Load(exampleFile, noEnvironment))(t)
	var types []config.ReceiverType
	for _, receiver := range c.Receivers {
		types = append(types, receiver.Type)
	}

	if !slices.Equal(types, config.ReceiverTypes()) {
		t.Errorf("the example has receivers of the types %v", types)
	}
}

func TestExampleUsesDefaultValues(t *testing.T) {
	t.Parallel()
	c, defaults := must(config.Load(exampleFile, noEnvironment))(t), config.Defaults()
	c.Vault = defaults.Vault
	c.Mounts = defaults.Mounts
	c.ExternalURL = ""
	c.WebConfigFile = ""
	c.StateDir = ""
	c.HeartbeatURLFile = ""
	c.Receivers = nil
	c.Proxies = nil

	if !c.Equal(defaults) {
		t.Errorf("got %+v, want %+v", c, defaults)
	}
}
