// Package e2etest supports the tests below test/e2e. It starts a real Vault with the plugin, mounts the engine, and starts simulated
// pods that the engine reaches over TLS.
//
// Most tests of a package share one Vault, and each has its own mount and pod. Tests that kill or reload something start their
// own Vault. Many tests run at once, because they spend most of their time waiting. Every password contains Marker, and after the
// tests the log and audit file of every Vault are searched for it.
package e2etest
