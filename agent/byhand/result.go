package byhand

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/output"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// lastReadTimeout limits the read of the status after an interruption.
const lastReadTimeout = 10 * time.Second

// conclude says how the run has ended, and returns the exit code. It reads the status again, because a write whose answer was lost may
// have been applied.
func (c *change) conclude(ctx context.Context, err error) int {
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
		c.person.Step(fmt.Sprintf("It is not known what applications get from %s (%v). To continue, %s.", c.name, err, again))
		return output.ExitUnknown
	}
	s := c.status
	if s.Disabled {
		if until := c.unlockEnds(); !until.IsZero() {
			again += " after " + clock.Stamp(until) + ", and choose test"
		}
		c.person.Step(fmt.Sprintf("Applications get nothing, because %s is disabled. To continue, %s.", c.name, again))
		return output.ExitCritical
	}
	if c.verified || c.enabled {
		return c.concludeEnabled()
	}
	c.person.Step(fmt.Sprintf("Applications get what Vault has stored, because %s is enabled. To change its password, %s.", c.name, again))
	if failed {
		return output.ExitUnknown
	}
	return output.ExitWarning
}

// concludeEnabled is like conclude, for a run that has reached its end.
func (c *change) concludeEnabled() int {
	s := c.status
	if !s.OK() {
		c.sayf("The state is %s: %s", s.State, s.Message)
	}
	if !c.verified {
		c.person.Step(fmt.Sprintf("Applications get version %d of the password, which this command has not verified.", s.Version))
		return output.ExitWarning
	}
	c.person.Step(fmt.Sprintf("Applications get version %d of the password, which Oracle has accepted.", s.Version))
	if !s.OK() {
		return output.ExitWarning
	}
	return output.ExitOK
}
