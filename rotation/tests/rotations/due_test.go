package rotations_test

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
)

// under is a rotation that was begun 12 hours after start, as it stands.
func under(phase account.Phase, alter ...func(*account.RotationStatus)) accounttest.Change {
	return func(s *account.Snapshot) {
		s.Integration.Rotation = account.RotationStatus{Method: account.MethodDirectory, Phase: phase, Begun: accounttest.Start.Add(12 * time.Hour), KnownUser: true, LoggedIn: true}
		for _, change := range alter {
			change(&s.Integration.Rotation)
		}
		s.Record.Slot = accounttest.Start.Add(account.Day + 17*time.Minute)
	}
}

func sentUntil(d time.Duration) func(*account.RotationStatus) {
	return func(r *account.RotationStatus) { r.Deadline = accounttest.Start.Add(d) }
}

func refusedAt(d time.Duration) func(*account.RotationStatus) {
	return func(r *account.RotationStatus) { r.Refusals, r.RefusedAt = 1, accounttest.Start.Add(d) }
}

func waitingUntil(d time.Duration) func(*account.RotationStatus) {
	return func(r *account.RotationStatus) {
		r.Wait = account.Retry{Failures: 1, NotBefore: accounttest.Start.Add(d)}
	}
}

func waitingForEver(r *account.RotationStatus) {
	for range 50 {
		r.Wait = r.Wait.Failed(accounttest.Start.Add(account.Day-time.Hour), 1)
	}
}

