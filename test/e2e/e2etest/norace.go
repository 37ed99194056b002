//go:build !race

package e2etest

// Race reports whether the tests use the race detector, and so build the plugin and the agent with it.
const Race = false
