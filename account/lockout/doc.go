// Package lockout keeps the engine from locking an Oracle account. Oracle locks an account after about five failed logins in a
// row. A [Ledger] records the logins that Oracle may count, and [Allow], the guard, decides from it whether to send another.
//
// All functions are pure. They take the time as an argument, and a method that changes a ledger returns a copy. Package rotation
// takes the account's mutex, asks the guard, stores the ledger and sends the login. The glossary in package account defines the terms.
//
// # When a login is allowed
//
// A login is allowed unless one of these cases applies. The first that applies is the [Denial]. Nobody may log in if:
//
//  1. Another login may still reach Oracle: it has no answer, and its deadline is not yet five seconds past (DenyInFlight).
//  2. The directory shows that the account is locked (DenyLocked), or that one more refusal would lock it (DenyLastAttempt).
//  3. The ledger has [MaxInARow] charges, not counting those before the end of a lock that the directory still shows (DenyRefusedInARow).
//     This limit does not apply if the directory counted a refusal and shows the lock threshold, because case 2 then has Oracle's
//     own numbers.
//
// An operator may otherwise log in, even during a hold, unless:
//
//  4. Operators have caused OperatorLoginBudget charges within the last OperatorLoginWindow (DenyOperatorBudget).
//
// A release is also denied if a refusal and the failed logins of readers leave at most one attempt ([Ledger.ReaderFailuresRiskLock],
// DenyRefusedInARow), and the retry of case 8 is then cancelled. Package rotation lets a release pass as any operator's login if another
// user of the pod shows that an outage is over.
//
// The engine may otherwise log in, unless:
//
//  5. The directory shows an inactive user or, after a refusal, another problem such as an expired password (DenyAccountUnable).
//  6. The engine has caused LoginFailureBudget charges (DenyHeldForPerson, or DenyUnansweredTooOften if the ledger has fewer refusals than that).
//  7. The charges and the failed logins of readers add up to more than MaxInARow, and no unlock or release has followed
//     (DenyHeldForPerson). If no charge is a refusal, a sum of MaxInARow is enough, even after an unlock (DenyUnansweredTooOften). At most three
//     failures of readers count, and none once the directory has counted a refusal.
//  8. An unlock, a reactivation or a refused release was less than UnlockDelay ago, so Oracle may still refuse the right password
//     (DenyUnlockedWaiting). One login follows that delay, without waiting for the hold.
//  9. Oracle refused the stored password, and the hold that this started has not ended. No hold stops a rotation that is settling.
//
// There is one exception to cases 6, 7 and 9. After an operator has written a new password that Oracle has not just refused, the
// engine may try it once on the operators' budget, after any delay of case 8. A rotation that is settling may not.
//
// The engine's retry after a fault that may be short is also denied if it could be the last login of the budget (DenyHeldForPerson).
//
// A hold lasts HoldPeriod (DenyHeld), with two exceptions, of which the first wins:
//
//   - It has no end (DenyHeldForPerson) if HoldPeriod is zero, or if the sum of case 7 is MaxInARow.
//   - It lasts at most an hour if the directory counted the refusal and shows no risk of a lock, unless the retry after an unlock was
//     refused ([Ledger.OutageRetryAt]).
//
// The refusal of another password or of a token counts for a hold only while the stored password is one that Oracle has refused.
//
// After an unanswered login, an allowed login starts with a ping.
//
// Callers deny some logins that the guard would allow. Unless the operator insists, a write does not send a password that Oracle
// refused recently (DenyPasswordRefused) or that a rotation has replaced (DenyPasswordReplaced); the ledger remembers both. A check does not send
// a password that a running rotation may have replaced (DenyRotationUnderWay).
//
// # When a token is allowed
//
// Oracle may count a refused access token too, so [AllowToken] guards each one that a check sends. It denies a token while
// another login is in flight, if the directory shows one attempt left, and after MaxInARow charges since the last accepted token,
// unless a directory that counts this user's logins shows more than two attempts left. A lock or a hold denies no token. A refused
// token counts towards MaxInARow, but uses no budget.
//
// # When a charge is added and removed
//
// Each login is stored as a charge before it is sent, so that a crash cannot hide it. A reader's refused test of the password is
// a charge on the engine's budget too, unless the ledger has two already. Charges never expire. This package removes them in these
// cases:
//
//   - Nothing was sent, or Oracle answered anything but 401: that charge is removed ([WithOutcome]). So is the charge of a token
//     or of a password change that got no answer.
//   - Oracle accepted a login: all earlier charges are removed. An accepted token removes only those of tokens.
//   - A directory that is known to count this user's logins shows an unlock, or, outside a hold, a count of 0 after it has
//     counted the refusals: the charges above its count are removed ([Ledger.WithObservation]).
//   - More than MaxInARow tokens were refused: the oldest is removed.
//   - An operator states that Oracle's count is 0 again: the charges of tokens, and all others from before OperatorLoginWindow, are
//     removed ([Ledger.AfterCountReset]).
//
// The failed logins of readers are dropped by that statement too, and by an accepted login, an unlock or a reactivation.
//
// Package rotation also clears the charges at an address that a move has left, and before it checks a client secret.
//
// # When a directory is believed
//
// A directory's report counts until a later login or password outdates it ([Ledger.FreshStatus]). If it shows when a lock by failed
// logins began, that lock ends after the identity domain's lock duration, or after [LongestLock] if the domain's policy cannot be
// read, even if the directory still shows it ([Ledger.LockEnded]). That counts as an unlock in case 8. If Oracle refuses the login
// after the delay, the lock applies again.
package lockout
