// Package account holds the engine's knowledge of Oracle accounts and the decisions that follow from it. Its functions are pure:
// they take the current time as an argument and use no storage or network. The status, dry runs and the engine's actions all come
// from the same functions. The lockout guard, which decides whether a login may be sent, is in package lockout, and all
// messages are in package wording.
//
// # Terms
//
//	integration      one Oracle user on one pod, as an application uses it                Integration
//	pair             an integration with a second account, the standby                    Snapshot.Standby
//	account, user    a user name on a pod, whichever entry uses it                        ID
//	directory        a service that looks up a pod's users and sets their passwords       Directory
//	observation      a directory's report about a user at one time                        lockout.Observation
//	previous rules   a domain's password policy as last read, while it is unreadable      lockout.Observation.UsesPreviousRules
//	ledger           an account's logins that Oracle may count towards a lock             lockout.Ledger
//	charge           one login in the ledger                                              lockout.Charge
//	guard            the rules that decide whether a login may be sent                    lockout.Allow
//	refusal          a 401 for the stored password, with no accepted login since          Snapshot.Refusal
//	hold             the time after a refusal in which the engine does not log in         lockout.HoldOf
//	ping             a request without a password, to see whether a pod answers           lockout.Decision.PingFirst
//	verification     a login that tests a password, and its result                        Verification
//	record           the results of an integration's checks                               Record
//	verdict          the state of an integration, with its reason and severity            Judge
//	reason           the machine-readable cause of a state                                Reason
//	severity         how urgent a reason is: critical, warning, unknown or ok             Severity
//	pause            a time without scheduled checks, set by an operator                  Integration.PausedUntil
//	advice           a message, the command that repairs the state, and warnings          wording.Advice
//	reported state   the last stored verdict; each change of it is a history event        ReportedState
//	snapshot         all inputs of a decision about an integration                        Snapshot
//	access           whether applications use a password, tokens or both                  Access
//	unused password  one that nobody has read for 35 days, while tokens were read         Snapshot.PasswordUnused
//	signer           a key that an identity domain trusts to request users' tokens        Signer
//	client secret    what an integration without a signer requests its own tokens with    Client
//	kind of login    by a password, a signer or a client secret                           LoginKind
//	credential       an entry's possibly valid passwords and its rotation state           Credential
//	candidate        a password that Oracle was asked to set and may have set             Candidate
//	managed          an integration whose applications are known to follow rotations      Snapshot.ApplicationsFollowRotations
//	method           whether a directory or the user itself sets the password             Method
//	progress         the state of a running rotation                                      Progress
//	settle           to find out which password is valid after an unfinished rotation     Snapshot.RotationResumesAt
//	abandon          to end a rotation without changing the stored password               Credential.AfterAbandonedRotation
//	revision         a counter that detects concurrent changes and outdated results       Rotations.Revision, lockout.Subject
//	audit record     the mount's log of changes, rotations, key renewals and roles        AuditEvent
//	move             an administrator's approval of a pod's new URL or CA                 store.MoveApproval
//	retirement       the removal of the password of an integration whose tokens work      Integration.NoPassword
//	invalidation     a reset to a password that nobody knows, proved by one login         ResetTarget
//	former user      a user whose password an integration no longer holds                 FormerUser
//
// # Phases of a rotation
//
// The state is stored before each step, so that any process can resume the rotation.
//
//	idle       -> prepared     a new password is generated and stored
//	prepared   -> sent         the password change is about to be sent
//	prepared   -> idle         the rotation failed before anything was sent
//	sent       -> idle         Oracle refused the change, or a login showed which password is valid; without an answer, the
//	                           logins wait for the request's deadline
//	sent       -> unverified   Oracle confirmed the change, but no login has verified the new password; see Credential.AfterUnverifiedChange
//	sent       -> unresolved   no login can tell which password is valid, so an operator has to name it
//	unverified -> idle         a later login verified the new password, or Oracle refused it again
//
// # Where to make a change
//
//	a policy field                    Policy, DefaultPolicy and Validate in policy.go; a row in backend/path_policies.go
//	a reason                          docs/contributors/recipes.md lists the steps
//	which of two problems is shown    verdict.go; verdict_rules.go has the conditions of the rules. Add a new problem to
//	                                  backend/problems_test.go, whose tests try it with the others
//	a password's date                 PasswordDateInput.Date in password_date.go; rotation/patch/password_date.go has the warnings
//	a message or an action            package wording
//	when a login is allowed           package lockout; rotation/attempt.go adds the rules for each kind of attempt, and
//	                                  hold.go decides on a release, and outage.go on one that spends the last attempt
//	whether the password is refused   Snapshot.Refusal in refusal.go
//	whether a lock has ended          Ledger.LockEnded in lockout/unlock.go
//	when a check or rotation is due   schedule.go and next_rotation.go apply the policy; password_due.go and token_due.go add pauses,
//	                                  holds and retries to checks; Snapshot.NextSweepAction in due.go chooses the next action
//	what a write makes of an entry    package rotation/patch
//	which logins a write sends        planWrite in rotation/write_plan.go
//	how a check is recorded           check_result.go
//	what a success rests on           docs/contributors/design/evidence.md lists the functions
//	where a directory sets passwords  Directory.PermitsAddress; rotation/store/directory_pods.go stores the addresses
//	restores and copies               password_ownership.go
//	what a round of lookups notices   lookup.go; rotation/lookup_schedule.go runs the rounds
//	the ttl of a password             ttl.go
//	candidates, old passwords         passwords.go and credential.go
//	token access                      token.go (records), token_due.go (when to check), wording/token.go
//	the end of password logins        passwords_ended.go decides, and wording/deadline.go has the advice
//	a password that nobody reads      Snapshot.PasswordUnused; retirement.go decides, and wording/unused.go has the advice
//	signers and key renewal           signer.go and signer_keys.go; package rotation/tokens runs the steps and caches tokens
//	client secrets                    client_secret.go decides, and wording/client.go has the advice; rotation/write_client.go writes them
//	the audit record                  audit.go defines events; in rotation/store, audit_changes.go derives them and audit.go stores them
//	a password's age for the audit    audit_age.go; rotation/store/password_ages.go carries it through writes, and
//	                                  former_passwords.go keeps it after the password has left
//	gaps in the audit record          audit_gap.go; rotation/store/audit_gaps.go records them
//	moving a pod                      rotation/move.go and rotation/store/moves.go
//	retiring a password               backend/path_retire.go; rotation/invalidate.go makes the password unusable in Oracle
//	requests to Oracle                package oracle
//	the order of steps                package rotation: check.go, login.go, rotate*.go, settle.go and write.go
//	a stored field, a kind of entry   package rotation/store; docs/contributors/recipes.md lists the steps
//	the API                           package backend, with one path_NOUN.go for each path
//	the agent's output                package agent and its subpackages
package account
