// Package account holds the engine's knowledge of Oracle accounts and the decisions that follow from it. Its functions are pure:
// they take the current time as an argument and use no storage or network. The status, dry runs and the engine's actions all come
// from the same functions. The lockout guard, which decides whether a login may be sent, is in package lockout, and the
// advice is in package wording.
//
// # Glossary
//
// These are the project's own terms, in all packages. Each has its meaning, its declaration and, where there is one, Vault's equivalent.
//
// A write and a check need only these fifteen, which docs/contributors/design/README.md shows for one user:
//
//	integration      one Oracle user on one pod, as an application uses it                     Integration
//	                 in Vault: a static role
//	account, user    a user name on a pod, whichever entry uses it                             ID
//	entry            a stored integration, directory, signer or policy                         store.Reference
//	policy           the schedule and the limits that integrations share                       Policy
//	                 in Vault: a static role's rotation fields; an ACL is a "Vault policy"
//	directory        a service that looks up a pod's users and sets their passwords            Directory
//	                 in Vault: a database connection, config/NAME
//	verification     a login that tests a password, and its result                             Verification
//	                 in Vault: what verify_connection asks of a write
//	survey           the requests of one login, which read a row of each module                oracle.Client.Survey
//	record           the results of an integration's checks                                    Record
//	ledger           an account's logins that Oracle may count towards a lock                  lockout.Ledger
//	charge           one login in the ledger: pending, refused or unanswered                   lockout.Charge
//	guard            the rules that decide whether a login may be sent                         lockout.Allow
//	refusal          a 401 for the stored password; the manual says that Oracle "rejects" it   Snapshot.Refusal
//	hold             the time after a refusal in which the engine does not log in              lockout.HoldOf
//	snapshot         all inputs of a decision about an integration                             Snapshot
//	                 in Vault: unrelated to a snapshot of raft
//	verdict          the state of an integration, with its reason and severity                 Judge
//
// Entries and users:
//
//	pair             an integration with a second account, the standby                         Snapshot.Standby
//	                 in Vault: a standby is a node; here that is a "standby node"
//	watched user     an integration without any login, known only through its identity domain  Integration.Watched
//	side             one account of a pair: the current one or the standby                     Side
//	owner            the team that answers for an integration; a PasswordOwner is an entry     store.IntegrationEntry.Owner
//	reader           a Vault identity that read the password, and may report failed logins     store.PasswordReader
//	                 in Vault: an entity
//	access           whether applications use a password, tokens or both                       AccessKind
//	signer           a key that an identity domain trusts to request users' tokens             Signer
//	client secret    what an integration without a signer requests its own tokens with         ClientSecretInfo
//	kind of login    by a password, a signer or a client secret                                LoginKind
//	pin, bind        to store which pods a signer or directory serves                          store.Store.BindDirectoryPods
//	move             an administrator's approval of a pod's new URL or CA                      store.MoveApproval
//	migration        the change of an integration from a password to tokens                    estate.MigrationStep
//
// Logins and lockout:
//
//	count            a user's charges, plus the failed logins that readers report              lockout.Ledger.FailedLogins
//	replica          a proxy or client that sends its ID, and shares the count with others     lockout.Readers
//	spare attempt    the fourth failed login, which is kept for the person who repairs         lockout.Ledger.AtSpareAttempt
//	denial           the guard's reason not to send a login                                    lockout.Denial
//	initiator        who wants a login, such as the engine or an operator                      lockout.Initiator
//	budget           the charges that the engine, or operators, may cause                      lockout.Limits
//	release          an operator's request to log in despite a hold                            rotation.TriggerRelease
//	ping             a request without a password, to see whether a pod answers                lockout.Decision.PingFirst
//	lookup           a question to a directory about one user                                  oracle.LookupResult
//	observation      the result of a lookup, as the ledger keeps it                            lockout.Observation
//	previous rules   a domain's password policy as last read, while it is unreadable           lockout.Observation.RulesFromEarlierLookup
//	revision         a counter that detects concurrent changes and outdated results            RotationState.Revision
//	subject          the integration and the revision of its login that a result is about      lockout.Subject
//
// Checks and states:
//
//	sweep            a run of the checks and rotations that are due                            sweep.Sweeper
//	                 in Vault: the database engine's rotation queue
//	slot             the time of a scheduled check, before holds and pauses move it            Snapshot.NextCheckSlot
//	permit           the right of one job to send requests to Oracle                           sweep.Permit
//	pause            a time without scheduled checks, set by an operator                       Integration.PausedUntil
//	probe            a REST resource that shows whether a user can read a module               oracle.ModuleProbes
//	finding          the result of a survey for one module                                     oracle.Finding
//	reason           the machine-readable cause of a state                                     Reason
//	severity         how urgent a reason is: critical, warning, unknown or ok                  Severity
//	advice           a message, the command that repairs the state, and warnings               wording.Advice
//	diagnosis        the parts from which advice is put together                               wording.diagnosis
//	reported state   the last stored verdict; each change of it is a history event             ReportedState
//
// Passwords:
//
//	credential       an entry's possibly valid passwords and its rotation state                Credential
//	                 in Vault: what applications read; here that is the stored password
//	candidate        a password that Oracle was asked to set and may have set                  Candidate
//	                 in Vault: a WAL entry of a static role
//	managed          an integration whose applications are known to follow rotations           Snapshot.ApplicationsFollowRotations
//	method           whether a directory or the user itself sets the password                  RotationMethod
//	progress         the state of a running rotation                                           RotationProgress
//	settle           to find out which password is valid after an unfinished rotation          rotation.Rotator.settle
//	                 in Vault: the replay of a WAL entry
//	reconcile        to settle by an operator's word on which password is valid                ReconcileAction
//	abandon          to end a rotation without changing the stored password                    Credential.AfterAbandonedRotation
//	unused password  one that nobody has read for 35 days, while tokens were read              Snapshot.PasswordUnused
//	proved move      tokens, and no password, were read throughout the last 35 days            Snapshot.MoveProved
//	withheld         a password that readers do not get, because it is known not to work       Snapshot.PasswordWithheld
//	retirement       the removal of the password of an integration whose tokens work           Integration.NoPassword
//	invalidation     a reset to a password that nobody knows, proved by one login              PasswordResetTarget
//	                 in Vault: unrelated to "invalidate", which is about caches
//	former user      a user whose password an integration no longer holds                      FormerUser
//	audit record     the mount's log of changes, rotations, key renewals and roles             AuditEvent
//	                 in Vault: unrelated to an audit device
//	gap              a time for which the audit record may lack events                         AuditRecordGap
//
// The agent:
//
//	estate           the entries of all mounts, as the agent last read them                    estate.Snapshot
//	fleet            the integrations that one bulk command acts on                            fleet.Selection
//	symptom          the facts about a problem by which it is grouped with others              estate.Symptom
//	incident         a problem that receivers are told about; Findings lists the current ones  notify.Incident
//	receiver         a destination of notifications, such as a mailbox or a chat               receiver.Receiver
//	sent log         what one receiver has been told                                           notify.SentLog
//
// Older words in stored JSON:
//
//	knock            whether the next login begins with a ping                                 lockout.Ledger.PingFirst
//	sighting         the ledger's observation                                                  lockout.Ledger.Observation
//	generation       the ledger's revision                                                     lockout.Ledger.Revision
//	basis            the revision of an entry's login                                          lockout.Subject.LoginRevision
//	person           an operator, also in some public codes                                    lockout.ByOperator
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
//	unresolved -> idle         an operator named the valid password, or a later login was accepted
//
// # Where to make a change
//
//	a policy field                    Policy, DefaultPolicy and Validate in policy.go, or lockout/limits.go; a row in backend/path_policies.go
//	a reason                          docs/contributors/recipes.md lists the steps
//	which of two problems is shown    verdict.go; verdict_rules.go has the conditions of the rules. Add a new problem to
//	                                  backend/problems_test.go, whose tests try it with the others
//	a password's date                 PasswordDateInput.Date in password_date.go; rotation/patch/password_date.go has the warnings
//	an unknown expiry, a freeze       expiry_unknown.go and freeze.go
//	an entry that cannot be read      rotation/store/unreadable.go finds it, and unreadable_needs.go what it stops
//	a message or an action            package wording
//	when a login is allowed           package lockout; rotation/attempt.go adds the rules for each kind of attempt, and
//	                                  hold.go in this package decides on a release, and outage.go on one that spends the last attempt
//	whether the password is refused   Snapshot.Refusal in refusal.go
//	whether a lock has ended          Ledger.LockEnded in lockout/unlock.go
//	when a check or rotation is due   schedule.go and next_rotation.go apply the policy; password_due.go and token_due.go add pauses,
//	                                  holds and retries to checks; Snapshot.NextSweepAction in due.go chooses the next action
//	what a write makes of an entry    package rotation/patch
//	what needs replace_user or force  rotation/patch/replace_user.go, rotation_confirm.go, backend/retire_guard.go, and generated.go and
//	                                  exclusions.go in rotation/store
//	which logins a write sends        planWrite in rotation/write_plan.go
//	a directory's or signer's status  directory_verdict.go and signer_verdict.go
//	how a check is recorded           check_result.go
//	what a success rests on           docs/contributors/design/README.md lists the functions
//	where a directory sets passwords  Directory.CheckAddressAllowed; rotation/store/directory_pods.go stores the addresses
//	restores and copies               password_ownership.go
//	what a round of lookups notices   lookup.go; rotation/lookup_round.go runs a round
//	the ttl of a password             ttl.go
//	candidates, old passwords         passwords.go and credential.go
//	token access                      token.go (records), token_due.go (when to check), wording/token.go
//	the end of password logins        passwords_ended.go decides, and wording/deadline.go has the advice
//	a password that nobody reads      usage.go and retirement.go decide, and wording/unused.go has the advice
//	a password that is not served     withheld.go
//	replicas of a proxy               lockout/readers.go; client/replicas.go is the reader's side
//	signers and key renewal           signer.go and signer_keys.go; package rotation/tokens runs the steps and caches tokens
//	watched users                     watched.go decides, and wording/watched.go has the advice; rotation/watch.go looks them up
//	a module's 403 in a write         rotation/write_modules.go
//	client secrets                    client_secret.go decides, and wording/client.go has the advice; rotation/write_client.go writes them
//	the audit record                  audit.go defines events; in rotation/store, audit_changes.go derives them and audit.go stores them
//	a password's age for the audit    audit_age.go; rotation/store/password_ages.go carries it through writes, and
//	                                  former_passwords.go keeps it after the password has left
//	locks, passwords set elsewhere    audit_lookup.go decides; rotation/store/audit_lookups.go records each once
//	gaps in the audit record          audit_gap.go; rotation/store/audit_gaps.go records them
//	moving a pod                      rotation/move.go and rotation/store/moves.go
//	retiring a password               backend/path_retire.go; rotation/invalidate.go makes the password unusable in Oracle
//	requests to Oracle                package oracle
//	the order of steps                package rotation: check.go, login.go, rotate*.go, settle.go and write.go
//	a stored field, a kind of entry   package rotation/store; docs/contributors/recipes.md lists the steps
//	the API                           package backend, with one path_NOUN.go for each path
//	the agent's output                package agent and its subpackages
package account
