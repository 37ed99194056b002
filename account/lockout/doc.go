// Package lockout keeps the engine from locking an Oracle account. Oracle locks an account after about five failed logins in a
// row. A [Ledger] records the logins that Oracle may count, and [Allow], the guard, decides from it whether to send another.
//
// All functions are pure. They take the time as an argument, and a method that changes a ledger returns a copy. Package rotation
// takes the account's mutex, asks the guard, stores the ledger and sends the login. The glossary in package account defines the terms.
//
// # The count
//
// Each user has one count, [Ledger.FailedLogins]: the charges and the failed logins that readers have reported. Nobody sends a login at
// a count of [MaxInARow], and the attempt before that is the spare one, which belongs to the person who repairs the account. If the
// directory counted a refusal and shows the lock threshold, the guard uses Oracle's own numbers instead.
//
// # When a login is allowed
//
// A login is allowed unless one of these cases applies. The first that applies is the [Denial]. Nobody may log in if:
//
//  1. Another login may still reach Oracle: it has no answer, and its deadline is not yet five seconds past (DenyInFlight).
//  2. The directory shows that the account is locked (DenyLocked), or that one more refusal would lock it (DenyLastAttempt).
//  3. The count is MaxInARow (DenyRefusedInARow). For a rotation's own new password, the failed logins of readers do not count until
//     Oracle has refused a login of that rotation ([Ledger.ForRotatedPassword]).
//
// An operator may otherwise log in, even during a hold, unless:
//
//  4. Operators have caused OperatorLoginBudget charges within the last OperatorLoginWindow (DenyOperatorBudget).
//
// The engine may otherwise log in, unless:
//
//  5. The directory shows an inactive user or, after a refusal, another problem such as an expired password (DenyAccountUnable).
//  6. The engine has caused LoginFailureBudget charges (DenyHeldForPerson, or DenyUnansweredTooOften if it lacks the refusals for that).
//     If the count consists of these charges alone and none is a refusal, one more login follows after four hours, or after HoldPeriod if
//     that is shorter. With a HoldPeriod of zero, none follows.
//  7. Only the spare attempt is left, and the engine or an operator has already failed with the stored password (the denials of case 6).
//     This stops neither a rotation that is settling, nor the retry of case 8.
//  8. An unlock, a reactivation or a refused release was less than UnlockDelay ago, so Oracle may still refuse the right password
//     (DenyUnlockedWaiting). One login follows that delay, without waiting for the hold.
//  9. Oracle refused the stored password, and the hold that this started has not ended. No hold stops a rotation that is settling.
//
// There is one exception to cases 6, 7 and 9. If the stored password may work now, the engine may try it once on the operators' budget,
// after any delay of case 8. A rotation that is settling may not. The password may work after an operator has written one that Oracle has
// not just refused. It may also work if the directory shows a later password date, which counts only while more than the spare attempt is
// left.
//
// The engine's retry after a fault that may be short is also denied if it could be the last login of the budget (DenyHeldForPerson).
//
// A hold lasts HoldPeriod (DenyHeld), with two exceptions, of which the first wins:
//
//   - It has no end (DenyHeldForPerson) if HoldPeriod is zero.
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
// # When a proxy may log in
//
// Proxies and clients do not ask the guard. With each read of the password, [Readers.LoginLimit] tells them how many logins they may have in
// flight, so that the count stays within MaxInARow if all of those fail.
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
//     or of a password change that got no answer. A gateway's 502 or 504 is no answer.
//   - Oracle accepted a login: all earlier charges are removed. An accepted token removes only those of tokens.
//   - A reader reports an accepted login: the earlier charges of unanswered logins and of other passwords are removed
//     ([Ledger.AfterReaderLogin]).
//   - A directory that is known to count this user's logins shows an unlock, or, outside a hold, a count of 0 after it has
//     counted the refusals: the charges above its count are removed ([Ledger.WithObservation]).
//   - More than MaxInARow tokens were refused: the oldest is removed.
//   - An operator states that Oracle's count is 0 again: the charges of tokens, and all others from before OperatorLoginWindow, are
//     removed ([Ledger.AfterCountReset]).
//
// The failed logins of readers are dropped by that statement too, and by an accepted login or an unlock. A reactivation drops nothing.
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
