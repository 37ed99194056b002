package setup

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/byhand"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/importer"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// askUser completes and checks the answers that identify the Oracle user.
func (r *run) askUser(ctx context.Context) (err error) {
	r.Pod, err = r.ask(ctx, "--pod", r.Pod, "Pod, such as abcd.fa.us2.oraclecloud.com:", parsePod)
	if err != nil {
		return err
	}

	r.User, err = r.ask(ctx, "--user", r.User, "Oracle user:", func(text string) (string, error) {
		if text == "" || utf8.RuneCountInString(text) > account.MaxUsernameLength {
			return "", fmt.Errorf("must be the user's name in Fusion, with at most %d characters", account.MaxUsernameLength)
		}
		return importer.ParseUsername(text)
	})
	if err != nil {
		return err
	}

	r.modules = []oracle.Module{oracle.GeneralLedger}
	if len(r.Modules) > 0 {
		if r.modules, err = oracle.ParseModules(r.Modules); err != nil {
			return fmt.Errorf("--modules: %w", err)
		}
	}
	if r.CACertFile == "" {
		return nil
	}

	if r.caCert, err = readFile("--ca-cert", r.CACertFile); err != nil {
		return err
	}
	return checkCACert(r.caCert)
}

// parsePod returns a pod's base URL, given its host or the URL of one of its pages or services.
func parsePod(text string) (string, error) {
	if err := oracle.CheckNotSignIn(text); err != nil {
		return "", err
	}
	address, _ := oracle.CutPodPath(text)
	return oracle.ParseServerURL(address)
}

// checkCACert refuses the certificates that the engine would refuse, or trust only in part.
func checkCACert(text string) error {
	if len(strings.TrimSpace(text)) > oracle.MaxCACert {
		return fmt.Errorf("--ca-cert must have at most %d KiB: give only the pod's CA, because the engine already trusts the system's bundle",
			oracle.MaxCACert>>10)
	}
	if read, all := oracle.CountCACert(text); read == 0 || read < all {
		return errors.New("--ca-cert must name a file of valid PEM certificates, which begin with -----BEGIN CERTIFICATE-----")
	}
	if _, err := oracle.ParseCACert(text); err != nil {
		return fmt.Errorf("--ca-cert: %w", err)
	}
	return nil
}

// askPassword asks for the password of a new user, and for its date.
func (r *run) askPassword(ctx context.Context) (err error) {
	if r.stored {
		return nil
	}

	if r.Person != nil && r.PasswordFile == "" && r.newPod && !oracle.HostAllowed([]string{oracle.DefaultHostPattern}, r.Pod) {
		r.Person.Say("The password will be sent to " + hostOf(r.Pod) + ", which is not below oraclecloud.com. If that is not your pod, press Ctrl-C.")
	}
	if r.password, err = r.askSecret(ctx, "--password-file", r.PasswordFile, "Password of "+r.User+":", input.MaxSecret); err != nil {
		return err
	}
	r.PasswordSetTime, err = r.ask(ctx, "--password-set-time", r.PasswordSetTime, "Day on which it was set (YYYY-MM-DD, or Enter if unknown):", parseSetTime)
	return err
}

// unknownDay is the answer of somebody who does not know when the password was set.
const unknownDay = "unknown"

// parseSetTime returns the value for password_set_time, or unknownDay. It is idempotent.
func parseSetTime(text string) (string, error) {
	if text == "" || strings.EqualFold(text, unknownDay) {
		return unknownDay, nil
	}

	set, ok := byhand.ParseDate(text, clock.Now())
	if !ok {
		return "", errors.New("must be a past day in the form YYYY-MM-DD, today or unknown")
	}
	return set.Format(time.RFC3339), nil
}

