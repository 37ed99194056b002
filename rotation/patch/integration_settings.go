package patch

import (
	"cmp"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// Bounds and defaults of an integration's settings.
const (
	defaultModule  = oracle.GeneralLedger
	defaultRetries = 3
	maxRetries     = 10
	maxPauseReason = 200
	maxOwner       = 200
	maxDescription = 1000
)

// SelfManagedWarning describes the risk of self_managed, which an operator must accept by sending accept_broad_privilege.
const SelfManagedWarning = "self_managed: the privilege with which this user sets its own password (Use REST Service - Identity Integration) " +
	"lets everybody who reads creds reset any Fusion user. A directory with its own user avoids this"

// Probes changes which REST resource a check reads for each module.
type Probes struct {
	Replace  bool                     // remove all stored probes first
	ByModule map[string]Field[string] // by a module's code or full name; null removes the module's probe
}

func (d *integrationDraft) applyEndpoint() error {
	e, warnings, err := d.patch.Endpoint.applyToPod(d.Entry.Endpoint(), "the pod's address")
	if err != nil {
		return err
	}

	d.Entry.ServerURL = e.URL
	d.Entry.CACert = e.CACert
	d.Entry.Timeout = e.Timeout
	d.warn(warnings...)
	return nil
}

// applySettings applies directory, signer, policy, disabled, auto_rotate and retry_attempts.
func (d *integrationDraft) applySettings() error {
	p := d.patch
	e := &d.Entry
	p.Directory.Apply(&e.Directory, "")
	p.Signer.Apply(&e.Signer, "")
	p.Disabled.Apply(&e.Disabled, false)
	if p.AutoRotate.Sent {
		e.NoAutoRotate = p.AutoRotate == Set(false)
	}

	p.Policy.Apply(&e.Policy, "")
	e.Policy = cmp.Or(e.Policy, store.DefaultPolicyName)

	p.RetryAttempts.Apply(&e.MaxRequestRetries, defaultRetries)
	if e.MaxRequestRetries < 0 || e.MaxRequestRetries > maxRetries {
		return usererror.BadRequest("retry_attempts must be from 0 to %d", maxRetries)
	}
	return nil
}

// applyDescriptiveFields applies the fields of free text.
func (d *integrationDraft) applyDescriptiveFields() error {
	return cmp.Or(
		applyOneLineText("owner", d.patch.Owner, &d.Entry.Owner, maxOwner),
		applyOneLineText("description", d.patch.Description, &d.Entry.Description, maxDescription),
	)
}

// applyOneLineText applies a field of free text. Line breaks, as in a spreadsheet's cell, become spaces.
func applyOneLineText(name string, f Field[string], target *string, limit int) error {
	f.Apply(target, "")
	*target = strings.Join(strings.Fields(*target), " ")
	if !input.IsLine(*target, limit) {
		return usererror.BadRequest("%s must have at most %d characters, and no control characters", name, limit)
	}
	return nil
}

func (d *integrationDraft) applyModules() error {
	if !d.patch.Modules.Sent {
		return nil
	}

	var names []string
	d.patch.Modules.Apply(&names, []string{string(defaultModule)})

	// A semicolon separates modules as a comma does.
	names = strings.FieldsFunc(strings.Join(names, ";"), func(r rune) bool { return r == ';' })
	modules, err := oracle.ParseModules(names)
	if err != nil {
		return usererror.BadRequest("modules: %v", err)
	}

	d.Entry.Modules = modules
	return nil
}

func (d *integrationDraft) applyProbes() error {
	probes, err := d.patch.Probes.parse()
	if err != nil {
		return err
	}

	if d.patch.Probes.Replace {
		d.Entry.Probes = nil
	}
	for module, probe := range probes {
		switch {
		case probe == "":
			delete(d.Entry.Probes, string(module))
		case d.Entry.Probes == nil:
			d.Entry.Probes = map[string]string{string(module): probe}
		default:
			d.Entry.Probes[string(module)] = probe
		}
	}
	return nil
}

// parse returns the probe of each module that p names. An empty probe removes the stored one.
func (p Probes) parse() (map[oracle.Module]string, error) {
	probes := map[oracle.Module]string{}
	for name, f := range p.ByModule {
		module, err := oracle.ParseModule(name)
		if err != nil {
			return nil, usererror.BadRequest("probes needs a module before each path, as in probes='GL=latest/ledgersLOV?limit=1': %v", err)
		}

		probe := ""
		if f.HasValue() {
			if probe, err = oracle.ParseProbe(f.Value); err != nil {
				return nil, usererror.BadRequest("probes: %v", err)
			}
		}

		// A module has two names, its code and its full name.
		if other, twice := probes[module]; twice && other != probe {
			return nil, usererror.BadRequest("probes names %s twice: send one probe for each module", module)
		}
		probes[module] = probe
	}
	return probes, nil
}

// applyPause applies paused_until and pause_reason. Clearing either one ends the pause. Enabling the integration also ends a pause that the
// agent's change-password command has set.
func (d *integrationDraft) applyPause() error {
	until := d.patch.PausedUntil
	reason := d.patch.PauseReason
	e := &d.Entry

	// A write that disables the integration must not also clear an expired pause. Validation is skipped only if disabling is the write's
	// only change; see store.OnlyDisables.
	if d.patch.Disabled.HasValue() && !until.Sent && !reason.Sent {
		if !e.Disabled && account.IsChangePause(e.PauseReason) {
			// Enabling clears the pause of change-password, whose reason would otherwise mark the password change as unfinished.
			d.endPause()
		}
		return nil
	}

	// A paused_until in the past, sent without a reason, ends a running pause. In any other case, the operator meant to begin a pause, and
	// is warned that none begins.
	passed := !until.Value.IsZero() && !until.Value.After(d.now)
	endsPause := reason.Value == "" && e.PausedUntil.After(d.now)
	if passed && !endsPause {
		d.warn("nothing is paused, because paused_until has passed. Its value is " + clock.Stamp(until.Value) + ", and a date alone means 00:00 " +
			"UTC. Send the time at which the pause ends")
	}

	until.Apply(&e.PausedUntil, time.Time{})
	reason.Apply(&e.PauseReason, "")
	paused := e.PausedUntil.After(d.now)
	switch {
	case !paused && !until.Sent && reason.Value != "":
		return usererror.BadRequest("pause_reason needs paused_until: send both")
	case !paused, !until.Sent && isCleared(reason):
		d.endPause()
		return nil
	}

	e.PauseReason = strings.TrimSpace(e.PauseReason)
	if e.PauseReason == "" || !input.IsLine(e.PauseReason, maxPauseReason) {
		return usererror.BadRequest("a pause needs pause_reason: one line of at most %d characters that explains it", maxPauseReason)
	}
	return nil
}

func (d *integrationDraft) endPause() {
	d.Entry.PausedUntil = time.Time{}
	d.Entry.PauseReason = ""
}

// applySelfManaged applies self_managed, which lets the user set its own password without a directory.
func (d *integrationDraft) applySelfManaged() error {
	d.patch.SelfManaged.Apply(&d.Entry.SelfManaged, false)
	switch {
	case !d.Entry.SelfManaged:
		return nil
	case d.Entry.Directory != "":
		return usererror.BadRequest("self_managed and directory exclude each other: either the user sets its own password, or a directory does")
	case d.old.SelfManaged: // an earlier write has sent accept_broad_privilege
		return nil
	case !d.patch.AcceptBroadPrivilege:
		return usererror.BadRequest("self_managed needs accept_broad_privilege=true, because the privilege that it requires lets everybody who " +
			"reads creds reset any Fusion user. Use a directory if you can")
	}

	d.warn(SelfManagedWarning)
	return nil
}
