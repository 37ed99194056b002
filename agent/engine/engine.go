package engine

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"sync"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// requestTimeout covers the 45 seconds that the engine may spend on a request, plus a margin for Vault and the network. With a shorter
// timeout, the agent could give up before it receives the result of a rotation.
const requestTimeout = 55 * time.Second

var namePattern = regexp.MustCompile(`^\w[\w.-]*$`)

// Vault is the login session through which a Client sends its requests.
type Vault interface {
	// Client returns a client with the current token, or an error if the session is not logged in.
	Client() (*api.Client, error)
	// ReportForbidden tells the session that Vault responded with a 403.
	ReportForbidden()
}

// Client sends requests to mounts of the secrets engine. It caches no responses.
type Client struct {
	vault     Vault
	pageSizes sync.Map // the report page size that last worked, by mount

	mountAdvice string

	maxQuotaWait time.Duration
	onQuotaWait  func()
	pacers       sync.Map // a *vaultauth.Pacer for each mount, because a quota on one mount must not delay the others
}

// New returns a Client that uses the session.
func New(vault Vault) *Client { return &Client{vault: vault} }

// SetQuotaWait makes each request wait for up to maxWait if a rate limit quota of Vault refuses it. It must be called before the first
// request. If onQuotaWait is not nil, it is called whenever requests begin to wait.
func (c *Client) SetQuotaWait(maxWait time.Duration, onQuotaWait func()) *Client {
	c.maxQuotaWait = maxWait
	c.onQuotaWait = onQuotaWait
	return c
}

// SetMountAdvice sets what to do about a fault that a wrong mount can cause, for mounts that do not come from the setting mounts. An empty
// text keeps the usual advice. It must be called before the first request.
func (c *Client) SetMountAdvice(advice string) *Client {
	c.mountAdvice = advice
	return c
}

// SweepRequest holds the parameters of a sweep.
type SweepRequest struct {
	Wait   time.Duration // how long the engine may wait for the sweep to finish before responding; whole seconds, at most 10
	DryRun bool          // only list the work that is due
}

// Sweep starts the due checks and rotations, unless a sweep is already running. It returns the progress of the new or running sweep.
func (c *Client) Sweep(ctx context.Context, mount string, request SweepRequest) (estate.SweepProgress, error) {
	progress := estate.SweepProgress{Mount: mount}
	_, err := c.Write(ctx, mount, "sweep", Fields{"wait": int(request.Wait / time.Second), "dry_run": request.DryRun}, &progress)
	return progress, err
}

// Status returns the last known status of an integration.
func (c *Client) Status(ctx context.Context, mount, name string) (estate.Status, error) {
	req, err := integrationRequest(mount, "status", "read", name)
	if err != nil {
		return estate.Status{}, err
	}
	data, err := c.read(ctx, req, nil)
	if err != nil {
		return estate.Status{}, err
	}
	return req.decodeStatus(data)
}

// History reads the last events of one integration.
func (c *Client) History(ctx context.Context, mount, name string) ([]estate.Event, error) {
	req, err := integrationRequest(mount, "history", "read", name)
	if err != nil {
		return nil, err
	}

	data, err := c.read(ctx, req, nil)
	if err != nil {
		return nil, err
	}

	events, err := estate.ParseHistory(mount, name, data)
	if err != nil {
		return nil, undecodableResponseFault(err)
	}
	return events, nil
}

// Check checks an integration now, and returns its status and the warnings of the response. It sends an empty body, because the agent's
// Vault policy rejects a check that contains the "force" parameter.
func (c *Client) Check(ctx context.Context, mount, name string) (estate.Status, []string, error) {
	status, warnings, err := c.writeForStatus(ctx, mount, "check", name, nil)
	status.CheckInconclusive = status.CheckInconclusive || status.Unreachable()
	return status, warnings, err
}

// Rotate rotates an integration's password, and returns its status and the warnings of the response. The rotation may still be
// running. Rotate confirms that applications may lose the old password, so the caller must have asked a person.
func (c *Client) Rotate(ctx context.Context, mount, name string) (estate.Status, []string, error) {
	return c.writeForStatus(ctx, mount, "rotate", name, Fields{"force": true})
}

// writeForStatus writes to path/name and returns the status in the response.
func (c *Client) writeForStatus(ctx context.Context, mount, path, name string, fields Fields) (estate.Status, []string, error) {
	req, err := integrationRequest(mount, path, "update", name)
	if err != nil {
		return estate.Status{}, nil, err
	}

	var data json.RawMessage
	warnings, err := c.Write(ctx, mount, req.path, fields, &data)
	if err != nil {
		return estate.Status{}, nil, err
	}

	status, err := req.decodeStatus(data)
	return status, warnings, err
}

// integrationRequest returns a request for path/name, or a Fault if the name is invalid.
func integrationRequest(mount, path, capability, name string) (call, error) {
	if !namePattern.MatchString(name) {
		return call{}, &Fault{Kind: Refused, Text: fmt.Sprintf("%q is not a valid integration name: vault list %s/status shows the names", name, mount)}
	}
	return call{mount: mount, path: path + "/" + name, capability: capability, entryName: name}, nil
}

func (c call) decodeStatus(data []byte) (estate.Status, error) {
	status, err := estate.ParseStatus(c.mount, c.entryName, data)
	if err == nil && status.State == "" {
		err = fmt.Errorf("read the status of %s/%s: it has no state", c.mount, c.entryName)
	}
	if err != nil {
		return estate.Status{}, undecodableResponseFault(err)
	}
	if err := checkAPILevel(c.mount, status.APILevel); err != nil {
		return estate.Status{}, err
	}
	return status, nil
}

// checkAPILevel returns a Fault of kind TooOld unless the api_level of a report or a status shows that the engine has all that the agent
// depends on. Every command reads one of the two before it writes.
func checkAPILevel(mount string, level int) error {
	if level < account.APILevel {
		return &Fault{Kind: TooOld, Text: "the engine at " + mount + " is older than this agent: upgrade the engine first"}
	}
	return nil
}

// undecodableResponseFault returns the Fault for a response that cannot be decoded.
func undecodableResponseFault(err error) *Fault {
	return &Fault{
		Kind:  Broken,
		cause: err,
		Text:  err.Error() + "; check the mount, and check that the agent and the engine have the same version",
	}
}
