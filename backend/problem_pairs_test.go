//go:build sim

package backend_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/backend"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// A loss is something that one problem causes alone, but not together with a second one.
type loss string

const (
	lowerSeverity loss = "the severity falls"
	noPage        loss = "a receiver of critical messages has no open alert"
	noMail        loss = "a receiver of warnings has no open alert"
	noReminder    loss = "the critical reminder is not sent"
)

// A hiding is a case in which one problem hides another.
type hiding struct {
	kind          string        // of the integration
	hider, hidden string        // the names of the problems
	alone, both   estate.Status // with the hidden problem, and with both
	loss          loss
}

// exceptions lists the cases in which a problem may hide another, by their reasons.
var exceptions = map[string]func(hiding) bool{
	"a pause is meant to hide warnings and an unreachable pod": func(h hiding) bool {
		maintenance := h.hidden == "pod down" || h.hidden == "logins unanswered"
		return h.hider == "paused" && h.loss != noReminder && (!h.alone.Critical() || maintenance)
	},
	"until the next check, nothing is known about the modules, and no warning may say that the login works": func(h hiding) bool {
		unknown := !h.alone.Critical() || h.alone.Reason == account.ReasonAllModulesForbidden
		return h.hider == "not verified" && unknown && h.loss != noReminder && (h.loss != noPage || h.alone.Critical())
	},
	"a password that has ended, or may have been replaced, has no expiry to remind of; its own alert is critical": func(h hiding) bool {
		ended := slices.Contains([]string{"expired early", "must change", "rotation unresolved", "rotation unsettled"}, h.hider)
		return ended && h.loss == noReminder && h.both.Critical()
	},
	"the expiry follows from the entry that cannot be read, so it is not known; the alert for that is critical": func(h hiding) bool {
		return h.both.Reason == account.ReasonStorageUnreadable && h.both.Critical() && h.loss == noReminder
	},
	"applications read only tokens, which work, so a refused password and its further problems are a warning": func(h hiding) bool {
		ofPassword := []string{"expires in two days", "expires today", "logins unanswered", "proxy stopped", "rotation unverified", "rotation unsettled"}
		return h.kind == "moved" && slices.Contains(ofPassword, h.hidden) &&
			slices.Contains([]string{"expired early", "must change", "refused", "just unlocked"}, h.hider)
	},
	"Oracle refuses a password but not the tokens, so its expiry no longer matters; the alert for that is critical": func(h hiding) bool {
		return h.both.Reason == account.ReasonPasswordLoginsEnded && h.both.Critical() && h.loss == noReminder && strings.HasPrefix(h.hidden, "expires")
	},
	"the stored password was not refused, and the engine has no login left that could end the wait after an unlock": func(h hiding) bool {
		return h.hidden == "just unlocked" && (h.hider == "logins held" || h.hider == "logins unanswered")
	},
	"an administrator has disabled a signer that no application uses": func(h hiding) bool {
		return h.hider == "signer disabled" && h.kind == "unused tokens" && (h.hidden == "signer refused" || h.hidden == "certificate expired")
	},
}

func TestNoProblemHidesAWorseOne(t *testing.T) {
	t.Parallel()
	j := judge{t: t, mount: mounttest.NewMount(t), seen: map[string]sight{}}
	used := map[string]bool{}
	found := map[string][]string{}
	for kind, healthy := range kindsOfIntegration().healthy() {
		possible := slices.DeleteFunc(problems(), func(p problem) bool { return p.needs != nil && !p.needs(healthy) })
		for _, h := range j.hidings(kind, possible) {
			excepted := false
			for reason, applies := range exceptions {
				if applies(h) {
					used[reason] = true
					excepted = true
				}
			}

			if !excepted {
				text := fmt.Sprintf("%q hides %q: %s", h.hider, h.hidden, h.loss)
				found[text] = append(found[text], fmt.Sprintf("%s: %s becomes %s", kind, h.alone.Reason, h.both.Reason))
			}
		}
	}

	for _, text := range slices.Sorted(maps.Keys(found)) {
		t.Errorf("%s (%s)", text, found[text][0])
	}
	for reason := range exceptions {
		if !used[reason] {
			t.Errorf("no pair needs the exception %q", reason)
		}
	}
}

// A judge passes problems through the engine's status and the agent's notifier.
type judge struct {
	t     *testing.T
	mount *mounttest.Mount
	seen  map[string]sight // by kind and problems
}

// A sight is what the agent reads about an integration and its signer.
type sight struct {
	status   estate.Status
	findings notify.Findings
}

