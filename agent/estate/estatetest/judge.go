// Package estatetest completes the hand-written directories and signers of tests with the engine's own rules.
package estatetest

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// Judged returns the mount with the reason and the severity that the engine would give each directory and signer that has no reason yet.
func Judged(m estate.Mount, now time.Time) estate.Mount {
	m.Directories = slices.Clone(m.Directories)
	for i := range m.Directories {
		d := &m.Directories[i]
		d.Reason = cmp.Or(d.Reason, directoryOf(*d).Reason(d.State, now))
		d.Severity = cmp.Or(d.Severity, d.Reason.Severity())
		d.Raw = withVerdict(d.Raw, string(d.Reason), d.Severity)
	}

	m.Signers = slices.Clone(m.Signers)
	for i := range m.Signers {
		s := &m.Signers[i]
		s.Reason = cmp.Or(s.Reason, signerOf(*s).Reason(now))
		s.Severity = cmp.Or(s.Severity, signerOf(*s).Severity(slices.Values(verdictsWithSigner(m, s.Name)), now))
		s.Raw = withVerdict(s.Raw, string(s.Reason), s.Severity)
	}
	return m
}

// JudgedSnapshot applies Judged to each mount.
func JudgedSnapshot(s estate.Snapshot, now time.Time) estate.Snapshot {
	s.Mounts = slices.Clone(s.Mounts)
	for i, m := range s.Mounts {
		s.Mounts[i] = Judged(m, now)
	}
	return s
}

// DirectoryOfEachReason returns a directory named d for each reason, with the state and the severity that the engine shows beside it.
func DirectoryOfEachReason() (all []estate.Directory) {
	states := map[account.DirectoryReason]account.DirectoryState{
		account.DirectoryReasonUnresolved:   account.DirectoryHeld,
		account.DirectoryReasonHeld:         account.DirectoryHeld,
		account.DirectoryReasonRejected:     account.DirectoryRejected,
		account.DirectoryReasonForbidden:    account.DirectoryForbidden,
		account.DirectoryReasonUnreachable:  account.DirectoryUnreachable,
		account.DirectoryReasonNeverChecked: account.DirectoryUnchecked,
	}
	for _, reason := range account.DirectoryReasons() {
		all = append(all, estate.Directory{Name: "d", State: cmp.Or(states[reason], account.DirectoryOK), Reason: reason, Severity: reason.Severity()})
	}
	return all
}

// directoryOf returns the engine's view of a directory with the default policy.
func directoryOf(d estate.Directory) account.Directory {
	failure, _ := estate.ParseRotationError(d.RotationError)
	directory := account.Directory{Phase: d.RotationPhase, RotationError: failure}
	if d.Expiry != nil {
		directory.PasswordExpiry = account.ExpiryTimes{Expiry: *d.Expiry, WarnFrom: d.Expiry.Add(-account.DefaultPolicy().ExpiryWarning)}.
			WithRotationAt(*cmp.Or(d.NextRotation, &time.Time{}), failure != account.NoFailure)
	}
	return directory
}

// signerOf returns the engine's view of a signer. A signer without a certificate gets one that does not expire.
func signerOf(s estate.Signer) account.Signer {
	return account.Signer{
		Disabled:    s.Disabled,
		Health:      account.SignerHealth{State: s.State},
		RenewBefore: time.Duration(s.RenewBefore) * time.Second,
		Keys:        []account.SigningKey{{Phase: account.KeyCurrent, NotAfter: *cmp.Or(s.CertificateExpiry(), &time.Time{})}},
	}
}

func verdictsWithSigner(m estate.Mount, signer string) (verdicts []account.Verdict) {
	for _, s := range m.Statuses {
		if s.SignerName() == signer {
			verdicts = append(verdicts, account.Verdict{Reason: s.Reason, Severity: s.Severity})
		}
	}
	return verdicts
}

// withVerdict returns raw with the fields reason and severity. It returns raw unchanged if that is no JSON object.
func withVerdict(raw json.RawMessage, reason string, severity account.Severity) json.RawMessage {
	var fields map[string]any
	if json.Unmarshal(raw, &fields) != nil {
		return raw
	}

	maps.Copy(fields, map[string]any{"reason": reason, "severity": severity})
	encoded, _ := json.Marshal(fields) // the fields were just decoded
	return encoded
}
