// Package wording turns the decisions of package account into messages, commands and warnings. Its functions are pure. Package account
// does not import it, so no decision can depend on a text.
//
// [Explain] returns the verdict of an integration together with its [Advice]. diagnoseReason in reason.go chooses a diagnosis for each
// reason, diagnosis.go fits a diagnosis into one message, and action.go builds the commands. The other files have one subject each.
//
// After a change, read the mails in test/sim/inbox/testdata.
package wording