// When a rotation that is under way goes on, a day after start; -1: not by itself.
func TestResumeAt(t *testing.T) {
	t.Parallel()
	const (
		day   = account.Day
		begun = 12 * time.Hour
		slot  = day + 17*time.Minute
		sent  = begun + 40*time.Second
	)
	lockedNow := accounttest.See(account.Ledger{}, accounttest.LockedView(), accounttest.Start.Add(2*time.Hour))
	tests := map[string]struct {
		changes []accounttest.Change
		want    time.Duration
	}{
		"none is under way": {[]accounttest.Change{under(account.PhaseIdle)}, -1},
		"prepared":          {[]accounttest.Change{under(account.PhasePrepared)}, begun},
		"prepared, and the guard denies": {
			[]accounttest.Change{under(account.PhasePrepared), accounttest.WithLedger(accounttest.HeldTwice)}, begun,
		},
		"sent":                          {[]accounttest.Change{under(account.PhaseSent, sentUntil(sent))}, sent + 5*time.Second},
		"sent, and may be on its way":   {[]accounttest.Change{under(account.PhaseSent, sentUntil(day+10*time.Second))}, day + 15*time.Second},
		"sent, and waits":               {[]accounttest.Change{under(account.PhaseSent, sentUntil(sent), waitingUntil(day+time.Hour))}, day + time.Hour},
		"sent, and a login may arrive":  {[]accounttest.Change{under(account.PhaseSent, sentUntil(sent)), accounttest.WithLedger(accounttest.InFlightNow)}, day + 35*time.Second},
		"sent, and unlocked recently":   {[]accounttest.Change{under(account.PhaseSent, sentUntil(sent)), accounttest.WithLedger(accounttest.LiftedLate)}, day + 40*time.Minute},
		"sent, and held":                {[]accounttest.Change{under(account.PhaseSent, sentUntil(sent)), accounttest.WithLedger(accounttest.HeldOnce)}, sent + 5*time.Second},
		"sent, and the budget is spent": {[]accounttest.Change{under(account.PhaseSent, sentUntil(sent)), accounttest.WithLedger(accounttest.HeldTwice)}, sent + 5*time.Second},
		"sent, and it was spent unanswered, with a directory": {
			[]accounttest.Change{accounttest.WithDirectory, under(account.PhaseSent, sentUntil(sent)), accounttest.WithLedger(accounttest.LostTwice)}, sent + 5*time.Second,
		},
		"unverified":                          {[]accounttest.Change{under(account.PhaseUnverified)}, begun},
		"unverified, and waits":               {[]accounttest.Change{under(account.PhaseUnverified, waitingUntil(day-time.Hour))}, day - time.Hour},
		"refused once":                        {[]accounttest.Change{under(account.PhaseUnverified, refusedAt(day-10*time.Minute))}, day + 50*time.Minute},
		"refused once, and the hold runs":     {[]accounttest.Change{under(account.PhaseUnverified, refusedAt(day-10*time.Minute)), accounttest.WithLedger(accounttest.HeldOnce)}, day + 50*time.Minute},
		"refused once, and waits for longer":  {[]accounttest.Change{under(account.PhaseUnverified, refusedAt(day-10*time.Minute), waitingUntil(day+2*time.Hour))}, day + 2*time.Hour},
		"refused once, and the budget spent":  {[]accounttest.Change{under(account.PhaseUnverified, refusedAt(day-10*time.Minute)), accounttest.WithLedger(accounttest.HeldTwice)}, -1},
		"refused once, a login may arrive":    {[]accounttest.Change{under(account.PhaseUnverified, refusedAt(day-2*time.Hour)), accounttest.WithLedger(accounttest.InFlightNow)}, day + 35*time.Second},
		"unverified, and unlocked recently":   {[]accounttest.Change{under(account.PhaseUnverified), accounttest.WithLedger(accounttest.LiftedLate)}, day + 40*time.Minute},
		"unverified, the budget was lost":     {[]accounttest.Change{under(account.PhaseUnverified), accounttest.WithLedger(accounttest.LostTwice)}, -1},
		"unverified, with a directory":        {[]accounttest.Change{accounttest.WithDirectory, under(account.PhaseUnverified), accounttest.WithLedger(accounttest.HeldTwice)}, slot},
		"unverified, and the directory waits": {[]accounttest.Change{accounttest.WithDirectory, under(account.PhaseUnverified, waitingUntil(day+time.Hour)), accounttest.WithLedger(accounttest.HeldTwice)}, day + time.Hour},
		"unverified, and locked":              {[]accounttest.Change{accounttest.WithDirectory, under(account.PhaseUnverified), accounttest.WithLedger(lockedNow)}, slot},
		"unresolved, and may try again":       {[]accounttest.Change{under(account.PhaseUnresolved, sentUntil(sent))}, begun},
		"unresolved, and waits":               {[]accounttest.Change{under(account.PhaseUnresolved, sentUntil(sent), waitingUntil(day+time.Minute))}, day + time.Minute},
		"unresolved, and the budget is spent": {[]accounttest.Change{under(account.PhaseUnresolved, sentUntil(sent)), accounttest.WithLedger(accounttest.HeldTwice)}, -1},
		"unresolved, spent unanswered":        {[]accounttest.Change{under(account.PhaseUnresolved, sentUntil(sent)), accounttest.WithLedger(accounttest.LostTwice)}, -1},
		"unresolved, with a directory":        {[]accounttest.Change{accounttest.WithDirectory, under(account.PhaseUnresolved, sentUntil(sent)), accounttest.WithLedger(accounttest.HeldTwice)}, slot},
		"unresolved, and both were refused on a person's budget": {
			[]accounttest.Change{under(account.PhaseUnresolved, sentUntil(sent)), accounttest.WithLedger(accounttest.Spent(account.Charge{By: account.ByPerson, State: account.ChargeRefused}).
				Rejected("a", accounttest.Start).Rejected("b", accounttest.Start))}, -1,
		},
		"unresolved, and one was refused": {
			[]accounttest.Change{under(account.PhaseUnresolved, sentUntil(sent)), accounttest.WithLedger(accounttest.Spent(account.Charge{By: account.ByPerson, State: account.ChargeRefused}).Rejected("a", accounttest.Start))}, begun,
		},
		"it has waited many times":      {[]accounttest.Change{under(account.PhaseSent, sentUntil(sent), waitingForEver)}, day + 5*time.Hour},
		"a clock that was ahead sent":   {[]accounttest.Change{under(account.PhaseSent, sentUntil(30*day))}, day},
		"a clock that was ahead began":  {[]accounttest.Change{under(account.PhasePrepared, func(r *account.RotationStatus) { r.Begun = accounttest.Start.Add(30 * day) })}, day},
		"a clock that was ahead waited": {[]accounttest.Change{under(account.PhaseUnverified, waitingUntil(30*day))}, begun},
		"a clock that was ahead a bit":  {[]accounttest.Change{under(account.PhaseSent, sentUntil(day+5*time.Minute))}, day + 5*time.Minute + 5*time.Second},
		"a pause does not keep it":      {[]accounttest.Change{under(account.PhaseSent, sentUntil(sent)), accounttest.WithPause(3 * day)}, sent + 5*time.Second},
	}
	for name, tt := range tests {
		s := accounttest.Snapshot()
		for _, alter := range tt.changes {
			alter(&s)
		}
		want := accounttest.Start.Add(tt.want)
		if tt.want < 0 {
			want = time.Time{}
		}
		if at := s.ResumeAt(accounttest.Start.Add(day)); !at.Equal(want) {
			t.Errorf("%s: %v after start, want %v", name, at.Sub(accounttest.Start), tt.want)
		}
		if s.Integration.Rotation.Phase == account.PhaseIdle {
			continue
		}
		if action, at := s.Due(accounttest.Start.Add(day)); action != account.ActionRotate || !at.Equal(want) {
			t.Errorf("%s: due to %s at %v after start", name, action, at.Sub(accounttest.Start))
		}
		if at := s.DirectoryDue(accounttest.Start.Add(day)); !at.Equal(want) {
			t.Errorf("%s: a directory is due %v after start", name, at.Sub(accounttest.Start))
		}
	}
}

