package setup

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// withPod returns allowed_hosts with the pod. The default allows every company's pod, so it is replaced by the hosts of the addresses in
// use. An empty address stands for an entry that cannot be read, which may need the default. Any other list is only extended.
func withPod(allowed, inUse []string, pod string) []string {
	if isDefault(allowed) && !slices.Contains(inUse, "") {
		var hosts []string
		for _, address := range inUse {
			if oracle.HostAllowed(allowed, address) { // do not allow again what an administrator has cut off
				hosts = append(hosts, hostOf(address))
			}
		}
		allowed = slices.Compact(slices.Sorted(slices.Values(hosts)))
	}

	if oracle.HostAllowed(allowed, pod) {
		return allowed
	}
	return append(slices.Clone(allowed), hostOf(pod))
}

func isDefault(allowed []string) bool {
	return slices.Equal(allowed, []string{oracle.DefaultHostPattern})
}

// hostOf returns the host of an address that the engine or ParseServerURL has validated, without the port.
func hostOf(address string) string {
	parsed, _ := url.Parse(address)
	return parsed.Hostname()
}

type mountSettings struct {
	AllowedHosts []string `json:"allowed_hosts"`
}

// allowPod adds the pod to allowed_hosts.
func (r *run) allowPod(ctx context.Context) (err error) {
	settings := mountSettings{AllowedHosts: []string{oracle.DefaultHostPattern}}
	var inUse []string
	if r.may(ctx, r.Vault, r.Mount+"/config", "read") && r.mounted != nil {
		if err := r.Engine.Read(ctx, r.Mount, "config", nil, &settings); err != nil {
			return err
		}
		if isDefault(settings.AllowedHosts) {
			if inUse, err = r.addressesInUse(ctx); err != nil {
				return err
			}
		}
	}

	wanted := withPod(settings.AllowedHosts, inUse, r.Pod)
	list := strings.Join(wanted, ", ")
	if slices.Equal(settings.AllowedHosts, wanted) {
		r.sayf("%s", list)
		return nil
	}

	if len(wanted) > oracle.MaxHostPatterns {
		return fmt.Errorf("allowed_hosts holds at most %d hosts, and has no room for the pod: remove hosts that are not in use", oracle.MaxHostPatterns)
	}

	r.newPod = !slices.ContainsFunc(inUse, r.hasPodsHost)
	r.may(ctx, r.Vault, r.Mount+"/config", "update")
	return r.change("allow "+list, list, func() error {
		if r.notes, err = r.Engine.Write(ctx, r.Mount, "config", engine.Fields{"allowed_hosts": wanted}, nil); err != nil {
			return err
		}
		return r.readMount(ctx) // the states depend on the list
	})
}

func (r *run) hasPodsHost(address string) bool {
	return oracle.HostAllowed([]string{hostOf(r.Pod)}, address)
}

// doubtPod follows a failed write to a host that this run has allowed, and that may be mistyped. A host that rejects the login stays
// allowed, because it is probably the pod, and other runs may be storing their users there.
func (r *run) doubtPod(ctx context.Context, code usererror.Code) error {
	switch code { //nolint:exhaustive // after the others, no login was sent, or the pod has accepted it
	case usererror.LoginRefused, usererror.LoginUnanswered:
		r.notef("If %s is not your pod, remove it from allowed_hosts, and change the password, which was sent there.", hostOf(r.Pod))
	case usererror.Unreachable:
		r.notef("If %s is not your pod and has sent an HTTP response, change the password, which was sent there.", hostOf(r.Pod))
		return r.withdrawPod(ctx)
	}
	return nil
}

// withdrawPod removes the pod from allowed_hosts. It reads the mount again, because another run may have used the host or extended the list.
func (r *run) withdrawPod(ctx context.Context) error {
	if err := r.readMount(ctx); err != nil {
		return err
	}
	if slices.ContainsFunc(r.mounted.Statuses, func(s estate.Status) bool { return r.hasPodsHost(s.ServerURL) }) {
		return nil
	}

	var settings mountSettings
	if err := r.Engine.Read(ctx, r.Mount, "config", nil, &settings); err != nil {
		return err
	}
	hosts := slices.DeleteFunc(settings.AllowedHosts, func(host string) bool { return host == hostOf(r.Pod) })
	if len(hosts) == 0 {
		hosts = []string{oracle.DefaultHostPattern}
	}

	if _, err := r.Engine.Write(ctx, r.Mount, "config", engine.Fields{"allowed_hosts": hosts}, nil); err != nil {
		return err
	}
	r.notef("allowed_hosts is again %s.", strings.Join(hosts, ", "))
	return nil
}

// addressesInUse returns the addresses to which the engine sends requests, or will after a permitted move.
func (r *run) addressesInUse(ctx context.Context) (addresses []string, err error) {
	// The report lacks the identity domain of a client secret, and the target of a move, so those entries are read.
	var paths []string
	for _, s := range r.mounted.Statuses {
		addresses = append(addresses, s.ServerURL)
		if s.ClientID != "" {
			paths = append(paths, "integrations/"+s.Name)
		}
	}
	for _, d := range r.mounted.Directories {
		addresses = append(addresses, d.URL)
	}
	for _, s := range r.mounted.Signers {
		addresses = append(addresses, s.URL)
	}
	if len(addresses) == 0 {
		return nil, nil
	}

	r.may(ctx, r.Vault, r.Mount+"/moves/", "list")
	moves, err := r.Engine.List(ctx, r.Mount, "moves")
	if err != nil {
		return nil, err
	}
	for _, name := range moves {
		paths = append(paths, "moves/"+name)
	}

	for _, path := range paths {
		var entry struct {
			TokenURL     string `json:"token_url"`
			NewServerURL string `json:"new_server_url"`
		}
		r.may(ctx, r.Vault, r.Mount+"/"+path, "read")
		if err := r.Engine.Read(ctx, r.Mount, path, nil, &entry); err != nil {
			return nil, err
		}
		addresses = append(addresses, cmp.Or(entry.TokenURL, entry.NewServerURL))
	}
	return addresses, nil
}
