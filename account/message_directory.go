package account

import (
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// RightsAdvice returns the repair for a directory that Oracle denies its requests.
func RightsAdvice(kind oracle.DirectoryKind) string {
	if kind == oracle.FusionDirectory {
		return "grant a role with the privilege Use REST Service - Identity Integration (ASE_REST_SERVICE_ACCESS_IDENTITY_INTEGRATION_PRIV); " +
			"if the user has it, let Vault's outgoing address pass location-based access and any firewall"
	}
	return "grant the client the app role User Administrator, without which it gets no scope, and allow its application the grant Client credentials"
}

// target returns the directory's own user or client.
func (d Directory) target() target {
	entry := "directories/" + d.Name
	t := target{mount: d.Mount, entry: entry, reconcilePath: entry + "/reconcile", secretField: "password"}
	if d.Kind == oracle.IdentityDomain {
		t.secretField = "client_secret"
	}
	return t
}

// diagnoseDirectory returns the diagnosis for a directory in the given state.
func diagnoseDirectory(d Directory, h Health, state DirectoryState, hold lockout.Hold, now time.Time) diagnosis {
	detail := ""
	if h.Detail != "" && h.LoginRevision == d.LoginRevision { // an older detail is about other settings
		detail = " (" + h.Detail + ")"
	}

	switch state {
	case DirectoryOK:
		if d.Password.warns(now) {
			return directoryExpiring(d.Mount, d.Name, d.Password.Expiry, now)
		}
		return because("The directory works.")
	case DirectoryUnchecked:
		cause := "The directory has not been queried yet."
		if h.State == DirectoryUnchecked {
			cause = "The directory responds again after a fault, but has not been queried since."
		}
		return because(cause).do("The next check of an integration with this directory does it.", action{})
	case DirectoryHeld, DirectoryRejected:
		if d.Rotating {
			return directoryRotating(d)
		}
		return directoryRefused(d, h, hold, detail, now)
	case DirectoryForbidden:
		return because(fmt.Sprintf("%s is not allowed to look users up or set their passwords%s.", d.User, detail)).
			do(sentence(RightsAdvice(d.Kind)), action{})
	case DirectoryUnreachable: // see below
	}

	if h.Firewall {
		return because("A firewall blocks the directory"+detail+".").do(sentence(firewallAdvice), action{})
	}
	return because("The directory did not respond"+detail+".").
		do(fmt.Sprintf("Check whether %s is in maintenance, and then url, ca_cert and the network.", oracle.Host(d.URL)), action{})
}

// directoryEffect returns the sentence with which the message of a directory begins, or "" if the directory has no problem.
func directoryEffect(state DirectoryState) string {
	if state == DirectoryOK || state == DirectoryUnchecked {
		return ""
	}
	return "Applications do not notice, but their passwords cannot be rotated."
}

// DirectoryExpiryAdvice returns the advice for the own password of the named directory. The agent gives it before the status does.
func DirectoryExpiryAdvice(mount shell.Mount, name string, expiry, now time.Time) Advice {
	return directoryExpiring(mount, name, expiry, now).withRole(mount).advice()
}

// directoryExpiring returns the diagnosis for a directory whose own password expires soon, or is past its date.
func directoryExpiring(mount shell.Mount, name string, expiry, now time.Time) diagnosis {
	verb := "expires"
	if !now.Before(expiry) {
		verb = "expired"
	}
	return because(fmt.Sprintf("Rotations need the own password of the directory %s, which by its age %s on %s.", name, verb, clock.Stamp(expiry))).
		affecting("Applications are not affected yet.").
		do("Rotate it, or give the directory a policy that rotates it.", run(mount.Write("directories/"+name+"/rotate")))
}

// directoryRotating returns the diagnosis for a directory whose own password is being rotated.
func directoryRotating(d Directory) diagnosis {
	open := because(fmt.Sprintf("A rotation of the password of %s is not finished (rotation_phase %s), so the engine does not use this directory.",
		d.User, d.Phase))
	if d.Phase == PhaseUnresolved {
		return d.target().resolved(open, true)
	}
	return open.do("The engine finishes it by itself, or at once after a release.", d.target().release())
}

// directoryRefused returns the diagnosis for a directory whose own logins failed.
func directoryRefused(d Directory, h Health, hold lockout.Hold, detail string, now time.Time) diagnosis {
	consequence := ""
	switch {
	case hold.Held && hold.Until.IsZero():
		consequence = ", so the engine does not log in again by itself"
	case hold.Held:
		consequence = ", so the engine does not log in again before " + clock.Stamp(hold.Until)
	}

	release := d.target().release()
	another := orRun("To store another one", d.target().storeFile())
	if h.StateOf(d) != DirectoryRejected {
		return because(fmt.Sprintf("Logins of %s failed or got no response%s.", d.User, consequence)).
			do("If the stored secret is right, release the hold.", release).
			note(another)
	}

	// An outage of the pod rejects a fusion directory too, so nobody is asked for its password before a second login has failed.
	rejected := because(fmt.Sprintf("Oracle rejected the login of %s%s%s.", d.User, detail, consequence))
	step := "Store the right secret."
	switch {
	case d.Kind != oracle.FusionDirectory, reached(d.Password.Expiry, now), d.PasswordsMayHaveEnded:
	case hold.Refused <= 1:
		return rejected.do("Unless somebody has changed that password, release the hold.", release).note(another)
	default:
		step = "If the whole pod was failing, release the hold when it works. Otherwise, store the right secret."
	}
	return rejected.do(step, d.target().store()).note(orRun("If the stored one is right", release))
}

// orDirectoryRemoved returns diagnosed with the repair for a pod without password logins, if the directory's
// own logins may fail for that reason.
func orDirectoryRemoved(diagnosed diagnosis, d Directory, state DirectoryState) diagnosis {
	loginsFail := (state == DirectoryHeld || state == DirectoryRejected) && !d.Rotating
	if loginsFail && d.Kind == oracle.FusionDirectory && d.PasswordsMayHaveEnded {
		diagnosed.ifEnded = "If Oracle has ended password logins, remove this directory from its integrations, and delete it."
		return diagnosed.note("A directory of the type identity_domain needs no password.")
	}
	return diagnosed
}

// directoryInARow returns diagnosed with the repair for a directory whose last lockout.MaxInARow logins have failed.
func directoryInARow(diagnosed diagnosis, d Directory, h Health) diagnosis {
	release := d.target().releaseFromZero()
	passwordMayBeWrong := d.Kind == oracle.FusionDirectory && h.StateOf(d) == DirectoryRejected && !d.Rotating
	if !passwordMayBeWrong {
		return diagnosed.do(inARowStep, release)
	}

	return diagnosed.do(sentence(resetCount+", then enter that password"), d.target().adopt(countReset)).
		note(orRun("If the stored password is right after all", release))
}
