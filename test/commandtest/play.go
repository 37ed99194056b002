package commandtest

import (
	"encoding/json"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Play creates an integration for each cell on a configured site, runs the command while Oracle has the behaviour, and checks every
// promise. It returns the requests that Oracle received during the first run. Any behaviour but Obeys needs fake time.
func (s Site) Play(t *testing.T, random *rand.Rand, command Command, cells []Cell, behaviour Behaviour) []oraclesim.Request {
	t.Helper()
	w := &world{Site: s, t: t, rand: random, command: command, behaviour: behaviour}
	w.prepare(cells)
	obeys := behaviour.start == nil
	plan := w.dryRun()
	if !obeys {
		behaviour.start(w)
	}

	last := w.run("first run")
	requests := w.Pod.Requests()
	w.compare(plan, last, obeys)
	if !obeys {
		last = w.rerun(last)
	}

	for _, it := range w.integrations {
		r := last.results[it.name]
		if !r.succeeded() && command.possible(it.Cell) {
			w.errorf(it, "the result is %s, although Oracle obeys; the status is %+v", r.Result, w.readStatus(it))
		} else if r.succeeded() || len(it.planted) == 0 {
			servesWorkingPassword(w, it)
			servesWorkingToken(w, it)
		}
	}

	w.checkRecord(obeys)
	return requests
}

// prepare creates the integrations and sets up the command's situation. The passwords are older than the policy allows if the
// command claims a new date for them, and otherwise at random.
func (w *world) prepare(cells []Cell) {
	w.step = "before the command"
	w.connect(cells)
	for _, c := range cells {
		w.integrations = append(w.integrations, w.create(c))
	}

	if strings.Contains(w.command.line, "password_set_time") || w.command.is("import") || w.rand.IntN(2) == 0 {
		w.pass(maxAge)
	}
	w.pass(time.Hour)

	for _, it := range w.integrations {
		it.leaked, it.changesBefore = slices.Clone(it.served), w.countChanges(it)
		it.previous = login{Username: it.first}
		if len(it.served) > 0 {
			it.previous = it.served[len(it.served)-1]
		}
		it.overdue = w.overdue(it)
		if w.command.after != nil {
			w.command.after(w, it)
		}
	}

	w.pass(time.Minute)
	if len(w.integrations[0].planted) > 0 {
		w.logInBystander()
	}
	w.cutoff = time.Now()
	w.Pod.ResetLogs()
}

// rerun may repeat a failed command while Oracle still fails. It then ends the faults, repeats the command, and returns the last
// report. If the faults have used up an account's login budget, an operator follows the advice in its status, the cheaper repair
// first.
func (w *world) rerun(last report) report {
	if last.code != 0 && w.rand.IntN(2) == 0 {
		w.pass(pick(w, time.Second, 2*time.Hour))
		last = w.run("second run during the trouble")
	}
	w.heal()
	w.pass(time.Second)
	w.lateAt = time.Now()
	w.Pod.ReleaseLate()
	w.pass(2 * time.Hour)
	if last.code == 0 {
		return last
	}

	for _, it := range w.integrations {
		if w.readEntry(it).Username != "" {
			w.write("check/"+it.name, nil) // the default schedule would have checked by now, but the site checks rarely to save time
		}
	}

	w.pass(10 * time.Minute)
	last = w.run("run after the trouble")
	if advice := "--retry-refused"; strings.Contains(w.integrations[0].result.Message, advice) {
		last = w.run("run with "+advice, advice)
	}

	for _, repair := range []func(*integration){w.releaseHold, w.adoptPassword} {
		held := slices.DeleteFunc(slices.Clone(w.integrations), func(it *integration) bool {
			s := w.readStatus(it)
			return last.results[it.name].succeeded() || !s.waitsForPerson() && !s.Standby.waitsForPerson()
		})
		if len(held) == 0 {
			break
		}

		w.pass(2 * time.Hour)
		for _, it := range held {
			repair(it)
		}
		last = w.run("run after a repair")
	}

	if last.code != 0 && slices.ContainsFunc(w.integrations, w.forgetExhausted) {
		last = w.run("run after forget_former_users")
	}
	return last
}

// forgetExhausted resets a former standby by hand and makes the engine forget it, if the result advises that and the pod has
// refused three of its logins. The engine then risks no further login to prove the reset. It reports whether there was such a
// user.
func (w *world) forgetExhausted(it *integration) bool {
	for _, user := range []string{it.first, it.second} {
		former := user != "" && !slices.Contains(w.readEntry(it).users(), user)
		if former && w.Pod.FailedInARow(user) >= 3 && strings.Contains(it.result.Message, "forget_former_users="+user) {
			w.must(w.Pod.SetPassword(user, "Forgotten-Horse-5"))
			w.patch("integrations/"+it.name, fields{"forget_former_users": user})
			return true
		}
	}
	return false
}

// releaseHold resets Oracle's count of failed logins, and runs the command release with --count-reset.
func (w *world) releaseHold(it *integration) {
	for _, l := range slices.Concat(it.served, it.planted, it.imported) {
		if w.works(l) {
			w.signIn(l)
		}
	}
	stdout, stderr, code := w.Agent("release", it.name, "--count-reset")
	w.t.Logf("release: exit code %d\n%s%s", code, stdout, stderr)
}

// adoptPassword sets a password by hand for each account that waits for a person, and gives it to the engine.
func (w *world) adoptPassword(it *integration) {
	s, entry := w.readStatus(it), w.readEntry(it)
	for i, account := range []*status{&s, s.Standby} {
		if !account.waitsForPerson() || !entry.HasPassword {
			continue
		}
		l := login{entry.users()[i], "Adopted-Horse-4"}
		w.must(w.Pod.SetPassword(l.Username, l.Password))
		w.signIn(l)
		side := []string{"current", "standby"}[i]
		w.write("reconcile/"+it.name, fields{"action": "adopt", "account": side, "password": l.Password, "count_reset": true})
	}

	if creds, served := w.readCreds(it); served {
		it.previous = creds.login
	}
}

// A result is one row of a command's report.
type result struct {
	Name, Result, Message string
	Warnings              []string
}

func (r result) succeeded() bool {
	return slices.Contains([]string{"done", "unchanged", "planned"}, r.Result)
}

func (r result) text() string { return r.Message + " " + strings.Join(r.Warnings, " ") }

// A report holds a command's exit code and its results by name.
type report struct {
	code    int
	results map[string]result
}

// run runs the command, and checks its promises.
func (w *world) run(step string, flags ...string) report {
	w.step = step
	if w.perIntegration() && step != "first run" {
		for _, it := range w.integrations { // this command has no cutoff, so each run is a new rotation
			if creds, served := w.readCreds(it); served && w.readStatus(it).Phase == "idle" {
				it.previous = creds.login
			}
		}
	}

	got := w.execute(flags...)
	for _, it := range w.integrations {
		r := got.results[it.name]
		it.result = r

		promises := append([]promise{harmsNobody}, w.command.always...)
		if r.succeeded() || got.code == 0 {
			promises = append(append(promises, w.command.promises...), servesWorkingPassword)
		} else if w.command.endsPasswords() {
			namesSurvivors(w, it, r)
		}

		for _, promise := range promises {
			promise(w, it)
		}
	}

	if got.code != 0 && w.command.endsPasswords() { // after a success, checkRecord does this
		w.checkInvalidated(w.export())
	}
	return got
}

func (w *world) perIntegration() bool { return strings.Contains(w.command.line, "NAME") }

// dryRun runs the command with --dry-run, and checks that it changes nothing in Vault and sends nothing to Oracle.
func (w *world) dryRun() report {
	w.step = "dry run"
	stored := func() map[string]string {
		paths, data := []string{"audit"}, map[string]string{}
		for _, it := range w.integrations {
			paths = append(paths, "integrations/"+it.name, "history/"+it.name)
		}

		for _, path := range paths {
			var raw json.RawMessage
			w.read(path, &raw)
			data[path] = string(raw)
		}
		return data
	}

	before := stored()
	plan := w.execute("--dry-run")
	if !maps.Equal(before, stored()) {
		w.t.Error("the dry run changed an integration, its history or the audit record")
	}
	if requests := w.Pod.Requests(); len(requests) > 0 {
		w.t.Errorf("the dry run sent requests to Oracle: %+v", requests)
	}
	return plan
}

// compare checks that the real run agrees with the dry run. Only a fault in Oracle may make it fail unexpectedly. A planted
// password counts as such a fault for a self-managed user, which needs its own password to set another.
func (w *world) compare(plan, got report, obeys bool) {
	for _, it := range w.integrations {
		planned, r := plan.results[it.name], got.results[it.name]
		foreseeable := obeys && !w.perIntegration() && (it.Way != SelfManaged || len(it.planted) == 0)
		if r.succeeded() && !planned.succeeded() {
			w.errorf(it, "result = %s, want a failure as in the dry run (%s)", r.Result, planned.Result)
		}
		if foreseeable && planned.succeeded() && !r.succeeded() {
			w.errorf(it, "result = %s, want a success as in the dry run (%s)", r.Result, planned.Result)
		}
		if planned.Result == "unchanged" {
			changesNoPassword(w, it)
		}
	}
}

// execute runs the command line for each batch, and checks that the exit code agrees with the results. An integration that no result
// names counts as unchanged, so the command's promises must hold for it.
func (w *world) execute(flags ...string) report {
	got := report{results: map[string]result{}}
	for _, batch := range w.batches() {
		stdout, stderr, code := w.Agent(append(w.arguments(batch), flags...)...)
		var output struct{ Results []result }
		if err := json.Unmarshal([]byte(stdout), &output); err != nil && !w.perIntegration() {
			w.t.Fatalf("%s: exit code %d without a report: %s%s", w.step, code, stdout, stderr)
		}

		if len(output.Results) == 0 && w.perIntegration() { // it prints a status instead of a report
			output.Results = []result{{Name: batch[0].name, Result: "done", Message: stderr}}
			if code != 0 {
				output.Results[0].Result = "failed"
			}
		}

		w.t.Logf("%s: exit code %d: %+v", w.step, code, output.Results)
		if failed := slices.ContainsFunc(output.Results, func(r result) bool { return !r.succeeded() }); failed != (code != 0) {
			w.t.Errorf("%s: the exit code %d contradicts the results", w.step, code)
		}

		got.code = max(got.code, code)
		for _, it := range batch {
			got.results[it.name] = result{Result: "unchanged"}
			if i := slices.IndexFunc(output.Results, func(r result) bool { return r.Name == it.name }); i >= 0 {
				got.results[it.name] = output.Results[i]
			}
		}
	}

	return got
}

// batches groups the integrations by the call of the command that covers them. Users without a password need their own file for import.
func (w *world) batches() [][]*integration {
	if w.perIntegration() {
		return slices.Collect(slices.Chunk(w.integrations, 1))
	}

	batches := make([][]*integration, 2)
	for _, it := range w.integrations {
		if len(it.imported) > 0 && it.imported[0].Password == "" {
			batches[1] = append(batches[1], it)
		} else {
			batches[0] = append(batches[0], it)
		}
	}
	return slices.DeleteFunc(batches, func(batch []*integration) bool { return batch == nil })
}

// arguments fills in the placeholders of the command line.
func (w *world) arguments(batch []*integration) []string {
	args := strings.Fields(strings.NewReplacer("NAME", batch[0].name, "POD", w.URL, "TIME", stamp(w.cutoff)).Replace(w.command.line))
	if i := slices.Index(args, "FILE"); i >= 0 {
		args[i] = w.importFile(batch)
	}
	if w.command.is("retire") && w.Pass == nil {
		args = append(args, "--force") // on the real clock, the password was read in the last 35 days
	}
	return append(args, "--output", "json")
}
