// Package setup leads from a Vault login to a watched password: it mounts the engine, connects the pod's identity domain, stores one
// user, and prepares the agent.
//
// It keeps no record of its own. Each step looks at what exists, and adds only what is missing, so a run that was interrupted anywhere
// can be repeated. The steps run twice: first as a rehearsal, which finds obstacles before anything has changed, and then for real. The
// configuration file comes last, because it is never overwritten, and so must not hold an answer that does not work.
package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/agent/byhand"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/output"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// Options holds what a run needs besides the answers.
type Options struct {
	Mount       string
	MountAdvice string // what config.Config.MountAdvice returns
	ConfigFile  string // the agent's configuration; empty for a name after the mount
	PluginFile  string
	DryRun      bool

	// Vault and Engine have the login of the person who runs the command.
	Vault       *api.Client
	Engine      *engine.Client
	Pacer       *vaultauth.Pacer // makes the requests of Vault wait for a quota; Engine has its own
	VaultCAFile string           // the CA by which Vault is trusted, or empty
	Getenv      func(string) string

	// TryAgent logs in to Vault as the agent, and asks each of the mounts what the daemon asks.
	TryAgent func(ctx context.Context, login config.Vault, mounts ...string) error
	// SendTestMail sends the test message.
	SendTestMail func(context.Context, config.Receiver) error

	Person  byhand.Person // nil if nobody can be asked
	Out     io.Writer
	Width   int      // of Out, or 0 if lines are not wrapped
	Program string   // how the person starts the agent
	Flags   []string // the given flags that no other field holds, quoted for a shell
	Version string   // the agent's
}

// A run holds what one run has been told and has found.
type run struct {
	Options
	Answers

	password     secret.Value
	modules      []oracle.Module
	caCert       string
	clientSecret secret.Value
	smtpPassword secret.Value

	kept    *config.Config // the configuration that exists, or nil
	mounted *estate.Mount  // nil while the engine is not mounted
	stored  bool           // an integration has the user
	unmet   error          // why a stored user is not in order; it fails the run after the last step

	preparesAgent bool     // the run takes the steps for the agent
	hostsBefore   []string // allowed_hosts before the run
	newHosts      []string // the hosts that the run adds to it, and that nothing else is known to use

	// The next fields are set only with --domain.
	directory        estate.Directory // as it is after its step
	createsDirectory bool
	listsNewUser     bool // the run adds its user to allowed_usernames

	announced estate.Location // what the person was last told that the questions are about

	rehearsal      bool
	denied         []string // the capabilities that the person's token lacks
	clauses, notes []string // of the running step
}

// Run checks what it can, asks for the missing answers, and then carries out the steps.
func Run(ctx context.Context, options Options, answers Answers) error {
	r := &run{Options: options, Answers: answers, rehearsal: true}
	r.ConfigFile = cmp.Or(r.ConfigFile, r.defaultConfigFile())

	var plan strings.Builder
	switch err := r.prepare(ctx, &plan); {
	case engine.IsKind(err, engine.TooOld): // every command says that in one sentence
		return fmt.Errorf("nothing was changed: %w", err)
	case err != nil:
		return errors.Join(fmt.Errorf("nothing was changed: %w", explain(ctx, err)), r.howToContinue())
	}
	if r.DryRun {
		fmt.Fprintln(r.Out, plan.String()+"Nothing was changed, and neither Oracle nor the mail server was asked.")
		return r.unmet
	}

	r.rehearsal, r.unmet = false, nil
	if err := r.takeSteps(ctx, r.Out); err != nil {
		return errors.Join(explain(ctx, err), errors.New("what the lines above show is kept"), r.howToContinue())
	}

	r.sayWhatIsNext()
	return r.unmet
}

// sayWhatIsNext writes the last lines of a run that has taken every step.
func (r *run) sayWhatIsNext() {
	if !r.storesUser() && len(podsOf(r.mount())) == 0 {
		fmt.Fprintf(r.Out, "To watch users without their passwords, list their names in a file, and run: %s\n", r.importCommand())
	}
	if !r.preparesAgent {
		if r.kept == nil {
			fmt.Fprintf(r.Out, "No agent was prepared. If none watches %s yet, run setup again with --smtp, --from and --to.\n", r.Mount)
		}
		return
	}

	if folder, err := filepath.Abs(filepath.Dir(r.Program)); err == nil && filepath.Base(r.Program) != r.Program {
		fmt.Fprintf(r.Out, "The commands in emails need the agent on your PATH: export PATH=%s:\"$PATH\"\n", shell.Quote(folder))
	}

	// A configuration that existed probably has its agent or service, and a second one would send every mail twice.
	if r.kept != nil {
		fmt.Fprintf(r.Out, "An agent that watches %s finds new users by itself. If none runs yet, docs/setup.md says how to start one.\n", r.Mount)
		return
	}

	if r.Person != nil && len(domainsOf(r.mount().Directories, r.Pod)) == 0 {
		fmt.Fprintln(r.Out, "To be notified of a lock within two minutes, and of its cause, run setup again with --domain URL --client-id ID.")
	}
	fmt.Fprintf(r.Out, "Start watching: %s run --config %s\n", shell.Quote(r.Program), shell.Quote(r.ConfigFile))
}

// importCommand returns the command that imports a list of the pod's users as watched users.
func (r *run) importCommand() string {
	return fmt.Sprintf("%s import names.csv --mount %s --set watch_only=true --set server_url=%s",
		shell.Quote(r.Program), shell.Quote(r.Mount), shell.Quote(r.Pod))
}

