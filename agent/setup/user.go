package setup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/byhand"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/importer"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// askUser completes and checks the answers that identify the Oracle user.
func (r *run) askUser(ctx context.Context) (err error) {
	r.Pod, err = r.ask(ctx, "--pod", r.Pod, "Pod, such as abcd.fa.us2.oraclecloud.com:", func(text string) (string, error) {
		address, _ := oracle.CutPodPath(text)
		return oracle.ParseServerURL(address)
	})
	if err != nil {
		return err
	}

	r.User, err = r.ask(ctx, "--user", r.User, "Oracle user:", func(text string) (string, error) {
		if text == "" {
			return "", errors.New("must be the user's name in Fusion")
		}
		return importer.ParseUsername(text)
	})
	if err != nil {
		return err
	}

	if _, err := oracle.ParseModules(r.Modules); err != nil && len(r.Modules) > 0 {
		return fmt.Errorf("--modules: %w", err)
	}
	if r.CACertFile == "" {
		return nil
	}

	if r.caCert, err = readFile("--ca-cert", r.CACertFile); err != nil {
		return err
	}
	if read, all := oracle.CountCACert(r.caCert); read == 0 || read < all {
		return errors.New("--ca-cert must name a file of valid PEM certificates, which begin with -----BEGIN CERTIFICATE-----")
	}
	return nil
}

// chooseName returns the name for a new integration: the given one, or one after the pod and the user. That has the pod's whole address
// if its first label does not tell it from another pod.
func chooseName(given, user, pod string, statuses []estate.Status) (string, error) {
	names := []string{given}
	if given == "" {
		label, _, _ := strings.Cut(hostOf(pod), ".")
		names = []string{importer.Slug(label + "-" + user), importer.Slug(oracle.Host(pod) + "-" + user)}
	}

	for _, name := range names {
		if !engine.ValidName(name) {
			return "", errors.New(`--name must consist of letters, digits, "_", "-" and "."`)
		}
		if !slices.ContainsFunc(statuses, func(s estate.Status) bool { return strings.EqualFold(s.Name, name) }) {
			return name, nil
		}
	}
	return "", fmt.Errorf("the integration %s exists, and has another user or pod: choose another name with --name", names[0])
}

// askPassword asks for the password of a new user, and for its date.
func (r *run) askPassword(ctx context.Context) (err error) {
	if r.stored {
		return nil
	}

	if r.Person != nil && r.PasswordFile == "" && r.newPod && !oracle.HostAllowed([]string{oracle.DefaultHostPattern}, r.Pod) {
		r.Person.Say("The password will be sent to " + hostOf(r.Pod) + ", which is not below oraclecloud.com. If that is not your pod, press Ctrl-C.")
	}
	if r.password, err = r.askSecret(ctx, "--password-file", r.PasswordFile, "Password of "+r.User+":"); err != nil {
		return err
	}
	r.PasswordSetTime, err = r.ask(ctx, "--password-set-time", r.PasswordSetTime, "Day on which it was set (YYYY-MM-DD, or Enter if unknown):", parseSetTime)
	return err
}

// parseSetTime returns the value for password_set_time, or "" if the day is unknown.
func parseSetTime(text string) (string, error) {
	if text == "" || strings.EqualFold(text, "unknown") {
		return "", nil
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
	if stored {
		r.sayf("%s is already stored as %s, and was not changed or tried, state %s", r.User, status.Name, status.State)
		if status.Severity != account.SeverityOK {
			r.notef("%s For the next step, run `%s`.", status.Message, estate.AgentCommandLine("status", r.Mount, status.Name))
		}
		return nil
	}

	name, err := chooseName(r.Name, r.User, r.Pod, statuses)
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

// writeIntegration creates the integration as an import does. With cas=0 and auto_rotate=false, the engine replaces no integration, tries
// no password that Oracle has rejected, and does not rotate a password of which the applications still have their own copy.
func (r *run) writeIntegration(ctx context.Context, name string) (err error) {
	fields := engine.Fields{
		"cas":               0,
		"auto_rotate":       false,
		"retry_refused":     r.RetryRefused,
		"server_url":        r.Pod,
		"username":          r.User,
		"password":          r.password,
		"password_set_time": r.PasswordSetTime,
		"ca_cert":           r.caCert,
	}
	if len(r.Modules) > 0 {
		fields["modules"] = r.Modules
	}

	var written struct {
		State  account.State
		Expiry *time.Time `json:"password_expiry_time"`
	}
	if r.notes, err = r.Engine.Write(ctx, r.Mount, "integrations/"+name, fields, &written); err != nil {
		advised := errors.New(inFlags.Replace(err.Error()))
		if r.newPod {
			return errors.Join(advised, r.doubtPod(ctx, engine.FaultOf(err).Code))
		}
		return advised
	}

	r.sayf("%s works, stored as %s", r.User, name)
	if written.State != account.StateOK {
		r.sayf("state %s", written.State)
		r.notef("For the cause, run `%s`.", estate.AgentCommandLine("status", r.Mount, name))
	}
	switch {
	case written.Expiry != nil && r.PasswordSetTime == "":
		r.sayf("expires %s or earlier", written.Expiry.UTC().Format(time.DateOnly))
	case written.Expiry != nil:
		r.sayf("expires %s", written.Expiry.UTC().Format(time.DateOnly))
	}
	return nil
}

// inFlags makes the engine's advice for a write fit this command.
var inFlags = strings.NewReplacer(
	" "+usererror.SkipLoginHint, "",
	"add ca_cert=@FILE", "add --ca-cert FILE",
	"server_url=", "server_url=", // in a command to copy
	"server_url", "--pod",
	"repeat the write with verify_connection", "store it with vault write and verify_connection",
	"store it with verify_connection", "store it with vault write and verify_connection",
	"as in modules=", "as in --modules ",
	"send modules=GL probes=", "store it with vault write and modules=GL probes=",
	"retry_refused=true (for the agent's import, add --retry-refused)", "--retry-refused",
)
