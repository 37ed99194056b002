package byhand

import (
	"context"
	"errors"
	"net/url"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// Vault has the methods of engine.Engine that a change needs.
type Vault interface {
	Read(ctx context.Context, mount, path string, query url.Values, out any) error
	Write(ctx context.Context, mount, path string, fields engine.Fields, out any) (warnings []string, err error)
	Patch(ctx context.Context, mount, path string, fields engine.Fields, out any) (warnings []string, err error)
}

// The reasons of the pauses that a change sets. A later run recognizes them. While one names the command, the status does not offer
// colleagues to enable the integration.
const (
	pauseForChange = "somebody is running change-password"
	pauseForUnlock = "somebody has unlocked the user, and has to run change-password again then"
)

// changeTime is how long checks are paused for the person's steps. They resume by themselves if the change is abandoned.
const changeTime = time.Hour

// An integration sends the requests of a change, and holds what Vault last said.
type integration struct {
	vault       Vault
	mount, name string
	clockLead   time.Duration // how far Vault's clock is ahead of this machine's

	status      estate.Status
	entry       entry
	unlockDelay time.Duration
	unlocked    time.Time // when the person reported an unlock in this run, or zero
}

// An entry holds the settings of an integration that its status does not show.
type entry struct {
	Username    string    `json:"username"`
	ServerURL   string    `json:"server_url"`
	Policy      string    `json:"policy"`
	PausedUntil time.Time `json:"paused_until"`
	PauseReason string    `json:"pause_reason"`
}

func (i *integration) now() time.Time { return time.Now().Add(i.clockLead) }

// load reads the integration and its policy.
func (i *integration) load(ctx context.Context) error {
	if err := i.refresh(ctx); err != nil {
		return err
	}
	var policy struct {
		UnlockDelay int64 `json:"unlock_delay"`
	}
	err := i.vault.Read(ctx, i.mount, "policies/"+i.entry.Policy, nil, &policy)
	i.unlockDelay = time.Duration(policy.UnlockDelay) * time.Second
	return err
}

// refresh reads the integration's settings and status. It fails if the user is no longer the one that the person was shown.
func (i *integration) refresh(ctx context.Context) error {
	status := estate.Status{Mount: i.mount, Name: i.name}
	if err := i.vault.Read(ctx, i.mount, "status/"+i.name, nil, &status); err != nil {
		return err
	}
	var stored entry
	if err := i.vault.Read(ctx, i.mount, "integrations/"+i.name, nil, &stored); err != nil {
		return err
	}
	if i.entry.Username != "" && (stored.Username != i.entry.Username || stored.ServerURL != i.entry.ServerURL) {
		return errors.New("somebody has given the integration another user or pod meanwhile")
	}
	i.status = status
	i.entry = stored
	return nil
}

// patch changes the integration, unless its password has changed since the status was read. An interruption does not cancel the
// request, because its outcome would then be unknown.
func (i *integration) patch(ctx context.Context, fields engine.Fields) error {
	fields["cas"] = i.status.Version
	var answer struct {
		Version int64 `json:"credential_version"`
	}
	_, err := i.vault.Patch(context.WithoutCancel(ctx), i.mount, "integrations/"+i.name, fields, &answer)
	if err == nil {
		i.status.Version = answer.Version
	}
	return err
}

// disable disables the integration, and pauses its checks, which would send the old password.
func (i *integration) disable(ctx context.Context) error {
	if err := i.refresh(ctx); err != nil {
		return err
	}
	fields := engine.Fields{}
	if i.unlockEnds().IsZero() {
		fields = i.pause(cachedFor(i.status, i.now())+changeTime, pauseForChange)
	}
	fields["disabled"] = true
	if err := i.patch(ctx, fields); err != nil {
		return err
	}
	return i.refresh(ctx)
}

// pauseAfterUnlock pauses the checks for unlock_delay. Without an identity domain, the engine does not know of the unlock.
func (i *integration) pauseAfterUnlock(ctx context.Context) error {
	if err := i.refresh(ctx); err != nil {
		return err
	}
	i.unlocked = i.now()
	fields := i.pause(i.unlockDelay, pauseForUnlock)
	fields["disabled"] = true
	return i.patch(ctx, fields)
}

// pause returns the fields that pause the checks, or none while somebody else's pause lasts.
func (i *integration) pause(length time.Duration, reason string) engine.Fields {
	if i.now().Before(i.entry.PausedUntil) && !i.ownsPause() {
		return engine.Fields{}
	}
	return engine.Fields{"paused_until": clock.Stamp(i.now().Add(length)), "pause_reason": reason}
}

func (i *integration) ownsPause() bool {
	return i.entry.PauseReason == pauseForChange || i.entry.PauseReason == pauseForUnlock
}

// unlockEnds returns until when Oracle may refuse logins after an unlock that a person has reported, or zero if that time is over.
func (i *integration) unlockEnds() time.Time {
	end := i.unlocked.Add(i.unlockDelay)
	if i.entry.PauseReason == pauseForUnlock {
		end = i.entry.PausedUntil
	}
	if !i.now().Before(end) {
		return time.Time{}
	}
	return end
}

// writePassword stores a password while the integration stays disabled, and reports whether it differed from the stored one.
func (i *integration) writePassword(ctx context.Context, password secret.Value, verify bool) (differed bool, err error) {
	if err := i.refresh(ctx); err != nil {
		return false, err
	}
	before := i.status.Version
	err = i.patch(ctx, engine.Fields{"password": password, "verify_connection": verify, "retry_refused": verify, "disabled": true})
	return i.status.Version != before, err
}

func (i *integration) writeDate(ctx context.Context, set time.Time) error {
	return i.patch(ctx, engine.Fields{"password_set_time": clock.Stamp(set)})
}

func (i *integration) release(ctx context.Context, countReset bool) (warnings []string, err error) {
	return i.logIn(ctx, "reconcile", engine.Fields{"action": "release", "count_reset": countReset})
}

// logIn writes to a path that logs in once with the stored password. The status then shows the result.
func (i *integration) logIn(ctx context.Context, path string, fields engine.Fields) (warnings []string, err error) {
	status := estate.Status{Mount: i.mount, Name: i.name}
	warnings, err = i.vault.Write(context.WithoutCancel(ctx), i.mount, path+"/"+i.name, fields, &status)
	if err == nil {
		i.status = status
	}
	return warnings, err
}

// enable enables the integration, and ends the pause that a change has set.
func (i *integration) enable(ctx context.Context) error {
	fields := engine.Fields{"disabled": false}
	if i.ownsPause() {
		fields["paused_until"] = nil
	}
	return i.patch(ctx, fields)
}
