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

// withHost returns allowed_hosts with the host of added. The default allows every company's pod, so it is replaced by the hosts of the addresses in
// use. An empty address stands for an entry that cannot be read, which may need the default. Any other list is only extended.
func withHost(allowed, inUse []string, added string) []string {
	if isDefault(allowed) && !slices.Contains(inUse, "") {
		var hosts []string
		for _, address := range inUse {
			if oracle.HostAllowed(allowed, address) { // do not allow again what an administrator has cut off
				hosts = append(hosts, hostOf(address))
			}
		}
		allowed = slices.Compact(slices.Sorted(slices.Values(hosts)))
	}

	if oracle.HostAllowed(allowed, added) {
		return allowed
	}
	return append(slices.Clone(allowed), hostOf(added))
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

// allowHosts adds the pod and its identity domain to allowed_hosts.
func (r *run) allowHosts(ctx context.Context) (err error) {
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

	r.hostsBefore, r.newHosts = settings.AllowedHosts, nil
	wanted := settings.AllowedHosts
	for _, address := range []string{r.Pod, r.Domain} {
		if address == "" {
			continue
		}

		wanted = withHost(wanted, inUse, address)
		if host := hostOf(address); slices.Contains(wanted, host) && !slices.Contains(r.hostsBefore, host) && !usesHost(inUse, host) {
			r.newHosts = append(r.newHosts, host)
		}
	}

	list := strings.Join(wanted, ", ")
	if slices.Equal(settings.AllowedHosts, wanted) {
		r.sayf("%s", list)
		return nil
	}

	if len(wanted) > oracle.MaxHostPatterns {
		return fmt.Errorf("allowed_hosts holds at most %d hosts, and has no room for another: remove hosts that are not in use", oracle.MaxHostPatterns)
	}

	r.may(ctx, r.Vault, r.Mount+"/config", "update")
	return r.change("allow "+list, list, func() error {
		if r.notes, err = r.Engine.Write(ctx, r.Mount, "config", engine.Fields{"allowed_hosts": wanted}, nil); err != nil {
			return err
		}
		return r.readMount(ctx) // the states depend on the list
	})
}

// usesHost reports whether one of the addresses has the host.
func usesHost(addresses []string, host string) bool {
	return slices.ContainsFunc(addresses, func(address string) bool { return oracle.HostAllowed([]string{host}, address) })
}

// isNewHost reports whether the run adds the address's host to allowed_hosts, and nothing else is known to use it.
func (r *run) isNewHost(address string) bool { return slices.Contains(r.newHosts, hostOf(address)) }

// isNewForeignHost reports whether the address's host is new, and is not below oraclecloud.com.
func (r *run) isNewForeignHost(address string) bool {
	return r.isNewHost(address) && !oracle.HostAllowed([]string{oracle.DefaultHostPattern}, address)
}

// doubtPod follows a failed write to a host that this run has allowed, and that may be mistyped. A host that rejects the login stays
// allowed, because it is probably the pod, and other runs may be storing their users there.
func (r *run) doubtPod(ctx context.Context, code usererror.Code) error {
	switch code { //nolint:exhaustive // after the others, no login was sent, or the pod has accepted it
	case usererror.LoginRefused, usererror.LoginUnanswered:
		r.notef("If %s is not your pod, remove it from allowed_hosts, and change the password, which was sent there.", hostOf(r.Pod))
	case usererror.Unreachable:
		r.notef("If %s is not your pod and has sent an HTTP response, change the password, which was sent there.", hostOf(r.Pod))
		return r.withdrawHosts(ctx, hostOf(r.Pod))
	}
	return nil
}

// withdrawHosts removes those of the hosts from allowed_hosts that no entry uses. It reads the mount again, because another run may have
// used a host or extended the list.
func (r *run) withdrawHosts(ctx context.Context, hosts ...string) error {
	if err := r.readMount(ctx); err != nil {
		return err
	}
	inUse := reportedAddresses(r.mount())
	unused := slices.DeleteFunc(slices.Clone(hosts), func(host string) bool { return usesHost(inUse, host) })
	if len(unused) == 0 {
		return nil
	}

	var settings mountSettings
	if err := r.Engine.Read(ctx, r.Mount, "config", nil, &settings); err != nil {
		return err
	}
	rest := slices.DeleteFunc(settings.AllowedHosts, func(host string) bool { return slices.Contains(unused, host) })
	if len(rest) == 0 {
		rest = []string{oracle.DefaultHostPattern}
	}

	if _, err := r.Engine.Write(ctx, r.Mount, "config", engine.Fields{"allowed_hosts": rest}, nil); err != nil {
		return err
	}
	r.notef("allowed_hosts is again %s.", strings.Join(rest, ", "))
	return nil
}

// reportedAddresses returns the addresses of the mount's integrations, directories and signers.
func reportedAddresses(mount estate.Mount) (addresses []string) {
	for _, s := range mount.Statuses {
		addresses = append(addresses, s.ServerURL)
	}
	for _, d := range mount.Directories {
		addresses = append(addresses, d.URL)
	}
	for _, s := range mount.Signers {
		addresses = append(addresses, s.URL)
	}
	return addresses
}

// addressesInUse returns the addresses to which the engine sends requests, or will after a permitted move.
func (r *run) addressesInUse(ctx context.Context) ([]string, error) {
	addresses := reportedAddresses(r.mount())
	if len(addresses) == 0 {
		return nil, nil
	}

	// The report lacks the identity domain of a client secret, and the target of a move, so those entries are read.
	var paths []string
	for _, s := range r.mounted.Statuses {
		if s.ClientID != "" {
			paths = append(paths, "integrations/"+s.Name)
		}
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