// Of a pair it is the standby's account that the guard is asked for, and the current one is checked meanwhile.
func TestResumeAtOfAPair(t *testing.T) {
	t.Parallel()
	now := accounttest.Start.Add(account.Day)
	pair := func(phase account.Phase, current, other account.Ledger) account.Snapshot {
		s := accounttest.Snapshot()
		under(phase, sentUntil(12*time.Hour))(&s)
		s.Ledger = current
		accounttest.BesideStandby(under(phase, sentUntil(12*time.Hour)), accounttest.WithLedger(other))(&s)
		return s
	}
	if at := pair(account.PhaseUnresolved, accounttest.HeldTwice, account.Ledger{}).ResumeAt(now); !at.Equal(accounttest.Start.Add(12 * time.Hour)) {
		t.Errorf("the current account is held: %v", at)
	}
	if at := pair(account.PhaseUnresolved, account.Ledger{}, accounttest.HeldTwice).ResumeAt(now); !at.IsZero() {
		t.Errorf("the standby is held: %v", at)
	}
	s := pair(account.PhaseUnresolved, account.Ledger{}, accounttest.HeldTwice)
	if action, at := s.Due(now); action != account.ActionCheck || !at.Equal(s.Record.Slot) {
		t.Errorf("the current account's check: %s at %v", action, at)
	}
	s = pair(account.PhaseSent, account.Ledger{}, account.Ledger{})
	if action, at := s.Due(now); action != account.ActionRotate || !at.Equal(accounttest.Start.Add(12*time.Hour+5*time.Second)) {
		t.Errorf("the standby's rotation: %s at %v", action, at)
	}
	accounttest.WithPause(3 * account.Day)(&s)
	if action, _ := s.Due(now); action != account.ActionRotate {
		t.Errorf("in a pause: %s", action)
	}
}

// What the sweep does leaves nothing due at once: of every stage, under every kind of trouble.
func TestNothingIsDueAtOnceAgain(t *testing.T) {
	t.Parallel()
	troubles := map[string]func(*world){
		"none":                         func(*world) {},
		"the pod is down":              func(w *world) { w.podDown = true },
		"the directory is down":        func(w *world) { w.directoryDown = true },
		"all is down":                  func(w *world) { w.podDown, w.directoryDown = true, true },
		"the pod is in maintenance":    func(w *world) { w.maintained = true },
		"the budget is spent":          ledgerWith(refusedBy(account.ByEngine), refusedBy(account.ByEngine)),
		"one was refused":              ledgerWith(refusedBy(account.ByEngine)),
		"a person's was refused":       ledgerWith(refusedBy(account.ByPerson)),
		"one was lost":                 ledgerWith(account.Charge{By: account.ByEngine, State: account.ChargeUnanswered}),
		"unlocked recently":            unlocked(10 * time.Minute),
		"locked":                       func(w *world) { w.counts = true; w.user().Locked, w.user().Count = true, 5 },
		"one more refusal would lock":  func(w *world) { w.counts = true; w.user().Count = 4 },
		"the permission was withdrawn": func(w *world) { w.forbid(true) },
		"somebody set another":         liveIs(byHand),
		"one is kept":                  keeping("kept"),
		"one is kept and refused":      func(w *world) { keeping("kept")(w); ledgerWith(refusedBy(account.ByEngine))(w); liveIs(byHand)(w) },
		"one is kept, the pod down":    func(w *world) { keeping("kept")(w); ledgerWith(refusedBy(account.ByEngine))(w); w.podDown = true },
		"paused":                       func(w *world) { w.pause(account.Day) },
		"a budget of one":              budget(1),
	}
	for name, trouble := range troubles {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for k := range kinds {
				for _, s := range []stage{atRest, isPrepared, isSent, isPromised, isServed, isUnsettled} {
					synctest.Test(t, func(t *testing.T) {
						w := newWorld(t, k)
						w.quiet = true
						w.reaches(s)
						trouble(w)
						w.EditPolicy(func(p *account.Policy) { p.RotationPeriod = time.Hour })
						p := w.process()
						p.runs(6 * time.Hour)
						if t.Failed() {
							t.Fatalf("of %s, from %s", k, s)
						}
					})
				}
			}
		})
	}
}

