// Package engine is the agent's client for the secrets engine. It sends requests over an existing Vault session, and makes no
// decisions about integrations.
//
// Every failed request returns a *Fault, which has a Kind and a one-sentence message that says what to do. A request is sent again
// only if a rate limit quota of Vault has refused it.
package engine
