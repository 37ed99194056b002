package byhand

import (
	"context"
	"errors"
	"net/url"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// Vault has the methods of engine.Client that ChangePassword needs.
type Vault interface {
	Read(ctx context.Context, mount, path string, query url.Values, out any) error
	Write(ctx context.Context, mount, path string, fields engine.Fields, out any) (warnings []string, err error)
	Patch(ctx context.Context, mount, path string, fields engine.Fields, out any) (warnings []string, err error)
}

// The values of pause_reason with which this package pauses an integration's checks. The engine recognizes an unfinished password change by
// the word "change-password" in them.
const (
	changePauseReason = "somebody has started change-password"
	unlockPauseReason = "change-password has to wait after an unlock"
)

// The values of pause_reason that earlier versions of the agent have left in stored integrations. A pause with oldUnlockPauseReason ends
// exactly when the wait after the unlock does, without waitMargin.
const (
	oldChangePauseReason = "somebody is running change-password"
	oldUnlockPauseReason = "somebody has unlocked the user, and has to run change-password again then"
)

// waitMargin is how long checks stay paused after the end of the wait that follows an unlock. If change-password is still running, it
// extends the pause within that time. Otherwise the pause ends, and the receivers are told that the password change is unfinished.
const waitMargin = 30 * time.Second

// changePausePeriod is how long checks are paused while the person changes the password. If the person abandons the change, the checks
// resume after this period.
const changePausePeriod = time.Hour

// An integration sends the requests about one integration to Vault, and holds the status and settings that it last read.
type integration struct {
	vault       Vault
	mount, name string
	clockLead   time.Duration // how far Vault's clock is ahead of this machine's

	status      estate.Status
	settings    integrationSettings
	unlockDelay time.Duration
}

// An integrationSettings holds the settings of an integration that its status does not show.
type integrationSettings struct {
	Username    string    `json:"username"`
	ServerURL   string    `json:"server_url"`
	Policy      string    `json:"policy"`
	PausedUntil time.Time `json:"paused_until"`
	PauseReason string    `json:"pause_reason"`
}

func (i *integration) now() time.Time { return clock.Monotonic().Add(i.clockLead) }

// load reads the integration and its policy.
func (i *integration) load(ctx context.Context) error {
	if err := i.refresh(ctx); err != nil {
		return err
	}
	var policy struct {
		UnlockDelay int64 `json:"unlock_delay"`
	}
	err := i.vault.Read(ctx, i.mount, "policies/"+i.settings.Policy, nil, &policy)
	i.unlockDelay = time.Duration(policy.UnlockDelay) * time.Second
	return err
}

// refresh reads the integration's settings and status. It fails if the user is no longer the one that the person was shown.
func (i *integration) refresh(ctx context.Context) error {
	status := estate.Status{Mount: i.mount, Name: i.name}
	if err := i.vault.Read(ctx, i.mount, "status/"+i.name, nil, &status); err != nil {
		return err
	}

	var stored integrationSettings
	if err := i.vault.Read(ctx, i.mount, "integrations/"+i.name, nil, &stored); err != nil {
		return err
	}
	if i.settings.Username != "" && (stored.Username != i.settings.Username || stored.ServerURL != i.settings.ServerURL) {
		return errors.New("somebody has given the integration another user or pod meanwhile")
	}

	i.status = status
	i.settings = stored
	return nil
}

// patch changes the integration, unless its password has changed since the status was read. An interruption does not cancel the
// request, because its outcome would then be unknown.
func (i *integration) patch(ctx context.Context, fields engine.Fields) error {
	fields["cas"] = i.status.CredentialVersion
	var answer struct {
		Version int64 `json:"credential_version"`
	}
	_, err := i.vault.Patch(context.WithoutCancel(ctx), i.mount, "integrations/"+i.name, fields, &answer)
	if err == nil {
		i.status.CredentialVersion = answer.Version
	}
	return err
}

// patchKeepingDisabled is like patch, and keeps the integration disabled.
func (i *integration) patchKeepingDisabled(ctx context.Context, fields engine.Fields) error {
	fields["disabled"] = true
	return i.patch(ctx, fields)
}

// disableAndPause disables the integration. It also pauses the checks, because they would send the old password to Oracle.
func (i *integration) disableAndPause(ctx context.Context) error {
	if err := i.refresh(ctx); err != nil {
		return err
	}

	until := i.now().Add(remainingCacheTime(i.status, i.now()) + changePausePeriod)
	if err := i.patchKeepingDisabled(ctx, i.pauseFields(until, changePauseReason)); err != nil {
		return err
	}
	return i.refresh(ctx)
}

// pauseFields returns the fields that pause the checks, or none if somebody else's pause lasts longer.
func (i *integration) pauseFields(until time.Time, reason string) engine.Fields {
	if i.settings.PausedUntil.After(until) && !i.ownsPause() {
		return engine.Fields{}
	}
	return engine.Fields{"paused_until": clock.Stamp(until), "pause_reason": reason}
}

// unlockPauseFields returns the fields that pause the checks until waitMargin after end, the end of the wait after an unlock. The pause is
// needed because an engine without an identity domain does not know of the unlock, and would log in too early.
func (i *integration) unlockPauseFields(end time.Time) engine.Fields {
	return i.pauseFields(end.Add(waitMargin), unlockPauseReason)
}

// ownsPause reports whether the integration's stored pause was set by change-password. That pause may already have ended.
func (i *integration) ownsPause() bool {
	return slices.Contains([]string{changePauseReason, unlockPauseReason, oldChangePauseReason, oldUnlockPauseReason}, i.settings.PauseReason)
}

// storedUnlockWaitEnd returns when the wait after an unlock ends, according to the integration's stored pause. It returns zero if the pause
// was not set for such a wait.
func (i *integration) storedUnlockWaitEnd() time.Time {
	switch i.settings.PauseReason {
	case unlockPauseReason:
		return i.settings.PausedUntil.Add(-waitMargin)
	case oldUnlockPauseReason:
		return i.settings.PausedUntil
	}
	return time.Time{}
}

// writePassword stores a password, and reports whether it differed from the stored one. The same write renews the pause of the checks and,
// if unlockWaitEnd is in the future, records the wait after an unlock. If the wait were recorded separately, a later run could find it
// without the new password, and would verify the previous password when the wait ends.
func (i *integration) writePassword(ctx context.Context, password secret.Value, verify bool, unlockWaitEnd time.Time) (differed bool, err error) {
	if err := i.refresh(ctx); err != nil {
		return false, err
	}

	fields := i.pauseFields(i.now().Add(changePausePeriod), changePauseReason)
	if i.now().Before(unlockWaitEnd) {
		fields = i.unlockPauseFields(unlockWaitEnd)
	}
	fields["password"] = password
	fields["verify_connection"] = verify
	fields["retry_refused"] = verify

	before := i.status.CredentialVersion
	err = i.patchKeepingDisabled(ctx, fields)
	return i.status.CredentialVersion != before, err
}

// writePasswordSetTime stores when the password was set in Fusion. It sends that time in a write of its own, because only then does the
// engine accept a time before that of the previous password.
func (i *integration) writePasswordSetTime(ctx context.Context, set time.Time) error {
	return i.patch(ctx, engine.Fields{"password_set_time": clock.Stamp(set)})
}

func (i *integration) release(ctx context.Context, countReset bool) (warnings []string, err error) {
	return i.triggerOracleLogin(ctx, "reconcile", engine.Fields{"action": "release", "count_reset": countReset})
}

// triggerOracleLogin writes to path/NAME, such as check/NAME, which makes the engine log in to Oracle once with the stored password. It
// keeps the response, which shows the result, in i.status.
func (i *integration) triggerOracleLogin(ctx context.Context, path string, fields engine.Fields) (warnings []string, err error) {
	status := estate.Status{Mount: i.mount, Name: i.name}
	warnings, err = i.vault.Write(context.WithoutCancel(ctx), i.mount, path+"/"+i.name, fields, &status)
	if err == nil {
		i.status = status
	}
	return warnings, err
}

// enable enables the integration. If change-password has paused the checks, enable also removes the pause and its reason.
func (i *integration) enable(ctx context.Context) error {
	fields := engine.Fields{"disabled": false}
	if i.ownsPause() {
		fields["paused_until"] = nil
	}
	return i.patch(ctx, fields)
}