// storeUser stores the user, unless an integration has it.
func (r *run) storeUser(ctx context.Context) error {
	var statuses []estate.Status
	if r.mounted != nil {
		statuses = r.mounted.Statuses
	}

	status, stored := importer.ByAccount(statuses)[account.IDOf(r.User, r.Pod)]
	r.stored = stored
	twin, err := r.findInOtherMounts(ctx)
	switch {
	case err != nil:
		return err
	case stored:
		r.keepUser(status, twin)
		return nil
	case twin != nil:
		return fmt.Errorf("%s is already stored as %s, and two mounts could lock the account, because they do not count each other's failed logins: "+
			"keep using that integration, or choose another Oracle user for this mount", r.User, pathOf(*twin))
	}

	name, err := chooseName(r.Name, r.Pod, r.modules, statuses)
	if err != nil {
		return err
	}

	if r.rehearsal {
		r.may(ctx, r.Vault, r.Mount+"/integrations/"+name, "create")
		r.sayf("would verify the login of %s, and store it as %s", r.User, name)
		return nil
	}
	return r.writeIntegration(ctx, name)
}

// keepUser describes a user that is stored already, and records why the run must fail if the user is not in order. The twin is the user's
// integration in another mount, or nil.
func (r *run) keepUser(status estate.Status, twin *estate.Status) {
	r.sayf("%s is already stored as %s, and was not changed or tried, state %s", r.User, status.Name, status.State)
	show := estate.AgentCommandLine("status", r.Mount, status.Name)
	if status.Severity != account.SeverityOK {
		r.notef("%s For the next step, run `%s`.", status.Message, show)
	}

	isStandby := status.Standby != nil && account.IDOf(status.Standby.Username, r.Pod) == account.IDOf(r.User, r.Pod)
	switch {
	case status.CannotLogIn(), isStandby && status.Standby.CannotLogIn():
		r.unmet = fmt.Errorf("%s is stored but cannot log in, and setup never changes a stored password: for the repair, run `%s`", status.Name, show)
	case twin != nil:
		r.unmet = fmt.Errorf("%s is also stored as %s, and two mounts could lock the account, because they do not count each other's failed logins: "+
			"first move all applications to one integration whose login works, and then delete the other, "+
			"with force=true if the engine has generated its password", r.User, pathOf(*twin))
	}
}

// writeIntegration creates the integration as an import does. With cas=0 and auto_rotate=false, the engine replaces no integration, tries
// no password that Oracle has rejected, and does not rotate a password of which the applications still have their own copy.
func (r *run) writeIntegration(ctx context.Context, name string) (err error) {
	fields := engine.Fields{
		"cas":           0,
		"auto_rotate":   false,
		"retry_refused": r.RetryRefused,
		"server_url":    r.Pod,
		"username":      r.User,
		"password":      r.password,
		"ca_cert":       r.caCert,
	}
	if r.PasswordSetTime != unknownDay {
		fields["password_set_time"] = r.PasswordSetTime
	}
	if len(r.Modules) > 0 {
		fields["modules"] = r.Modules
	}

	var written struct {
		State  account.State
		Expiry *time.Time `json:"password_expiry_time"`
	}
	if r.notes, err = r.Engine.Write(ctx, r.Mount, "integrations/"+name, fields, &written); err != nil {
		fault := engine.FaultOf(err)
		if fault.Kind == engine.Refused {
			err = fmt.Errorf("%w\n%s", err, userFlags)
		}
		if r.newPod {
			return errors.Join(err, r.doubtPod(ctx, fault.Code))
		}
		return err
	}

	r.stored = true
	r.sayf("%s works, stored as %s", r.User, name)
	if written.State != account.StateOK {
		r.sayf("state %s", written.State)
		r.notef("For the cause, run `%s`.", estate.AgentCommandLine("status", r.Mount, name))
	}
	switch {
	case written.Expiry != nil && r.PasswordSetTime == unknownDay:
		r.sayf("expires %s or earlier", written.Expiry.UTC().Format(time.DateOnly))
	case written.Expiry != nil:
		r.sayf("expires %s", written.Expiry.UTC().Format(time.DateOnly))
	}
	return nil
}

// userFlags follows the engine's refusal of a user, which names the fields of a write.
const userFlags = "in setup, server_url is --pod, ca_cert is --ca-cert, modules is --modules, and retry_refused is --retry-refused; " +
	"other fields need vault write"
