// Package commandtest tests that the agent's commands have done at Oracle what their exit code says.
//
// The table in Commands states each command's promises, which follow docs/guarantees.md. Play runs a command on integrations of a given
// Shape and Way, against a simulated Oracle with a given Behaviour. It judges the command and the export by the simulator's state alone.
// The tests of cmd/oracle-financials-agent play every combination in fake time, and those of test/e2e/fleet use a real Vault.
package commandtest

import (
	"slices"
	"strings"
)

// A Command is a command line, the situation in which an operator runs it, and what it promises.
type Command struct {
	Name string

	// line is the command line. The command runs once for each integration if the line contains NAME, and otherwise once for all.
	// The pattern *.* selects the integrations of all cells.
	line string
	// after sets up the situation. It may be nil.
	after func(*world, *integration)
	// promises hold after exit code 0, and for each integration whose result is done or unchanged.
	promises []promise
	// always holds whatever the result is.
	always []promise
	// possible reports whether the command must succeed if Oracle obeys.
	possible func(Cell) bool
}

// Commands returns the table of commands. In addition to its row, every command promises that
//
//   - after success, what creds/ and token/ serve works at the pod;
//   - it locks no user, enables no disabled integration, and never resets a user that replace_user removed;
//   - a failure names the integration, and for the promise endsServed each user whose served password still logs in;
//   - its dry run changes nothing and agrees with the real run;
//   - it succeeds where possible once Oracle has recovered.
func Commands() []Command {
	const (
		rotate   = "rotate --all --before TIME --yes"
		replace  = "replace *.* --before TIME --yes"
		restore  = "recover *.* --pod POD --before TIME --yes"
		force    = "retire *.* --invalidate --force --yes"
		importIt = "import FILE"
	)

	type all = []promise
	return []Command{
		// name, command line, situation, promises after success, promises in any case, where it must succeed
		{"rotate", rotate, nil, all{rotatesOnce, provesPassword}, nil, canRotate},
		{"rotate-one", "rotate NAME --yes", nil, all{rotatesOnce, provesPassword}, nil, canRotateToOK},

		{"replace", replace, nil, all{endsServed, provesPassword}, nil, canReplace},
		{"replace-planted", replace, plantPasswords, all{endsServed, endsPlanted, provesPassword}, nil, canReset},
		{"recover", restore, nil, all{endsServed, provesPassword}, nil, canReset},
		{"recover-planted", restore, plantPasswords, all{endsServed, endsPlanted, provesPassword}, nil, canReset},

		{"retire", "retire --all --yes", stopReading, all{servesOnlyTokens}, all{changesNoPassword}, everywhere},
		{"retire-invalidate", "retire --all --invalidate --yes", stopReading, all{servesOnlyTokens, endsServed}, nil, canInvalidate},
		{"retire-force", force, plantPasswords, all{servesOnlyTokens, endsServed, endsPlanted}, nil, canInvalidate},

		{"move", "move pod --yes", permitMove, all{servesNewAddress, provesAccess}, all{changesNoPassword}, everywhere},
		{"release", "release --all", holdLogins, all{liftsHold}, all{changesNoPassword}, everywhere},

		{"set-disabled", "set --all disabled=true", nil, all{servesNothing}, all{changesNoPassword}, everywhere},
		{"set-date", "set --all password_set_time=TIME", nil, nil, all{changesNoPassword}, Cell.hasPassword},

		{"import-deleted", importIt, deleteEntry, all{servesImported, provesAccess}, all{changesNoPassword}, everywhere},
		{"import-changed", importIt, changeByHand, all{servesImported}, all{changesNoPassword}, Cell.hasPassword},
	}
}

func (c Command) is(verb string) bool { return strings.HasPrefix(c.line, verb+" ") }

// endsPasswords reports whether the command promises endsServed.
func (c Command) endsPasswords() bool {
	return c.is("replace") || c.is("recover") || strings.Contains(c.line, "--invalidate")
}

func everywhere(Cell) bool { return true }

// canRotate reports whether the engine can set the password, or has none to rotate.
func canRotate(c Cell) bool { return c.Way != ByHand || !c.hasPassword() }

// canRotateToOK is for the rotation of one named integration, whose exit code is that of the status. The status of a disabled
// integration is never ok, and that of a pair may warn about the age of its other password.
func canRotateToOK(c Cell) bool {
	return c.Way != ByHand && c.hasPassword() && c.Shape != Pair && c.Shape != Disabled
}

// canInvalidate reports whether a directory can reset every user whose password was served.
func canInvalidate(c Cell) bool { return c.hasDirectory() && c.Shape != ReplacedUser }

// canReset is like canInvalidate, but also holds if no password was ever served.
func canReset(c Cell) bool { return canInvalidate(c) || c.Shape == TokensOnly }

// canReplace is like canReset, but also holds if the only user knows its password and can set another.
func canReplace(c Cell) bool {
	return canReset(c) || c.Way == SelfManaged && slices.Contains([]Shape{Single, Disabled}, c.Shape)
}
