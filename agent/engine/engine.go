package engine

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"sync"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/agent/estate"
)

const (
	// requestTimeout is longer than the 45 seconds within which the engine answers every request, by what Vault and the way
	// to it may add. Who is cut off earlier would not learn what came of a rotation.
	requestTimeout = 55 * time.Second
	// maxWait is the longest that a sweep may be asked to wait; the engine refuses more.
	maxWait = 10 * time.Second
)

// namePattern is the names of integrations. It is looked at before anything is sent, because a name becomes part of a path,
// and "../creds/x" is a path, too.
var namePattern = regexp.MustCompile(`^\w[\w.-]*$`)

// Vault is the session that carries the requests.
type Vault interface {
	// Client is a client with the present token, or why there is none.
	Client() (*api.Client, error)
	// Rejected hears that the token was answered with a 403.
	Rejected()
}

// Engine asks the mounts of the engine. It keeps nothing of what they answer.
type Engine struct {
	vault     Vault
	pageSizes sync.Map // of mounts: how large a page of the report may be
}

// New is an engine that is asked through a session.
func New(vault Vault) *Engine { return &Engine{vault: vault} }

// SweepRequest is what a sweep is asked for.
type SweepRequest struct {
	Wait   time.Duration // how long the answer may wait for the work; full seconds, 10 at most
	DryRun bool          // only say what would run, and why
	Limit  int           // 0 is all
}

// Sweep starts what is due, or joins the sweep that runs, and says how far it got.
func (e *Engine) Sweep(ctx context.Context, mount string, request SweepRequest) (estate.Progress, error) {
	var data json.RawMessage
	_, err := e.Write(ctx, mount, "sweep", Fields{
		"wait": int(min(max(request.Wait, 0), maxWait) / time.Second), "dry_run": request.DryRun, "limit": max(request.Limit, 0),
	}, &data)
	if err != nil {
		return estate.Progress{}, err
	}
	progress, err := estate.ReadProgress(mount, data)
	if err != nil {
		return estate.Progress{}, unreadable(err)
	}
	return progress, nil
}

// Status reads what is known of one integration.
func (e *Engine) Status(ctx context.Context, mount, name string) (estate.Status, error) {
	asked, err := about(mount, "status", "read", name)
	if err != nil {
		return estate.Status{}, err
	}
	data, err := e.read(ctx, asked, nil)
	if err != nil {
		return estate.Status{}, err
	}
	return asked.status(data)
}

// History reads the last events of one integration.
func (e *Engine) History(ctx context.Context, mount, name string) ([]estate.Event, error) {
	asked, err := about(mount, "history", "read", name)
	if err != nil {
		return nil, err
	}
	data, err := e.read(ctx, asked, nil)
	if err != nil {
		return nil, err
	}
	events, err := estate.ReadHistory(mount, name, data)
	if err != nil {
		return nil, unreadable(err)
	}
	return events, nil
}

// Check checks one integration now, and gives the warnings of the answer with its status.
func (e *Engine) Check(ctx context.Context, mount, name string) (estate.Status, []string, error) {
	return e.act(ctx, mount, "check", name)
}

// Rotate gives one integration a new password now, and the warnings of the answer with its status. What is not settled
// when it answers goes on.
func (e *Engine) Rotate(ctx context.Context, mount, name string) (estate.Status, []string, error) {
	return e.act(ctx, mount, "rotate", name)
}

// act writes to a path that answers with the status. Nothing is sent along: force is not the agent's to send.
func (e *Engine) act(ctx context.Context, mount, verb, name string) (estate.Status, []string, error) {
	asked, err := about(mount, verb, "update", name)
	if err != nil {
		return estate.Status{}, nil, err
	}
	var data json.RawMessage
	warnings, err := e.Write(ctx, mount, asked.path, nil, &data)
	if err != nil {
		return estate.Status{}, nil, err
	}
	status, err := asked.status(data)
	return status, warnings, err
}

// about is a request that names an integration.
func about(mount, path, verb, name string) (ask, error) {
	if !namePattern.MatchString(name) {
		return ask{}, &Fault{Kind: Refused, Text: fmt.Sprintf("%q is not a valid integration name: vault list %s/status shows the names", name, mount)}
	}
	return ask{mount: mount, path: path + "/" + name, verb: verb, name: name}, nil
}

// status reads the answer of a path that answers with the status.
func (a ask) status(data []byte) (estate.Status, error) {
	status, err := estate.ReadStatus(a.mount, a.name, data)
	if err == nil && status.State == "" {
		err = fmt.Errorf("read the status of %s/%s: it has no state", a.mount, a.name)
	}
	if err != nil {
		return estate.Status{}, unreadable(err)
	}
	return status, nil
}

// unreadable is the fault of an answer that is not what the engine answers.
func unreadable(err error) *Fault {
	return &Fault{Kind: Broken, cause: err, Text: err.Error() + "; check the mount, and check that the agent and the engine have the same version"}
}
