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
		Covered:    map[string]string{},
		Unread:     map[string]bool{},
		Mounts:     map[string]bool{},
		States:     map[string]string{},
		Pauses:     map[string]string{},
		Empty:      map[string]bool{},
		Verified:   map[string]time.Time{},
		Passwords:  map[string]Password{},
		Namespaces: map[string]string{},
		Explained:  map[string]bool{},
	}

	for _, mount := range snapshot.Mounts {
		seen.Mounts[mount.Path] = true
		seen.Namespaces[mount.Path] = mount.Namespace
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
			seen.addIntegration(mount, status, hosts, troubled, now)
			seen.addRoleChange(status, now)
		}

		for _, directory := range mount.Directories {
			seen.addDirectory(directory, hosts, now)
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

	slices.SortFunc(seen.Incidents, byKey)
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
			Key:      keyOf("source", mount.Path),
			State:    StateSourceDown,
			Severity: account.SeverityCritical,
			Mount:    mount.Path,
			Title:    mount.Path + ": cannot be read",
			Since:    since,
			Text:     "Applications may get no credentials, and a lock would go unnoticed, because the agent cannot read the mount. " + mount.Fault,
		})
	case mount.Up && mount.Revision != "" && lag > estate.LateAfter:
		text := fmt.Sprintf("A problem of applications may go unnoticed, because a check or rotation has been waiting for %s.", lag)
		if mount.SweepFault != "" {
			text += " The agent cannot start a sweep: " + mount.SweepFault
		}

		f.Incidents = append(f.Incidents, Incident{
			Key:      keyOf("sweep", mount.Path),
			State:    StateSweepLate,
			Severity: account.SeverityWarning,
			Mount:    mount.Path,
			Title:    mount.Path + ": checks are late",
			Since:    now.Add(-lag),
			Text:     text,
			Action:   shell.Mount(mount.Path).Write("sweep"),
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
		Key:      keyOf("storage", mount.Path),
		State:    string(status.State),
		Reason:   string(status.Reason),
		Severity: status.Severity,
		Mount:    mount.Path,
		Title:    mount.Path + ": results cannot be stored",
		Text:     status.Message,
		Action:   status.Action,
	}
	if status.Since != nil {
		incident.Since = *status.Since
	}

	f.Incidents = append(f.Incidents, incident)
}

func (f *Findings) addIntegration(mount estate.Mount, status estate.Status, hosts map[string][]Incident, signers map[string]bool, now time.Time) {
	key := keyOf("integration", status.Mount, status.Name)
	f.States[key] = string(status.State)
	f.noteVerified(key, status.Since, status.LastCheck)
	if status.State == account.StatePaused {
		f.Pauses[key] = status.Message
	}

	host := hostOf(status.ServerURL)
	if suspected(status, now) {
		hosts[host] = append(hosts[host], suspicionOf(key, status, now))
	}

	critical := f.addExpiry(key, status, now)
	if status.Severity == account.SeverityOK {
		return
	}
	if cover := coverOf(key, status, now); cover != "" {
		f.Covered[key] = cover
		return
	}
	if status.Reason == account.ReasonExpiring && (critical || status.RotatesInTime(now)) {
		return // a critical reminder takes the warning's place, or nobody needs to act
	}
	if mount.ExpiringDirectory(status) != "" {
		f.Explained[key] = true // the directory has the reminders
		return
	}
	if signer := status.FaultySigner(); signers[signer] { // reported once for the signer, not for each of its integrations
		if status.State != account.StateOK && status.State != account.StateExpiring { // the integration's real state is unknown
			f.Covered[key] = keyOf("signer", status.Mount, signer)
		}
		return
	}

	incident := incidentOf(key, status, now)
	if status.State == account.StateUnreachable {
		hosts[host] = append(hosts[host], incident)
		return
	}
	f.Incidents = append(f.Incidents, incident)
}

// coverOf returns the value of Findings.Covered for a status that is no incident yet, and no evidence that an earlier one is over.
// Otherwise it returns "".
func coverOf(key string, status estate.Status, now time.Time) string {
	within := func(wait time.Duration) bool { return status.Since != nil && now.Sub(*status.Since) < wait }
	pastExpiry := status.Expiry != nil && !now.Before(*status.Expiry)

	switch {
	case status.Reason == account.ReasonStorageFailing:
		return keyOf("storage", status.Mount)
	case status.Reason == account.ReasonExpiring && !status.Critical() && pastExpiry: // the status is outdated
		return key
	case status.Reason == account.ReasonUnconfirmed && !status.Critical() && within(unconfirmedAfter):
		return key
	case status.InPlannedChange(now) && within(estate.PlannedFor):
		return key
	}
	return ""
}