// hidings returns each case in which one of the problems hides another. It tries each pair during a pause too, and in both orders.
func (j judge) hidings(kind string, all []problem) (found []hiding) {
	pause := all[slices.IndexFunc(all, func(p problem) bool { return p.name == "paused" })]
	for _, hider := range all {
		for _, hidden := range all {
			if hider.part == hidden.part {
				continue
			}

			for _, setting := range [][]problem{nil, {pause}} {
				with := func(more ...problem) sight { return j.see(kind, slices.Concat(setting, more)) }
				alone, both := with(hidden), with(hidden, hider)
				for _, lost := range losses(alone, with(hider), both) {
					found = append(found, hiding{kind, hider.name, hidden.name, alone.status, both.status, lost})
				}
			}
		}
	}

	return found
}

// losses returns what the first problem causes alone, and not if the other comes before or after it.
func losses(alone, other, both sight) (lost []loss) {
	if estate.CompareSeverities(both.status.Severity, alone.status.Severity) < 0 {
		lost = append(lost, lowerSeverity)
	}

	for severity, silence := range map[account.Severity]loss{account.SeverityCritical: noPage, account.SeverityWarning: noMail} {
		want := notified(severity, alone)
		for _, first := range []sight{alone, other} {
			got := notified(severity, first, both)
			if len(want.open) > 0 && len(got.open) == 0 {
				lost = append(lost, silence)
			}
			if want.reminded && !got.reminded {
				lost = append(lost, noReminder)
			}
		}
	}

	return lost
}

// An inbox holds what a receiver has been told.
type inbox struct {
	open     map[string]bool // the keys of the open alerts
	reminded bool            // a critical message has announced an expiry
}

// notified returns what a receiver with this min_severity is told if each sight lasts for half an hour.
func notified(severity account.Severity, sights ...sight) inbox {
	to := config.Receiver{Name: "receiver", MinSeverity: severity, SendResolved: true}
	got := inbox{open: map[string]bool{}}
	var ledger notify.SentLog
	for i := range 2 * len(sights) {
		var messages []receiver.Message
		messages, ledger = notify.NextMessages(ledger, sights[i/2].findings, to, judged.Add(time.Duration(i)*notify.Cooldown))
		for _, m := range messages {
			got.open[m.ProblemKey] = true
			if m.Kind == receiver.Resolved {
				delete(got.open, m.ProblemKey)
			}
			certificate := strings.HasPrefix(m.Name, "signers/") && slices.Contains([]string{m.State, m.Reason}, string(account.ReasonCertificateExpiring))
			if m.Severity == account.SeverityCritical && (m.Kind == receiver.Expiry || certificate) {
				got.reminded = true
			}
		}
	}

	return got
}

// see returns what the agent reads about an integration of the given kind that has these problems.
func (j judge) see(kind string, with []problem) sight {
	slices.SortFunc(with, func(a, z problem) int { return strings.Compare(a.name, z.name) })
	key := kind
	for _, p := range with {
		key += ", " + p.name
	}

	if known, found := j.seen[key]; found {
		return known
	}
	s := kindsOfIntegration().with(kind, with...)

	data, err := json.Marshal(backend.StatusOf(j.mount.Backend, s, judged))
	mounttest.Must(j.t, err)
	status, err := estate.ParseStatus("m", "gl", data)
	mounttest.Must(j.t, err)
	if status.Reason == account.ReasonModuleError { // a sight lasts for half an hour, so the engine's retry has failed too
		status.LastSuccess = new(status.StateSince.Add(account.LastingFaultThreshold))
	}

	mount := estate.Mount{Path: "m", Revision: "r", Up: true, Statuses: []estate.Status{status}}
	if s.Token != nil {
		signer := s.Token.Signer
		mount.Signers = []estate.Signer{{
			Mount: "m", Name: s.Token.SignerName, URL: signer.URL, State: signer.State(), Disabled: signer.Disabled,
			Reason:       signer.Reason(judged),
			Severity:     signer.Severity(slices.Values([]account.Verdict{account.Judge(s, judged)}), judged),
			RenewBefore:  int64(signer.RenewBefore.Seconds()),
			Certificates: []estate.Certificate{{Phase: account.KeyCurrent, NotAfter: new(signer.CertificateEnds())}},
		}}
	}

	j.seen[key] = sight{status, notify.FindingsOf(estate.Snapshot{Mounts: []estate.Mount{mount}}, nil, judged)}
	return j.seen[key]
}
