//go:build e2e && !race

package vaultdev_test

var raceFlag []string