// A rotation that is put off while it waits for its turn is not begun.
func TestARotationThatIsNotPermittedAnyMore(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, overFusion)
		p := w.process()
		refused := errors.New("put off")
		_, err := p.rotator.Rotate(t.Context(), p.owner(), rotation.RotateOptions{By: account.ByEngine, Permitted: func(h account.Credential) error {
			if h.Revision != w.credential().Revision {
				t.Error("it is asked of another step")
			}
			return refused
		}})
		if !errors.Is(err, refused) || w.took() != "" {
			t.Errorf("%v, %s", err, w.trace)
		}
	})
}

// A password that a rotation verified, and that no check has reached since, is asked about soon: the process may have died
// between its promotion and its record, and the first check after that may have failed with it.
func TestAfterAVerificationTheNextCheckIsSoon(t *testing.T) {
	t.Parallel()
	slot := accounttest.Start.Add(time.Hour)
	for name, tt := range map[string]struct {
		loggedIn bool
		login    account.LoginKnown
		failures int
		want     time.Time
	}{
		"no check has failed":                   {true, account.LoginNever, 0, slot},
		"the first failed":                      {true, account.LoginNever, 1, accounttest.Start.Add(time.Minute)},
		"the third failed":                      {true, account.LoginNever, 3, accounttest.Start.Add(4 * time.Minute)},
		"so many failed that the slot is first": {true, account.LoginNever, 500, slot},
		"it never logged in":                    {false, account.LoginNever, 1, slot},
		"a check has reached it":                {true, account.LoginAccepted, 1, slot},
	} {
		s := accounttest.Snapshot()
		s.Integration.Rotation.LoggedIn = tt.loggedIn
		s.Record.Login, s.Record.Failures, s.Record.LastCheck = tt.login, tt.failures, accounttest.Start
		s.Record.Slot, s.Record.SlotBase, s.Record.SlotKey = slot, accounttest.Start, s.Policy.ScheduleKey()
		if due := s.DueAt(accounttest.Start.Add(time.Second)); !due.Equal(tt.want) {
			t.Errorf("%s: due at %v, want %v", name, due, tt.want)
		}
	}
}

// While the directory shows a lock, a check only asks the directory, which ends nothing: were it due again after a minute, it
// would be due at once ever after, and ask the directory without end.
func TestAVerificationBringsNoLookForward(t *testing.T) {
	t.Parallel()
	slot := accounttest.Start.Add(time.Hour)
	s := accounttest.Snapshot()
	s.Integration.Rotation.LoggedIn = true
	s.Integration.Directory, s.Integration.DirectoryID = "idm", "idm-id"
	s.Record.Login, s.Record.Failures, s.Record.LastCheck = account.LoginNever, 1, accounttest.Start
	s.Record.Slot, s.Record.SlotBase, s.Record.SlotKey = slot, accounttest.Start, s.Policy.ScheduleKey()
	s.Ledger.Observation = &account.Observation{
		Directory: "idm-id", IntegrationID: s.Integration.ID, Observed: accounttest.Start,
		Status: oracle.UserStatus{Found: oracle.Yes, Active: oracle.Yes, Locked: oracle.Yes},
	}
	if due := s.DueAt(accounttest.Start.Add(2 * time.Minute)); !due.Equal(slot) {
		t.Errorf("due at %v, want %v", due, slot)
	}
}