// prepare does everything that changes nothing. The secrets are asked for last, when no other obstacle is known.
func (r *run) prepare(ctx context.Context, plan io.Writer) error {
	if len(r.Mount) > maxMountLength {
		return r.mountErrorf("--mount must have at most %d characters, because files and a service are named after it", maxMountLength)
	}
	if err := cmp.Or(r.checkDomainFlags(), r.checkWatchFlags()); err != nil {
		return err
	}

	// Without a user, the mount supplies the pod, and shows whether this is a first run.
	if !r.storesUser() {
		if err := r.readMount(ctx); err != nil && len(r.denied) == 0 {
			return err
		}
	}
	firstRun := len(r.mount().Statuses) == 0 && !exists(r.ConfigFile)
	r.preparesAgent = r.storesUser() || r.namesMail() || (firstRun && r.Person != nil)

	if err := r.readConfig(); err != nil {
		return err
	}
	if err := r.askPodAndUser(ctx); err != nil {
		return err
	}

	// A missing capability comes first, because it may be the cause of the error.
	err := r.takeSteps(ctx, plan)
	if err := cmp.Or(r.checkNothingDenied(), err); err != nil {
		return err
	}

	if err := r.askClient(ctx); err != nil {
		return err
	}
	if err := r.askPassword(ctx); err != nil {
		return err
	}
	return r.askMail(ctx)
}

// checkNothingDenied returns an error that names every capability that the token has been found to lack.
func (r *run) checkNothingDenied() error {
	if len(r.denied) == 0 {
		return nil
	}
	return r.mountErrorf("your Vault token lacks %s: ask Vault's administrator for the policy that `%s policy setup --mount %s` prints",
		strings.Join(r.denied, "; "), shell.Quote(r.Program), shell.Quote(r.Mount))
}

// mountErrorf returns an error that a wrong mount can cause. It says so if the person may not know where the mount comes from.
func (r *run) mountErrorf(format string, values ...any) error {
	err := fmt.Errorf(format, values...)
	if r.MountAdvice == "" {
		return err
	}
	return fmt.Errorf("%w; %s", err, r.MountAdvice)
}

// takeSteps takes the steps until one fails, and writes a line for each. Once the token lacks a capability, the rehearsal goes on whatever
// fails, to find the others that it lacks.
func (r *run) takeSteps(ctx context.Context, out io.Writer) error {
	const indent = "          "
	fmt.Fprintln(out, estate.ResultLocationText(r.location()))

	for _, step := range []struct {
		label  string
		take   func(context.Context) error
		wanted bool
	}{
		{"plugin", r.mountEngine, true},
		{"hosts", r.allowHosts, true},
		{"directory", r.connectDomain, r.Domain != ""},
		{r.userLabel(), r.storeUser, r.storesUser()},
		{"agent", r.createLogin, r.preparesAgent},
		{"mail", r.testMail, r.preparesAgent},
		{"config", r.writeConfig, r.preparesAgent},
	} {
		if !step.wanted {
			continue
		}

		r.clauses, r.notes = nil, nil
		err := step.take(ctx)
		if err != nil {
			r.sayf("stopped")
		}

		fmt.Fprintf(out, "%-*s%s\n", len(indent), step.label, output.PrintableLine(strings.Join(r.clauses, ", ")))
		for _, note := range r.notes {
			fmt.Fprintln(out, output.Paragraph(note, indent, r.Width))
		}
		if err != nil && len(r.denied) == 0 {
			return err
		}
	}
	return nil
}

// explain returns the end of the context in place of err, which would blame the server that was being asked.
func explain(ctx context.Context, err error) error {
	switch {
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return errors.New("the time limit has passed: use a longer --timeout")
	case ctx.Err() != nil, errors.Is(err, io.EOF):
		return errors.New("setup was interrupted")
	}
	return err
}

// change calls do, and adds done to the step's line. The rehearsal only adds planned.
func (r *run) change(planned, done string, do func() error) error {
	if r.rehearsal {
		r.sayf("would %s", planned)
		return nil
	}

	if err := do(); err != nil {
		return err
	}
	r.sayf("%s", done)
	return nil
}

// sayf adds a clause to the line of the running step.
func (r *run) sayf(format string, values ...any) {
	r.clauses = append(r.clauses, fmt.Sprintf(format, values...))
}

// notef adds a paragraph below that line.
func (r *run) notef(format string, values ...any) {
	r.notes = append(r.notes, fmt.Sprintf(format, values...))
}

// addNotes adds those of the texts below that line that it does not have yet.
func (r *run) addNotes(texts []string) {
	for _, text := range texts {
		if !slices.Contains(r.notes, text) {
			r.notes = append(r.notes, text)
		}
	}
}

// mount returns what the run has read of the mount, which is empty while the engine is not mounted.
func (r *run) mount() estate.Mount { return *cmp.Or(r.mounted, &estate.Mount{Path: r.Mount}) }

// location returns the mount, and the pod once that is known.
func (r *run) location() estate.Location {
	address, _ := parsePod(r.Pod) // an invalid address may hold a secret
	return estate.Location{Mount: r.Mount, Pod: oracle.Host(address)}
}

// commands returns the builder of vault commands for the mount.
func (r *run) commands() shell.Mount { return shell.Mount(r.Mount) }