// incidentOf returns the incident for the problem that a status shows.
func incidentOf(key string, status estate.Status, now time.Time) Incident {
	incident := Incident{
		Key:            key,
		Event:          strconv.FormatInt(status.Seq, 10),
		State:          string(status.State),
		Reason:         string(status.Reason),
		Severity:       status.Severity,
		Title:          titleOf(status.Name, problemName(string(status.State), string(status.Reason))),
		Text:           status.Message,
		Action:         status.Action,
		Mount:          status.Mount,
		Name:           status.Name,
		URL:            status.ServerURL,
		About:          aboutOf(status),
		Expiry:         status.Expiry,
		Groupable:      true,
		ExpiryMisleads: status.ExpiryMisleads(now) || (status.OutlivesMaxAge() && status.Reason != account.ReasonPastMaxAge),
		PasswordEnded:  status.PasswordEnded(now),
		Planned:        status.InPlannedChange(now),
	}
	if status.Since != nil {
		incident.Since = *status.Since
	}
	if status.Reason == account.ReasonNeverChecked && !status.Critical() && status.Held && status.HeldUntil == nil {
		incident.Severity = account.SeverityWarning // no check verifies this password before a person acts
	}

	return incident
}

// suspected reports whether the last check of an integration has failed, and further checks will show whether it is unreachable.
func suspected(status estate.Status, now time.Time) bool {
	checked := status.State.LoginWorks() || status.State == account.StateUnchecked
	return status.Failures > 0 && checked && !status.HeldAt(now) && !status.PausedAt(now)
}

// suspicionOf returns a suspected integration as a member of its Host. It has the lowest severity, and begins with its last check.
func suspicionOf(key string, status estate.Status, now time.Time) Incident {
	incident := incidentOf(key, status, now)
	incident.Suspected = true
	incident.Severity = account.SeverityOK
	incident.Since = *cmp.Or(status.LastCheck, &now)
	return incident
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
func (f *Findings) addDirectory(directory estate.Directory, hosts map[string][]Incident, now time.Time) {
	name := "directories/" + directory.Name
	key := keyOf("directory", directory.Mount, directory.Name)
	f.States[key] = string(directory.State)
	if directory.State == account.DirectoryOK {
		f.noteVerified(key, directory.LastSuccess)
	}

	f.addDirectoryExpiry(key, name, directory, now)
	if !estate.Trouble(directory.Severity()) {
		return
	}

	// An expiry has its reminders. Once it has passed, the last one stays open until a lookup shows whether Oracle enforces it.
	standing := directory.Standing()
	if standing == estate.DirectoryExpiring && (directory.LastSuccess == nil || directory.LastSuccess.Before(*directory.Expiry)) {
		if !now.Before(*directory.Expiry) {
			f.Covered[key] = key
		}
		return
	}

	incident := Incident{
		Key:      key,
		State:    string(standing),
		Severity: directory.Severity(),
		Title:    titleOf(name, string(standing)),
		Mount:    directory.Mount,
		Name:     name,
		URL:      directory.URL,
	}
	incident.Text, incident.Action = directory.Advice()
	if directory.HeldSince != nil {
		incident.Since = *directory.HeldSince
	}
	if standing != account.DirectoryUnreachable {
		f.Incidents = append(f.Incidents, incident)
		return
	}

	// A directory is unreachable after one lookup. While the checks of its pod fail too, they decide whether the pod has an outage.
	host := hostOf(directory.URL)
	incident.Suspected = slices.ContainsFunc(hosts[host], func(i Incident) bool { return i.Suspected })
	hosts[host] = append(hosts[host], incident)
}

// addHost adds what fails on a host. An earlier incident of an unreachable subject stays open.
func (f *Findings) addHost(mount, name string, failing []Incident) {
	for _, i := range failing {
		if i.State == string(account.StateUnreachable) {
			f.Covered[i.Key] = keyOf("host", mount, name)
		}
	}
	f.Hosts = append(f.Hosts, Host{Mount: mount, Name: name, Failing: failing})
}

func memberOf(i Incident) Member {
	return Member{
		Key: i.Key,
		Member: receiver.Member{
			Name:   i.Name,
			State:  i.State,
			Reason: i.Reason,
			Action: i.Action,
			About:  i.About,
		},
	}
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
