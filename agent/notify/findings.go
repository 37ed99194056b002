package notify

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// SourceDownAfter is how long a mount may be unreadable before that becomes an incident. A failover of Vault takes less time.
const SourceDownAfter = 5 * time.Minute

// MountDownTimes maps each unreadable mount to the time at which the agent first found it unreadable.
type MountDownTimes map[string]time.Time

// After returns the down times of the mounts that are down in snapshot. A mount that is already in d keeps its time.
func (d MountDownTimes) After(snapshot estate.Snapshot, now time.Time) MountDownTimes {
	next := MountDownTimes{}
	for _, mount := range snapshot.Mounts {
		if mount.Up {
			continue
		}
		next[mount.Path] = now
		if since, known := d[mount.Path]; known && since.Before(now) {
			next[mount.Path] = since
		}
	}

	return next
}

// FindingsOf returns the incidents and upcoming expiries in snapshot. For an unreadable mount it uses the last known data.
func FindingsOf(snapshot estate.Snapshot, down MountDownTimes, now time.Time) Findings {
	f := Findings{
		IncidentKeysToKeepOpen: map[string]bool{},
		NeverReadMounts:        map[string]bool{},
		ConfiguredMounts:       map[string]bool{},
		EmptyMounts:            map[string]bool{},
		VerifiedAt:             map[string]time.Time{},
		StatesByKey:            map[string]string{},
		PauseMessages:          map[string]string{},
		PasswordDatesByKey:     map[string]PasswordDates{},
		HasNoPasswordByKey:     map[string]bool{},
		WatchedUserKeys:        map[string]bool{},
		NamespaceByMount:       map[string]string{},
		PasswordEndDateByMount: map[string]time.Time{},
		snapshot:               snapshot,
	}

	for _, mount := range snapshot.Mounts {
		f.addMount(mount, down, now)
	}
	if snapshot.Notifications != nil {
		for _, r := range snapshot.Notifications.Receivers {
			f.addReceiver(r, now)
		}
	}

	slices.SortFunc(f.Incidents, byKey)
	slices.SortFunc(f.Expiries, func(a, z ExpiringPassword) int { return strings.Compare(a.Key, z.Key) })
	f.possiblePodFaultIncidents = filter(f.Incidents, (*Incident).canShareCause)
	return f
}

// failingByHost collects the incidents of a mount that may belong to an outage, by host.
type failingByHost map[string][]Incident

func (h failingByHost) add(i Incident) {
	host := estate.PodHostPort(i.ServerURL)
	h[host] = append(h[host], i)
}

// incidentSuppressors holds what the whole mount shows about the problems of its integrations.
type incidentSuppressors struct {
	failingSigners    map[string]bool // the signers in trouble
	briefModuleErrors map[string]bool // the integrations whose problem is a module's error that may be transient
}

// addMount adds the problems of a mount and of all its entries.
func (f *Findings) addMount(mount estate.Mount, down MountDownTimes, now time.Time) {
	f.ConfiguredMounts[mount.Path] = true
	f.NamespaceByMount[mount.Path] = mount.Namespace
	if mount.Revision == "" {
		f.NeverReadMounts[mount.Path] = true
	} else if len(mount.Statuses) == 0 {
		f.EmptyMounts[mount.Path] = true
	}

	if mount.Up {
		f.addLateSweep(mount, now)
	} else {
		f.addUnreadableMount(mount, down, now)
	}
	f.addStorageFailure(mount)
	f.addDeadline(mount, now)
	f.addUnknownExpiries(mount)

	// The order matters. A failing signer is reported in place of its integrations, and an unreachable directory waits for the checks of
	// the integrations on its host.
	failing := failingByHost{}
	faults := incidentSuppressors{failingSigners: f.addSigners(mount, failing, now), briefModuleErrors: mount.TransientModuleFaultsByName(now)}
	for _, status := range mount.Statuses {
		f.addIntegration(status, failing, faults, now)
		f.addRoleChange(status, now)
	}
	for _, directory := range mount.Directories {
		f.addDirectory(directory, failing, now)
	}

	for _, host := range sortedKeys(failing) {
		f.addFailingHost(mount.Path, host, failing[host])
	}
}

