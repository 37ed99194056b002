package export

import (
	"context"
	"maps"
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// A podScope is the part of a mount that belongs to the selected pods. The nil scope is the whole mount.
type podScope struct {
	hosts    map[string]bool // the pods, and the addresses that they had before a move
	policies map[string]bool
	services map[string]bool // for each existing directory and signer, by path, whether it belongs to the pods
	domains  map[string]bool // the hosts of the pods' identity domains
}

// readScope returns the part of a mount that e.Pods selects. It reads the whole audit record, because only a later event shows that an
// earlier address was the same pod.
func (e Exporter) readScope(ctx context.Context, mount estate.Mount) (*podScope, error) {
	if len(e.Pods) == 0 {
		return nil, nil //nolint:nilnil // the whole mount
	}

	history := podHistory{policies: map[string][]string{}}
	for _, s := range mount.Statuses {
		history.addPolicy(s.ServerURL, s.Policy)
	}

	record := pager{engine: e.Engine, mount: mount.Path, limit: maxPageSize}
	for after := ""; ; {
		page, err := record.read(ctx, after)
		if err != nil {
			return nil, err
		}
		for _, event := range page.Events {
			history.addEvent(event)
		}
		if after = page.Next; after == "" {
			return history.scope(mount, e.Pods), nil
		}
	}
}

// A podHistory holds what the statuses and the audit record show about the pods of a mount.
type podHistory struct {
	policies map[string][]string // the policies of each pod's integrations, by host
	moves    []podMove           // oldest first
}

type podMove struct{ from, to string }

func (h *podHistory) addPolicy(url, policy string) {
	if host := estate.PodHostPort(url); !slices.Contains(h.policies[host], policy) {
		h.policies[host] = append(h.policies[host], policy)
	}
}

func (h *podHistory) addEvent(e Event) {
	switch {
	case e.EntryType == "integration" && e.Before != nil:
		h.addPolicy(e.Before.ServerURL, e.Before.Policy)
	case e.Kind == account.AuditMove && e.Result == account.ResultMoved:
		h.moves = append(h.moves, podMove{estate.PodHostPort(e.Values["server_url"]), estate.PodHostPort(e.Values["new_server_url"])})
	}
}

// scope returns the part of the mount that belongs to the pods which match one of the patterns.
func (h *podHistory) scope(mount estate.Mount, patterns []string) *podScope {
	s := &podScope{hosts: map[string]bool{}, policies: map[string]bool{}, services: map[string]bool{}, domains: map[string]bool{}}

	// Match as the bulk commands do, but also the pods whose integrations were deleted.
	var known []estate.Status
	for host := range h.policies {
		known = append(known, estate.Status{ServerURL: host})
	}
	selected, _ := estate.Select(known, estate.Criterion{FindMatches: estate.PodMatcher(known), Patterns: patterns})
	for _, pod := range selected {
		s.hosts[pod.ServerURL] = true
	}
	for _, move := range slices.Backward(h.moves) {
		if s.hosts[move.to] {
			s.hosts[move.from] = true
		}
	}

	for _, d := range mount.Directories {
		s.services[directoryPath(d.Name)] = false
	}
	for _, signer := range mount.Signers {
		s.services[signerPath(signer.Name)] = false
	}

	for host := range s.hosts {
		for _, policy := range h.policies[host] {
			s.policies[policy] = true
		}
		for _, d := range mount.DirectoriesOfPod(host) {
			s.services[directoryPath(d.Name)] = true
			s.domains[estate.PodHostPort(d.URL)] = true
			s.policies[d.PolicyName()] = true
		}
		for _, signer := range mount.SignersOfPod(host) {
			s.services[signerPath(signer.Name)] = true
			s.domains[estate.PodHostPort(signer.URL)] = true
		}
	}
	return s
}

func directoryPath(name string) string { return "directories/" + name }

func signerPath(name string) string { return "signers/" + name }

func (s *podScope) hasPod(url string) bool { return s.hosts[estate.PodHostPort(url)] }

// hasService reports whether a directory or signer belongs to the pods. Of a deleted one, only the address is known.
func (s *podScope) hasService(path, url string) bool {
	if belongs, exists := s.services[path]; exists {
		return belongs
	}
	return s.hasPod(url) || s.domains[estate.PodHostPort(url)]
}

func (s *podScope) hasEvent(e Event) bool {
	if s == nil || e.Kind == account.AuditGap { // the lost events may have concerned any pod
		return true
	}

	switch e.EntryType {
	case "integration":
		return s.hasPod(e.ServerURL) || (e.Before != nil && s.hasPod(e.Before.ServerURL))
	case "directory":
		return s.hasService(directoryPath(e.EntryName), e.ServerURL)
	case "signer":
		return s.hasService(signerPath(e.EntryName), e.ServerURL)
	case "move":
		return s.hasPod(e.ServerURL) || s.hasPod(e.Values["server_url"])
	case "policy":
		return s.policies[e.EntryName]
	}
	return len(s.hosts) > 0 // the mount's settings apply to each of its pods
}

func (s *podScope) hasUser(u User) bool {
	switch {
	case s == nil, u.ServerURL == "": // the pod of an unreadable integration may be unknown
		return true
	case u.isDirectory():
		return s.hasService(u.Name, u.ServerURL)
	}
	return s.hasPod(u.ServerURL)
}

// pods returns the sorted hosts of the pods that an export with these rows covers. The result is never nil.
func (s *podScope) pods(users []User) []string {
	hosts := map[string]bool{}
	if s != nil {
		maps.Copy(hosts, s.hosts)
	}
	for _, u := range users {
		if !u.isDirectory() && u.ServerURL != "" {
			hosts[estate.PodHostPort(u.ServerURL)] = true
		}
	}
	return append([]string{}, slices.Sorted(maps.Keys(hosts))...)
}
