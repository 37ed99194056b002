package byhand

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/output"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// lastReadTimeout limits the final read of the status, which is made even after the command was interrupted.
const lastReadTimeout = 10 * time.Second

// conclude says how the run has ended, and returns the exit code. It reads the status again, because a write whose answer was lost may
// have been applied.
func (c *passwordChange) conclude(ctx context.Context, err error) int {
	failed := err != nil && !errors.Is(err, context.Canceled) && !errors.Is(err, io.EOF)
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		c.sayf("Stopped: the command's time limit has passed.")
	} else if failed {
		c.sayf("Stopped: %v.", err)
	}

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastReadTimeout)
	defer cancel()

	again := "run `" + shell.Mount(c.mount).ChangePassword(c.name) + "`"
	if err := c.refresh(ctx); err != nil {
		cause := clock.ReadableIn(err.Error())
		c.showLastLine(fmt.Sprintf("It is not known what applications get from %s (%s). To continue, %s.", c.name, cause, again))
		return output.ExitUnknown
	}

	s := c.status
	if s.Disabled {
		if end := c.storedUnlockWaitEnd(); c.now().Before(end) {
			again += ", which waits until " + clock.Readable(end)
		}
		c.showLastLine(fmt.Sprintf("Applications get nothing, because %s is disabled. To continue, %s.", c.name, again))
		return output.ExitCritical
	}

	if c.verified || c.reenabledIntegration {
		return c.showFinalResult()
	}

	c.showLastLine(fmt.Sprintf("Applications get what Vault has stored, because %s is enabled. To change its password, %s.", c.name, again))
	if failed {
		return output.ExitUnknown
	}
	return output.ExitWarning
}

// showFinalResult says which password applications get, after a run that has verified the password or enabled the integration. It returns
// the exit code.
func (c *passwordChange) showFinalResult() int {
	s := c.status
	if !s.OK() {
		c.sayf("The state is %s: %s", s.State, s.Message)
	}

	served := "the verified password"
	if !c.verified {
		served = "an unverified password"
	}
	if s.Expiry != nil {
		served += ", which expires on " + clock.Readable(*s.Expiry) + account.OrEarlierSuffix(s.ExpiryFromAssumedAge(clock.Now()))
	}
	c.showLastLine("Applications get " + served + ".")

	if !c.verified || !s.NeedsNoRepair() {
		return output.ExitWarning
	}
	return output.ExitOK
}

// showLastLine shows what applications get, together with the mount and the pod.
func (c *passwordChange) showLastLine(text string) {
	c.person.ShowHeading(text + " " + estate.ResultLocationText(c.location))
}
