package checks_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// Another process gave the integration another user, and memory did not know. A check within the engine's budget is made
// once more, of the user who is stored; who forces a login meant the user before, whose refused logins they had weighed, and
// is told.
func TestACheckOfAnotherUserThanMemoryKnew(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		by      account.Initiator
		forGood bool
		loads   int
		logins  int
		err     error
	}{
		"the engine's own is made of the other": {account.ByEngine, false, 2, 1, nil},
		"but not over and over":                 {account.ByEngine, true, 2, 0, rotation.ErrOtherAccount},
		"a person's is not":                     {account.ByPerson, false, 1, 0, rotation.ErrOtherAccount},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				one := recent("gl")
				one.Integration.Username = "before"
				db, loads := newStorage(t, one), 0
				db.before(func(ctx context.Context, op rotationtest.Op) error {
					// The store's own reads, which refresh its cache, have a shorter deadline than the check's.
					if deadline, _ := ctx.Deadline(); op.In("integration") && time.Until(deadline) > jobs.SaveTimeout {
						if loads++; loads == 1 || tt.forGood && loads < 10 { // an endless loop must not hang the test
							db.EditIntegration("gl", func(e *store.IntegrationEntry) { e.Username = fmt.Sprint("API_", loads) })
						}
					}
					return nil
				})
				pod := &fakePod{}
				checker := rotation.NewChecker(db.node.Store, rotation.NewVerifier(pod, db.node.Store), pod, nil)
				ctx, cancel := context.WithTimeout(t.Context(), 36*time.Second)
				defer cancel()
				if _, err := checker.Check(ctx, "gl", rotation.CheckOptions{By: tt.by}); !errors.Is(err, tt.err) {
					t.Errorf("it ended with %v, want %v", err, tt.err)
				}
				if loads != tt.loads || pod.surveys != tt.logins {
					t.Errorf("it was loaded %d times for %d logins, want %d for %d", loads, pod.surveys, tt.loads, tt.logins)
				}
				if l := db.ledger(one); len(l.Charges) > 0 {
					t.Errorf("the user before was charged: %+v", l)
				}
				if tt.forGood {
					return
				}
				if _, err := checker.Check(ctx, "gl", rotation.CheckOptions{By: tt.by}); err != nil || pod.surveys == 0 {
					t.Errorf("asked again, it ended with %v after %d logins", err, pod.surveys)
				}
			})
		})
	}
}
