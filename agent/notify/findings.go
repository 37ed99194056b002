package notify

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

const (
	// SourceDownAfter is how long a mount may be unreadable before that becomes an incident. A failover of Vault takes less time.
	SourceDownAfter = 5 * time.Minute

	// unconfirmedAfter is how long a password change may be unconfirmed before that becomes an incident. A slow directory takes less time.
	unconfirmedAfter = 2 * time.Minute
)

// Outages maps each unreadable mount to the time at which the agent first found it unreadable.
type Outages map[string]time.Time

// After returns the outages of the mounts that are down in snapshot. An outage that is already in o keeps its start time.
func (o Outages) After(snapshot estate.Snapshot, now time.Time) Outages {
	next := Outages{}
	for _, mount := range snapshot.Mounts {
		if mount.Up {
			continue
		}
		next[mount.Path] = now
		if since, known := o[mount.Path]; known && since.Before(now) {
			next[mount.Path] = since
		}
	}
	return next
}

// Look returns the incidents and upcoming expiries in snapshot. For an unreadable mount it uses the last known data.
func Look(snapshot estate.Snapshot, down Outages, now time.Time) Findings {
	seen := Findings{
		Covered: map[string]string{}, Unread: map[string]bool{}, Mounts: map[string]bool{}, States: map[string]string{}, Pauses: map[string]string{},
		Empty: map[string]bool{}, Verified: map[string]time.Time{},
	}
	for _, mount := range snapshot.Mounts {
		seen.Mounts[mount.Path] = true
		if mount.Revision == "" {
			seen.Unread[mount.Path] = true
		} else if len(mount.Statuses) == 0 {
			seen.Empty[mount.Path] = true
		}
		seen.addMount(mount, down, now)
		seen.addStorage(mount)
		hosts := map[string][]Incident{}
		troubled := seen.addSigners(mount, hosts, now)
		for _, status := range mount.Statuses {
			seen.addIntegration(status, hosts, troubled, now)
			seen.addRoleChange(status, now)
		}
		for _, directory := range mount.Directories {
			seen.addDirectory(directory, hosts)
		}
		for _, host := range slices.Sorted(maps.Keys(hosts)) {
			seen.addHost(mount.Path, host, hosts[host])
		}
	}
	if snapshot.Notifications != nil {
		for _, r := range snapshot.Notifications.Receivers {
			seen.addReceiver(r, now)
		}
	}
	slices.SortFunc(seen.Incidents, func(a, z Incident) int { return strings.Compare(a.Key, z.Key) })
	slices.SortFunc(seen.Expiries, func(a, z Expiring) int { return strings.Compare(a.Key, z.Key) })
	return seen
}

func (f *Findings) addMount(mount estate.Mount, down Outages, now time.Time) {
	lag := time.Duration(mount.Sweep.Lag) * time.Second
	since, known := down[mount.Path]
	if !mount.Up { // it is unknown whether the checks are still late
		f.Covered[keyOf("sweep", mount.Path)] = keyOf("source", mount.Path)
	}
	switch {
	case !mount.Up && known && now.Sub(since) >= SourceDownAfter:
		f.Incidents = append(f.Incidents, Incident{
			Key: keyOf("source", mount.Path), State: StateSourceDown, Severity: account.SeverityCritical, Mount: mount.Path,
			Title: mount.Path + ": cannot be read", Since: since,
			Text: "The agent has no current data about its integrations. " + mount.Fault,
		})
	case mount.Up && mount.Revision != "" && lag > estate.LateAfter:
		text := fmt.Sprintf("The longest overdue check or rotation has been waiting for %s.", lag)
		if mount.SweepFault != "" {
			text += " The agent cannot start a sweep: " + mount.SweepFault
		}
		f.Incidents = append(f.Incidents, Incident{
			Key: keyOf("sweep", mount.Path), State: StateSweepLate, Severity: account.SeverityWarning, Mount: mount.Path,
			Title: mount.Path + ": checks are late", Since: now.Add(-lag), Text: text,
			Action: shell.Mount(mount.Path).Write("sweep"),
		})
	}
}

