package mounttest

import (
	"context"
	"slices"
	"sync"

	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// CallKind is a method of rotation.Oracle.
type CallKind string

// The kinds of call. The engine tries a lookup or a change with a directory's cached token first, which sends nothing if there is none.
const (
	CallPing          CallKind = "ping"
	CallLogin         CallKind = "login"
	CallLookUp        CallKind = "lookup"
	CallLookUpByToken CallKind = "lookup by token"
	CallSearch        CallKind = "search"
	CallSet           CallKind = "set"
	CallSetByToken    CallKind = "set by token"
	CallToken         CallKind = "token"
	CallSurveyByToken CallKind = "survey by token"
	CallImport        CallKind = "import"
	CallRemove        CallKind = "removal"
)

// A Call is a call to Oracle that a CallHook has intercepted.
type Call struct {
	Ctx       context.Context
	Kind      CallKind
	Directory oracle.Directory // of a lookup, a change, an import or a removal
	Username  string           // the user who logs in, is looked up, gets a password or gets a token
	Usernames []string         // of a search
	Password  secret.Value     // the password, client secret or token that the user logs in with, or the password that it gets
	Scope     string           // of a client's request for a token

	// The result of the call's kind. Before Do, it says that nothing was sent. A hook may change it.
	Answer   oracle.Answer // of a ping, a request for a token, an import or a removal
	Findings oracle.SurveyResult
	LookUp   oracle.LookupResult
	Search   oracle.UserSearchResult
	Setting  oracle.SetResponse
	Token    oracle.UserToken
	Refusal  oracle.TokenRefusal // of a request for a token
	Done     bool                // the boolean result of a call by token, an import or a removal

	// Do sends the call, unless the process is dead.
	Do func()
}

// Is reports whether the call is of one of the kinds. Without kinds, it reports true.
func (c *Call) Is(kinds ...CallKind) bool { return len(kinds) == 0 || slices.Contains(kinds, c.Kind) }

// NeverSent reports whether the call asks a Fusion directory by token. Such a directory has no tokens.
func (c *Call) NeverSent() bool {
	return c.Is(CallLookUpByToken, CallSetByToken) && c.Directory.Kind == oracle.FusionDirectory
}

// A CallHook runs in place of a call to Oracle, in the caller's goroutine. The call is sent only if the hook calls Do, so a hook can
// observe, delay or drop it.
type CallHook func(*Call)

// Client is the Oracle client of one process. It passes every call to a CallHook, and sends it with the real client.
type Client struct {
	*oracle.Client
	process *ProcessStorage // if not nil, nothing is sent once its process is dead

	mu     sync.Mutex
	hook   CallHook
	counts map[CallKind]int
}

// NewClient returns a client that reaches sim. The hook may be nil.
func NewClient(sim *oraclesim.Server, hook CallHook) *Client {
	return &Client{Client: oracle.NewClientWithDialer(sim.Dialer()), hook: hook, counts: map[CallKind]int{}}
}

// SetHook replaces the hook; nil lets all calls through. It may be called at any time, also from a hook.
func (c *Client) SetHook(hook CallHook) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hook = hook
}

// Before replaces the hook with one that runs f before each call of the kinds, or of any kind if none is given.
func (c *Client) Before(f func(*Call), kinds ...CallKind) {
	c.SetHook(func(call *Call) {
		if call.Is(kinds...) {
			f(call)
		}
		call.Do()
	})
}

// After is like Before, but runs f after the call.
func (c *Client) After(f func(*Call), kinds ...CallKind) {
	c.SetHook(func(call *Call) {
		call.Do()
		if call.Is(kinds...) {
			f(call)
		}
	})
}

// BeforeNext replaces the hook with one that runs f once, before the next call of a kind.
func (c *Client) BeforeNext(kind CallKind, f func()) {
	c.Before(func(*Call) {
		c.SetHook(nil)
		f()
	}, kind)
}

// Hang replaces the hook with one that blocks calls of the kinds until their context ends.
func (c *Client) Hang(kinds ...CallKind) { c.Before(func(call *Call) { <-call.Ctx.Done() }, kinds...) }

// Count returns the number of calls of a kind so far.
func (c *Client) Count(kind CallKind) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.counts[kind]
}

// run passes call to the hook. send makes the real call, and stores its result in call.
func (c *Client) run(call *Call, send func()) {
	unsent := oracle.Answer{Outcome: oracle.NoConnection, Delivery: oracle.NotSent, Detail: "the process is dead"}
	call.Answer = unsent
	call.Findings = oracle.SurveyResult{Login: oracle.LoginUnproved, Cause: unsent}
	call.LookUp = oracle.LookupResult{Login: oracle.LoginUnproved, Answer: unsent}
	call.Setting = oracle.SetResponse{Login: oracle.LoginUnproved, Answer: unsent, Result: oracle.SetNotDone}
	call.Done = true

	call.Do = func() {
		if c.process == nil || !c.process.IsDead() {
			send()
		}
	}

	c.mu.Lock()
	c.counts[call.Kind]++
	hook := c.hook
	c.mu.Unlock()
	if hook == nil {
		call.Do()
		return
	}
	hook(call)
}

