// Package patch makes the next version of an entry from the stored one and an operator's write. Its functions are pure: they use no
// storage, clock, randomness or network.
//
// Package backend parses a request into an Integration, a Directory or a Signer, whose fields are omitted, null or set. The Apply method
// validates those fields, and returns the entry to store with its warnings. Package rotation then sends the logins that verify the entry,
// and stores it; for signers, package tokens does.
//
//	integration.go             Integration.Apply, with the order of its steps
//	integration_watch.go       watch_only
//	integration_settings.go    the endpoint, and fields such as labels, modules, policy and the pause
//	integration_accounts.go    the users and passwords of the current account and the standby
//	integration_rotation.go    what a write does to a rotation, to earlier passwords and to credential_version
//	integration_conditions.go  required and read-only fields, cas, if_refused and dry_run
//	integration_proxy.go       the proxy's address and password
//	directory.go, signer.go    Directory.Apply and Signer.Apply
//
// The other files hold the rules that several kinds of entry share.
package patch
