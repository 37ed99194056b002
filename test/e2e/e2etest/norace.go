//go:build !race

package e2etest

import "vault-plugin-secrets-oracle-financials/test/vaultdev"

var buildPlugin = vaultdev.BuildPlugin

// RaceFlag holds the flags that build a program with the race detector if the tests use it.
var RaceFlag []string