// Ping implements rotation.Oracle.
func (c *Client) Ping(ctx context.Context, endpoint oracle.Endpoint) oracle.Answer {
	call := &Call{Ctx: ctx, Kind: CallPing}
	c.run(call, func() { call.Answer = c.Client.Ping(ctx, endpoint) })
	return call.Answer
}

// Survey implements rotation.Oracle.
func (c *Client) Survey(ctx context.Context, endpoint oracle.Endpoint, login oracle.Login, plans []oracle.ModuleProbes) oracle.SurveyResult {
	call := &Call{Ctx: ctx, Kind: CallLogin, Username: login.Username, Password: login.Password}
	c.run(call, func() { call.Findings = c.Client.Survey(ctx, endpoint, login, plans) })
	return call.Findings
}

// LookUp implements rotation.Oracle.
func (c *Client) LookUp(ctx context.Context, directory oracle.Directory, username string) oracle.LookupResult {
	call := &Call{Ctx: ctx, Kind: CallLookUp, Directory: directory, Username: username}
	c.run(call, func() { call.LookUp = c.Client.LookUp(ctx, directory, username) })
	return call.LookUp
}

// LookUpByCachedToken implements rotation.Oracle.
func (c *Client) LookUpByCachedToken(ctx context.Context, directory oracle.Directory, username string) (oracle.LookupResult, bool) {
	call := &Call{Ctx: ctx, Kind: CallLookUpByToken, Directory: directory, Username: username}
	c.run(call, func() { call.LookUp, call.Done = c.Client.LookUpByCachedToken(ctx, directory, username) })
	return call.LookUp, call.Done
}

// SearchByCachedToken implements rotation.Oracle.
func (c *Client) SearchByCachedToken(ctx context.Context, directory oracle.Directory, usernames []string) (oracle.UserSearchResult, bool) {
	call := &Call{Ctx: ctx, Kind: CallSearch, Directory: directory, Usernames: usernames}
	c.run(call, func() { call.Search, call.Done = c.Client.SearchByCachedToken(ctx, directory, usernames) })
	return call.Search, call.Done
}

// SetPassword implements rotation.Oracle.
func (c *Client) SetPassword(ctx context.Context, directory oracle.Directory, id, username string, password secret.Value) oracle.SetResponse {
	call := &Call{Ctx: ctx, Kind: CallSet, Directory: directory, Username: username, Password: password}
	c.run(call, func() { call.Setting = c.Client.SetPassword(ctx, directory, id, username, password) })
	return call.Setting
}

// SetPasswordByCachedToken implements rotation.Oracle.
func (c *Client) SetPasswordByCachedToken(
	ctx context.Context, directory oracle.Directory, id, username string, password secret.Value,
) (oracle.SetResponse, bool) {
	call := &Call{Ctx: ctx, Kind: CallSetByToken, Directory: directory, Username: username, Password: password}
	c.run(call, func() {
		call.Setting, call.Done = c.Client.SetPasswordByCachedToken(ctx, directory, id, username, password)
	})
	return call.Setting, call.Done
}

// UserToken implements rotation.Oracle.
func (c *Client) UserToken(ctx context.Context, request oracle.TokenRequest) (oracle.UserToken, oracle.TokenRefusal, oracle.Answer) {
	call := &Call{Ctx: ctx, Kind: CallToken, Username: request.Username}
	c.run(call, func() { call.Token, call.Refusal, call.Answer = c.Client.UserToken(ctx, request) })
	return call.Token, call.Refusal, call.Answer
}

// ClientToken implements rotation.Oracle.
func (c *Client) ClientToken(
	ctx context.Context, domain oracle.Endpoint, client oracle.Login, scope string,
) (oracle.UserToken, oracle.TokenRefusal, oracle.Answer) {
	call := &Call{Ctx: ctx, Kind: CallToken, Username: client.Username, Password: client.Password, Scope: scope}
	c.run(call, func() { call.Token, call.Refusal, call.Answer = c.Client.ClientToken(ctx, domain, client, scope) })
	return call.Token, call.Refusal, call.Answer
}

// SurveyByToken implements rotation.Oracle.
func (c *Client) SurveyByToken(ctx context.Context, endpoint oracle.Endpoint, token secret.Value, plans []oracle.ModuleProbes) oracle.SurveyResult {
	call := &Call{Ctx: ctx, Kind: CallSurveyByToken, Password: token}
	c.run(call, func() { call.Findings = c.Client.SurveyByToken(ctx, endpoint, token, plans) })
	return call.Findings
}

// ImportCertificate implements rotation.Oracle.
func (c *Client) ImportCertificate(ctx context.Context, directory oracle.Directory, certificate oracle.Certificate) (oracle.Answer, bool) {
	call := &Call{Ctx: ctx, Kind: CallImport, Directory: directory}
	c.run(call, func() { call.Answer, call.Done = c.Client.ImportCertificate(ctx, directory, certificate) })
	return call.Answer, call.Done
}

// RemoveCertificate implements rotation.Oracle.
func (c *Client) RemoveCertificate(ctx context.Context, directory oracle.Directory, certificate oracle.Certificate) (oracle.Answer, bool) {
	call := &Call{Ctx: ctx, Kind: CallRemove, Directory: directory}
	c.run(call, func() { call.Answer, call.Done = c.Client.RemoveCertificate(ctx, directory, certificate) })
	return call.Answer, call.Done
}
