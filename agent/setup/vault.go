package setup

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
)

// may reports whether the person's token has the capabilities on a path, and records those that it lacks.
func (r *run) may(ctx context.Context, vault *api.Client, path string, needed ...string) bool {
	return r.recordLacking(path, r.lacking(ctx, vault, path, needed))
}

// mayForEntry is like may for an entry of the engine, such as an integration. It records the path of all entries of that kind, because a
// pod can have hundreds.
func (r *run) mayForEntry(ctx context.Context, kind, name string, needed ...string) bool {
	folder := r.Mount + "/" + kind + "/"
	return r.recordLacking(folder+"*", r.lacking(ctx, r.Vault, folder+name, needed))
}

// lacking returns those of the needed capabilities that the person's token lacks on a path. Only the rehearsal asks. If Vault does not
// tell, as for a token without the policy default, the request itself will show it.
func (r *run) lacking(ctx context.Context, vault *api.Client, path string, needed []string) []string {
	if !r.rehearsal {
		return nil
	}

	var granted []string
	err := r.Pacer.Do(ctx, func() (err error) {
		granted, err = vault.Sys().CapabilitiesSelfWithContext(ctx, path)
		return err
	})
	if err != nil || slices.Contains(granted, "root") {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(needed), func(capability string) bool { return slices.Contains(granted, capability) })
}

// recordLacking records the capabilities that the token lacks on a path, and reports whether there are none.
func (r *run) recordLacking(path string, lacking []string) bool {
	if text := strings.Join(lacking, " and ") + " on " + path; len(lacking) > 0 && !slices.Contains(r.denied, text) {
		r.denied = append(r.denied, text)
	}
	return len(lacking) == 0
}

// readEntry reads an entry of the engine into out. If the token may not read it, readEntry records that, and leaves out unchanged.
func (r *run) readEntry(ctx context.Context, kind, name string, out any) error {
	if !r.mayForEntry(ctx, kind, name, "read") {
		return nil
	}
	return r.Engine.Read(ctx, r.Mount, kind+"/"+name, nil, out)
}

// read returns the data at a path of Vault's own API, or nil if there is none. If the token may not read it, read records that, and
// returns nil too, so that one error can list everything that the token lacks.
func (r *run) read(ctx context.Context, vault *api.Client, path string) (map[string]any, error) {
	if !r.may(ctx, vault, path, "read") {
		return nil, nil
	}

	data, err := r.send(ctx, vault, path, nil)
	return data, vaultError("read "+path, err)
}

// send writes fields to a path of Vault's own API, or reads the path if fields is nil. It returns the data of the response, if there is any.
func (r *run) send(ctx context.Context, vault *api.Client, path string, fields map[string]any) (map[string]any, error) {
	var response *api.Secret
	err := r.Pacer.Do(ctx, func() (err error) {
		if fields == nil {
			response, err = vault.Logical().ReadWithContext(ctx, path)
		} else {
			response, err = vault.Logical().WriteWithContext(ctx, path, fields)
		}
		return err
	})
	if err != nil || response == nil {
		return nil, err
	}
	return response.Data, nil
}

// peek is like read for a path that setup can do without. It records nothing if Vault refuses the request.
func (r *run) peek(ctx context.Context, vault *api.Client, path string) (map[string]any, error) {
	data, err := r.send(ctx, vault, path, nil)
	if response, ok := errors.AsType[*api.ResponseError](err); ok && response.StatusCode < http.StatusTooManyRequests {
		return nil, nil
	}
	return data, vaultError("read "+path, err)
}

// A creation is a write to Vault's own API, with the clauses for the rehearsal and for the real step.
type creation struct {
	planned, done string
	path          string
	capabilities  []string
	fields        map[string]any
}

func (r *run) create(ctx context.Context, vault *api.Client, c creation) error {
	r.may(ctx, vault, c.path, c.capabilities...)
	return r.change(c.planned, c.done, func() error {
		_, err := r.send(ctx, vault, c.path, c.fields)
		return vaultError("write "+c.path, err)
	})
}

// vaultError returns the error of a request as one sentence, or nil if err is nil.
func vaultError(action string, err error) error {
	if err == nil {
		return nil
	}
	if outage := vaultauth.AsOutage(err); outage != nil {
		return outage
	}
	if response, ok := errors.AsType[*api.ResponseError](err); ok {
		return fmt.Errorf("the request to %s failed with Vault's response %d (%s)", action, response.StatusCode, vaultauth.LongErrorResponseText(response))
	}
	return fmt.Errorf("%s: %w", action, err)
}
