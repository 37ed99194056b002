//go:build race

package e2etest

import "vault-plugin-secrets-oracle-financials/test/vaultdev"

// With -race, the plugin is built with the race detector too.
var buildPlugin = vaultdev.BuildPluginRace

// RaceFlag holds the flags that build a program with the race detector if the tests use it.
var RaceFlag = []string{"-race"}