// addStorage adds one incident for a mount whose results cannot be stored. The engine records no event for that, so the incident has none.
func (f *Findings) addStorage(mount estate.Mount) {
	first := slices.IndexFunc(mount.Statuses, func(s estate.Status) bool { return s.Reason == account.ReasonStorageFailing })
	if first < 0 {
		return
	}
	status := mount.Statuses[first]
	incident := Incident{
		Key: keyOf("storage", mount.Path), State: string(status.State), Reason: string(status.Reason), Severity: status.Severity,
		Mount: mount.Path, Title: mount.Path + ": results cannot be stored", Text: status.Message, Action: status.Action,
	}
	if status.Since != nil {
		incident.Since = *status.Since
	}
	f.Incidents = append(f.Incidents, incident)
}

func (f *Findings) addIntegration(status estate.Status, hosts map[string][]Incident, signers map[string]bool, now time.Time) {
	key := keyOf("integration", status.Mount, status.Name)
	f.States[key] = string(status.State)
	f.noteVerified(key, status.Since, status.LastCheck)
	if status.State == account.StatePaused {
		f.Pauses[key] = status.Message
	}
	critical := f.addExpiry(key, status, now)
	if status.Severity == account.SeverityOK {
		return
	}
	if status.Reason == account.ReasonExpiring && !status.Critical() && status.Expiry != nil && !now.Before(*status.Expiry) {
		f.Covered[key] = key // the status is outdated, so the last reminder stays open until the next one is read
		return
	}
	if status.Reason == account.ReasonExpiring && (critical || status.RotatesInTime(now)) {
		return // a critical reminder takes the warning's place, or nobody needs to act
	}
	if status.Reason == account.ReasonStorageFailing {
		f.Covered[key] = keyOf("storage", status.Mount)
		return
	}
	if status.Reason == account.ReasonUnconfirmed && status.Severity != account.SeverityCritical &&
		status.Since != nil && now.Sub(*status.Since) < unconfirmedAfter {
		f.Covered[key] = key // an earlier incident of this integration stays open
		return
	}
	if signer := status.FaultySigner(); signers[signer] { // reported once for the signer, not for each of its integrations
		if status.State != account.StateOK && status.State != account.StateExpiring { // the integration's real state is unknown
			f.Covered[key] = keyOf("signer", status.Mount, signer)
		}
		return
	}
	if status.Reason == account.ReasonNeverChecked && !status.Critical() && status.Held && status.HeldUntil == nil {
		status.Severity = account.SeverityWarning // no check verifies this password before a person acts
	}
	incident := Incident{
		Key: key, Event: strconv.FormatInt(status.Seq, 10), State: string(status.State), Reason: string(status.Reason),
		Severity: status.Severity, Title: titleOf(status.Name, problemName(string(status.State), string(status.Reason))),
		Text: status.Message, Action: status.Action, PasswordEnded: status.PasswordEnded(now),
		ExpiryMisleads: status.ExpiryMisleads(now) || status.OutlivesMaxAge() && status.Reason != account.ReasonPastMaxAge,
		Mount:          status.Mount, Name: status.Name, URL: status.ServerURL, About: aboutOf(status), Expiry: status.Expiry, Groupable: true,
	}
	if status.Since != nil {
		incident.Since = *status.Since
	}
	if status.State == account.StateUnreachable {
		host := hostOf(status.ServerURL)
		hosts[host] = append(hosts[host], incident)
		return
	}
	f.Incidents = append(f.Incidents, incident)
}

// noteVerified records the latest of the times that are not nil.
func (f *Findings) noteVerified(key string, times ...*time.Time) {
	for _, at := range times {
		if at != nil && at.After(f.Verified[key]) {
			f.Verified[key] = *at
		}
	}
}

