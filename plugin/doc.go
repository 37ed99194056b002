// Package plugin serves package backend over Vault's plugin protocol and reports the build's version.
//
// One process serves every mount, so neither this package nor those it imports may keep a mount's state outside its backend.
package plugin
