package wording_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/oracle"
)

type changes = []accounttest.Change

func rotatedBefore(s *account.Snapshot) { s.Integration.Rotation.LastRotatedAt = accounttest.Start }

func withSetter(s *account.Snapshot) {
	accounttest.WithDirectory(s)
	s.Integration.Rotation.Method, s.Integration.Rotation.AnyPasswordEverWorked = account.MethodDirectory, true
}

func imported(s *account.Snapshot) {
	s.Integration.NoAutoRotate, s.Policy.DisableAutomatedRotation = true, true
}

func snapshotWith(all ...changes) account.Snapshot {
	s := accounttest.Snapshot()
	for _, some := range all {
		for _, alter := range some {
			alter(&s)
		}
	}
	return s.WithMount("erp")
}

// The action ends a password only if applications follow rotations, and the password cannot go on working.
func TestActionForBadPassword(t *testing.T) {
	t.Parallel()
	const rotate, store, release, adopt = "erp/rotate/gl", "erp/integrations/gl password=-", "action=release", "action=adopt"
	const guided = changePassword
	offersRotation := regexp.MustCompile(" fail, run `vault write (-f )?" + rotate)

	const single, pair, unmanaged, pairWithCopies = 0, 1, 2, 3
	setups := map[string]struct {
		changes changes
		column  int
	}{
		"scheduled":           {changes{accounttest.RotatesMonthly}, single},
		"rotated before":      {changes{rotatedBefore}, single},
		"scheduled pair":      {changes{accounttest.RotatesMonthly, accounttest.BesideStandby()}, pair},
		"never rotated":       {nil, unmanaged},
		"never rotated pair":  {changes{accounttest.BesideStandby()}, pair},
		"auto_rotate is off":  {changes{accounttest.RotatesMonthly, rotatedBefore, imported}, unmanaged},
		"imported, as a pair": {changes{accounttest.RotatesMonthly, imported, accounttest.BesideStandby()}, pairWithCopies},
	}

	for problem, tt := range map[string]struct {
		changes changes
		actions [4]string
	}{
		"expired":      {changes{accounttest.WithView(accounttest.ExpiredView)}, [4]string{rotate, rotate, guided, rotate}},
		"must change":  {changes{accounttest.WithView(accounttest.MustChangeView)}, [4]string{rotate, rotate, guided, store}},
		"past its age": {changes{accounttest.WithRefusals(1), aged}, [4]string{rotate, rotate, guided, rotate}},
		"set elsewhere": {
			changes{accounttest.WithRefusals(1), accounttest.WithView(accounttest.PasswordSetAt(time.Hour))}, [4]string{guided, rotate, guided, store},
		},
		"refused":        {changes{accounttest.WithRefusals(1)}, [4]string{release, rotate, guided, adopt}},
		"probably wrong": {changes{accounttest.WithRefusals(1), accounttest.WithView(accounttest.Counted(1))}, [4]string{release, rotate, adopt, adopt}},
	} {
		for name, setup := range setups {
			v := wording.Explain(snapshotWith(changes{withSetter}, setup.changes, tt.changes), accounttest.Start.Add(accounttest.Shortly))
			want := tt.actions[setup.column]
			if !strings.Contains(v.RepairCommand, want) {
				t.Errorf("%s, %s: want the action %s, got %s", problem, name, want, adviceText(t, v))
			}
			if want != rotate && !offersRotation.MatchString(strings.Join(v.Warnings, " ")) {
				t.Errorf("%s, %s: no warning offers the rotation: %s", problem, name, adviceText(t, v))
			}
			if want == rotate && setup.column == pairWithCopies && !strings.Contains(v.Message, "first move it to API_GL.") {
				t.Errorf("%s, %s: the message names no user for the copies: %s", problem, name, v.Message)
			}
		}
	}
}

func TestActionIsNoReleaseThatCouldLock(t *testing.T) {
	t.Parallel()
	s := snapshotWith(changes{withSetter, accounttest.RotatesMonthly, accounttest.WithRefusals(1), func(s *account.Snapshot) { s.Ledger.ReaderFailures = 3 }})
	v := wording.Explain(s, accounttest.Start.Add(accounttest.Shortly))
	if v.RepairCommand != changePassword || !strings.Contains(adviceText(t, v), "you need a rotation") {
		t.Errorf("got %s", adviceText(t, v))
	}
}

func TestPolicyRefusalMakesStoringTheAction(t *testing.T) {
	t.Parallel()
	refused := withRotation(func(r *account.RotationStatus) { r.Error = account.PolicyRefused })
	s := snapshotWith(changes{withSetter, rotatedBefore, refused, accounttest.WithView(accounttest.MustChangeView)})
	if v := wording.Explain(s, accounttest.Start.Add(accounttest.Shortly)); v.RepairCommand != changePassword {
		t.Errorf("got %s", adviceText(t, v))
	}
}

func TestStandbyLacks(t *testing.T) {
	t.Parallel()
	results := []oracle.ModuleResult{oracle.Accessible, oracle.Empty, oracle.ModuleInError, oracle.NoPrivilege, oracle.Missing}
	for current, lacks := range map[oracle.ModuleResult]string{ // one mark for each of the standby's results
		oracle.Accessible: "-xxxx", oracle.Empty: "--xxx", oracle.ModuleInError: "-x-xx", oracle.NoPrivilege: "-----", oracle.Missing: "-----",
	} {
		for i, standby := range results {
			pair := changes{accounttest.WithModules(oracle.Accessible, current), accounttest.BesideStandby(accounttest.WithModules(oracle.Accessible, standby))}
			if got := len(snapshotWith(pair).StandbyLacks()) > 0; got != (lacks[i] == 'x') {
				t.Errorf("current %s, standby %s: lacks is %t", current, standby, got)
			}
			if got := snapshotWith(pair, changes{accounttest.WithRefusals(1)}).StandbyLacks(); len(got) > 0 {
				t.Errorf("the current account is refused, but would lose %v", got)
			}
		}
	}
}