// addUnreadableMount adds an incident for a mount that is down, once it has been so for SourceDownAfter.
func (f *Findings) addUnreadableMount(mount estate.Mount, down MountDownTimes, now time.Time) {
	f.IncidentKeysToKeepOpen[keyOf("sweep", mount.Path)] = true // it is unknown whether the checks are still late

	since, known := down[mount.Path]
	if !known || now.Sub(since) < SourceDownAfter {
		return
	}

	f.Incidents = append(f.Incidents, Incident{
		Key:      keyOf("source", mount.Path),
		State:    StateSourceDown,
		Severity: account.SeverityCritical,
		Mount:    mount.Path,
		Title:    f.mountTitle(mount.Path, "cannot be read"),
		Since:    since,
		Text: "Applications may get no credentials, and a lock would go unnoticed, because the agent cannot read the mount. " +
			mount.ReadFault,
	})
}

// addLateSweep adds an incident if a check or rotation of the mount is overdue.
func (f *Findings) addLateSweep(mount estate.Mount, now time.Time) {
	lag := time.Duration(mount.Sweep.LagSeconds) * time.Second
	if mount.Revision == "" || lag <= account.OverdueDelay {
		return
	}

	text := fmt.Sprintf("Problems with logins may go unnoticed, because a check or rotation has been waiting for %s.", lag)
	if mount.SweepStartFault != "" {
		text += " The agent cannot start a sweep: " + mount.SweepStartFault
	}

	f.Incidents = append(f.Incidents, Incident{
		Key:           keyOf("sweep", mount.Path),
		State:         StateSweepLate,
		Severity:      account.SeverityWarning,
		Mount:         mount.Path,
		Title:         f.mountTitle(mount.Path, "checks are late"),
		Since:         now.Add(-lag),
		Text:          text,
		RepairCommand: shell.Mount(mount.Path).Write("sweep"),
	})
}

// addStorageFailure adds one incident for a mount whose results cannot be stored. The engine records no event for that, so the incident has
// no LastEventSeq.
func (f *Findings) addStorageFailure(mount estate.Mount) {
	first := slices.IndexFunc(mount.Statuses, func(s estate.Status) bool { return s.Reason == account.ReasonStorageFailing })
	if first < 0 {
		return
	}

	status := mount.Statuses[first]
	incident := Incident{
		Key:           keyOf("storage", mount.Path),
		State:         string(status.State),
		Reason:        string(status.Reason),
		Severity:      status.Severity,
		Mount:         mount.Path,
		Title:         f.mountTitle(mount.Path, "results cannot be stored"),
		Text:          status.Message,
		RepairCommand: status.RepairCommand,
	}
	if status.StateSince != nil {
		incident.Since = *status.StateSince
	}

	f.Incidents = append(f.Incidents, incident)
}

// addFailingHost records the integrations, directories and signers that fail on one host. It marks the unreachable ones as inconclusive, so that
// their earlier incidents stay open.
func (f *Findings) addFailingHost(mount, name string, failing []Incident) {
	for _, i := range failing {
		if i.State == string(account.StateUnreachable) {
			f.IncidentKeysToKeepOpen[i.Key] = true
		}
	}

	causes := estate.GroupByCause(symptomsOf(filter(failing, (*Incident).canShareCause)))
	f.FailingHosts = append(f.FailingHosts, FailingHost{Mount: mount, Name: name, Failing: failing, causes: causes})
}

// noteVerified records the latest of the times that are not nil.
func (f *Findings) noteVerified(key string, times ...*time.Time) {
	for _, at := range times {
		if at != nil && at.After(f.VerifiedAt[key]) {
			f.VerifiedAt[key] = *at
		}
	}
}
