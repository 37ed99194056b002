package setup

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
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

// askPodAndUser completes and checks the answers that identify the pod and the Oracle user.
func (r *run) askPodAndUser(ctx context.Context) (err error) {
	if err := r.askPod(ctx); err != nil {
		return err
	}
	if r.storesUser() {
		if err := r.askUser(ctx); err != nil {
			return err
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

// askPod completes and checks the pod's address. A run that only connects a domain takes the mount's pod, if there is only one.
func (r *run) askPod(ctx context.Context) (err error) {
	if r.Pod == "" && !r.storesUser() {
		if err := r.checkNothingDenied(); err != nil {
			return err
		}
		if pods := podsOf(r.mount()); len(pods) == 1 {
			r.Pod = pods[0]
		}
	}

	if r.Pod, err = r.ask(ctx, "--pod", r.Pod, "Pod, such as abcd.fa.us2.oraclecloud.com:", parsePod); err != nil {
		return err
	}
	if r.Pod == r.Domain {
		return errors.New("--domain is the pod's address: give the URL of its identity domain, such as https://idcs-0123.identity.oraclecloud.com")
	}
	return nil
}

// podsOf returns the addresses of the pods whose users the mount has.
func podsOf(mount estate.Mount) (pods []string) {
	for _, s := range mount.Statuses {
		if !slices.Contains(pods, s.ServerURL) {
			pods = append(pods, s.ServerURL)
		}
	}
	return pods
}

// askUser completes and checks the user's name and modules.
func (r *run) askUser(ctx context.Context) (err error) {
	r.User, err = r.ask(ctx, "--user", r.User, "Oracle user:", func(text string) (string, error) {
		if text == "" || utf8.RuneCountInString(text) > account.MaxUsernameLength {
			return "", fmt.Errorf("must be the user's name in Fusion, with at most %d characters", account.MaxUsernameLength)
		}
		return importer.ParseUsername(text)
	})
	if err != nil {
		return err
	}

	switch {
	case len(r.Modules) > 0:
		if r.modules, err = oracle.ParseModules(r.Modules); err != nil {
			return fmt.Errorf("--modules: %w", err)
		}
	case !r.WatchOnly:
		r.modules = []oracle.Module{oracle.GeneralLedger}
	}
	return nil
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
		return fmt.Errorf("--ca-cert must have at most %d KiB: give only the private CA, because the engine already trusts the system's bundle",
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
	if r.stored || r.WatchOnly || !r.storesUser() {
		return nil
	}

	if r.Person != nil && r.PasswordFile == "" && r.isNewForeignHost(r.Pod) {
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
	status, stored := importer.ByAccount(r.mount().Statuses)[account.IDOf(r.User, r.Pod)]
	r.stored = stored
	twin, err := r.findInOtherMounts(ctx)
	switch {
	case err != nil:
		return err
	case stored:
		r.keepUser(status, twin)
		return nil
	case twin != nil:
		return fmt.Errorf("%s is already stored as %s, and %s: keep using that integration, or choose another Oracle user for this mount",
			r.User, pathOf(*twin), harmOfTwoMounts(r.WatchOnly || twin.Watched()))
	}

	name, err := chooseName(r.Name, r.Pod, r.modules, r.mount().Statuses)
	if err != nil {
		return err
	}
	r.may(ctx, r.Vault, r.Mount+"/integrations/"+name, "create")
	directory, err := r.chooseDirectory(name)
	if err != nil {
		return err
	}

	switch {
	case r.rehearsal && r.WatchOnly:
		r.sayf("would look %s up in the directory %s, and watch it as %s", r.User, directory, name)
	case r.rehearsal:
		r.sayf("would verify the login of %s, and store it as %s", r.User, withDirectory(name, directory))
	case r.WatchOnly:
		return r.writeWatchedUser(ctx, name, directory)
	default:
		return r.writeLogin(ctx, name, directory)
	}
	return nil
}

// withDirectory returns the name of an integration, followed by its directory if it has one.
func withDirectory(name, directory string) string {
	if directory == "" {
		return name
	}
	return name + " with the directory " + directory
}

// harmOfTwoMounts says why a user belongs into one mount. Set watched if one of the two sends no login.
func harmOfTwoMounts(watched bool) string {
	if watched {
		return "two mounts would report each problem twice"
	}
	return "two mounts could lock the account, because they do not count each other's failed logins"
}

// keepUser describes a user that is stored already, and records why the run must fail if the user is not in order. The twin is the user's
// integration in another mount, or nil.
func (r *run) keepUser(status estate.Status, twin *estate.Status) {
	switch {
	case status.Watched():
		r.keepWatchedUser(status)
	case r.WatchOnly:
		r.sayf("%s is already stored as %s, and keeps its login despite --watch-only, state %s", r.User, status.Name, status.State)
	default:
		r.sayf("%s is already stored as %s, and its login was not changed or tried, state %s", r.User, status.Name, status.State)
	}
	r.noteProblem(status)

	isStandby := status.Standby != nil && account.IDOf(status.Standby.Username, r.Pod) == account.IDOf(r.User, r.Pod)
	switch {
	case status.CannotLogIn() && !status.Watched(), isStandby && status.Standby.CannotLogIn():
		r.unmet = errors.Join(r.unmet, fmt.Errorf("%s is stored but cannot log in, and setup never changes a stored password: for the fix, run `%s`",
			status.Name, estate.AgentCommandLine("status", r.Mount, status.Name)))
	case twin != nil:
		r.unmet = errors.Join(r.unmet, fmt.Errorf("%s is also stored as %s, and %s. First move all applications to one integration whose login "+
			"works, and then delete the other, with force=true if the engine has generated its password",
			r.User, pathOf(*twin), harmOfTwoMounts(status.Watched() || twin.Watched())))
	}
}

// noteProblem adds the engine's message about an integration that needs attention.
func (r *run) noteProblem(status estate.Status) {
	if !status.OK() {
		r.notef("%s For the next step, run `%s`.", status.Message, estate.AgentCommandLine("status", r.Mount, status.Name))
	}
}

// writeLogin creates the integration of a user with a password.
func (r *run) writeLogin(ctx context.Context, name, directory string) error {
	fields := engine.Fields{"password": r.password}
	if r.PasswordSetTime != unknownDay {
		fields["password_set_time"] = r.PasswordSetTime
	}

	if err := r.createIntegration(ctx, name, directory, fields); err != nil {
		if r.isNewHost(r.Pod) {
			return errors.Join(err, r.doubtPod(ctx, engine.FaultOf(err).Code))
		}
		return err
	}

	r.sayf("%s works, stored as %s", r.User, withDirectory(name, directory))
	if directory != "" && r.Domain == "" { // the person has not asked for this directory
		r.notef("If the directory has the right to set passwords, rotate, replace and recover can use it for this user. setup has started no rotation.")
	}
	return r.describeNewUser(ctx, name)
}

// createIntegration writes the fields as an import does. With cas=0 and auto_rotate=false, the engine replaces no integration, tries
// no password that Oracle has rejected, and does not rotate a password of which the applications still have their own copy.
func (r *run) createIntegration(ctx context.Context, name, directory string, fields engine.Fields) error {
	maps.Copy(fields, engine.Fields{
		"cas":           0,
		"auto_rotate":   false,
		"retry_refused": r.RetryRefused,
		"server_url":    r.Pod,
		"username":      r.User,
		"ca_cert":       r.caCert,
	})
	if directory != "" {
		fields["directory"] = directory
	}
	if len(r.Modules) > 0 {
		fields["modules"] = r.Modules
	}

	warnings, err := r.Engine.Write(ctx, r.Mount, "integrations/"+name, fields, nil)
	if err == nil {
		r.stored = true
		r.addNotes(warnings)
		return nil
	}

	r.notes = nil // they assume that the user is stored
	if engine.IsKind(err, engine.Refused) {
		err = fmt.Errorf("%w\n%s", err, userFlags)
		if r.listsNewUser {
			err = errors.Join(err, r.withdrawUser(ctx))
		}
	}
	return err
}

// describeNewUser adds the state and the expiry of the integration that the run has stored. It reads the mount, because the response to a
// write has neither the cause of a problem, nor whether a directory has supplied the password's date.
func (r *run) describeNewUser(ctx context.Context, name string) error {
	if err := r.readMount(ctx); err != nil {
		return err
	}
	at := slices.IndexFunc(r.mount().Statuses, func(s estate.Status) bool { return s.Name == name })
	if at < 0 {
		return fmt.Errorf("this node of Vault does not show the integration %s yet", name)
	}

	status := r.mounted.Statuses[at]
	if !status.Watched() && slices.Equal(status.SelectedModules, []string{oracle.NoModules}) {
		r.sayf("no module is checked")
	}
	if status.State != account.StateOK {
		r.sayf("state %s", status.State)
		r.noteProblem(status)
	}
	switch {
	case status.Expiry != nil && status.ExpiryUnknown:
		r.sayf("expires %s or earlier", status.Expiry.UTC().Format(time.DateOnly))
	case status.Expiry != nil:
		r.sayf("expires %s", status.Expiry.UTC().Format(time.DateOnly))
	}
	return nil
}

// userFlags follows the engine's refusal of a user, which names the fields of a write.
const userFlags = "in setup, server_url is --pod, ca_cert is --ca-cert, modules is --modules, and retry_refused is --retry-refused. Other fields " +
	"need vault write"