// addDirectory adds an incident if the directory has a problem. If the directory is unreachable, the incident goes into hosts instead, to
// be merged with the other incidents of the same host.
func (f *Findings) addDirectory(directory estate.Directory, hosts map[string][]Incident) {
	name := "directories/" + directory.Name
	key := keyOf("directory", directory.Mount, directory.Name)
	f.States[key] = string(directory.State)
	if directory.State == account.DirectoryOK {
		f.noteVerified(key, directory.LastSuccess)
	}
	if !estate.Trouble(directory.Severity()) {
		return
	}
	standing := directory.Standing()
	incident := Incident{
		Key: key, State: string(standing), Severity: directory.Severity(), Title: titleOf(name, string(standing)),
		Mount: directory.Mount, Name: name, URL: directory.URL,
	}
	incident.Text, incident.Action = directory.Advice()
	if directory.HeldSince != nil {
		incident.Since = *directory.HeldSince
	}
	if standing == account.DirectoryUnreachable {
		host := hostOf(directory.URL)
		hosts[host] = append(hosts[host], incident)
		return
	}
	f.Incidents = append(f.Incidents, incident)
}

// addHost adds one incident for all unreachable integrations, directories and signers on a host.
func (f *Findings) addHost(mount, host string, troubled []Incident) {
	first := troubled[0]
	group := Incident{
		Key: keyOf("host", mount, host), State: string(account.StateUnreachable), Reason: first.Reason, Severity: first.Severity,
		Title: first.Title, Text: first.Text, Since: first.Since, Mount: mount, URL: first.URL,
	}
	for _, member := range troubled {
		group.Members = append(group.Members, memberOf(member))
		f.Covered[member.Key] = group.Key
		if member.Reason != group.Reason {
			group.Reason = ""
		}
		if estate.CompareSeverities(member.Severity, group.Severity) > 0 {
			group.Severity = member.Severity
		}
		if group.Since.IsZero() || !member.Since.IsZero() && member.Since.Before(group.Since) {
			group.Since = member.Since
		}
	}
	group.About, group.Action = sharedAbout(group.Members), sharedAction(group.Members)
	if n := len(troubled); n > 1 {
		group.Title = fmt.Sprintf("%s: %d unreachable", host, n)
	}
	f.Incidents = append(f.Incidents, group)
}

func memberOf(i Incident) Member {
	return Member{Key: i.Key, Member: receiver.Member{Name: i.Name, State: i.State, Reason: i.Reason, Action: i.Action, About: i.About}}
}

func aboutOf(status estate.Status) receiver.About {
	return receiver.About{Username: status.Username, Owner: status.Owner, Description: status.Description}
}

// sharedAbout returns the About of a group. Owner is set if all members have the same owner, the others only for a single member.
func sharedAbout(members []Member) receiver.About {
	switch {
	case len(members) == 1:
		return members[0].About
	case len(members) == 0, slices.ContainsFunc(members, func(m Member) bool { return m.Owner != members[0].Owner }):
		return receiver.About{}
	}
	return receiver.About{Owner: members[0].Owner}
}

// sharedAction returns the command that all members of a group have in common, or "" if they differ.
func sharedAction(members []Member) string {
	if len(members) == 0 || slices.ContainsFunc(members, func(m Member) bool { return m.Action != members[0].Action }) {
		return ""
	}
	return members[0].Action
}

// problemName returns a problem's name for message titles. That is normally the state. Where the state would mislead, the name comes
// from the reason.
func problemName(state, reason string) string {
	switch {
	case reason == string(account.ReasonDisabled):
		return "disabled in Vault"
	case state == string(account.StateOK) && reason != "",
		reason == string(account.ReasonPastMaxAge), reason == string(account.ReasonStorageFailing):
		return withSpaces(reason)
	}
	return withSpaces(state)
}

// keyOf builds an incident key. Keys are unique because names contain no slashes.
func keyOf(kind, mount string, name ...string) string {
	return strings.Join(append([]string{kind, mount}, name...), "/")
}

func titleOf(name, state string) string { return name + ": " + strings.ReplaceAll(state, "_", " ") }

// hostOf returns the host and port of a URL, or the whole string if it has no host.
func hostOf(address string) string {
	parsed, err := url.Parse(address)
	if err != nil {
		return address
	}
	return strings.ToLower(cmp.Or(parsed.Host, address))
}
