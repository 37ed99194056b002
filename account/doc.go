// Package account decides: what is known of an Oracle account, and what follows from it. Values in, now in, a value out, without
// exception: it reads no clock, no storage and no network, and what status shows, what a dry run predicts and what the engine does
// come from the same functions.
//
// It is also the map of the project. Its terms, each with the type or function that it names:
//
//	integration       one Oracle user on one pod, as an application uses it           Integration
//	pair              an integration with a second account, the standby               Snapshot.Standby
//	account, user     who logs in: a user name on a pod, whoever uses it              ID
//	directory         where a pod's accounts are looked up, and passwords are set     Directory
//	observation       what a directory said of a user, and when                       Observation
//	login ledger      the logins of one account that Oracle may count against it      Ledger
//	charge            one of those logins                                             Charge
//	guard             says whether a login may be spent                               Allow
//	hold              the time after a refusal in which the engine does not log in    HoldOf
//	ping              a request without a password, to see whether a pod answers      Decision.Ping
//	verification      a login that tests a password, and what it came to              Verification
//	record            what the checks of an integration found                         Record
//	verdict           the state of an integration, and why                            Judge
//	reason            the why, from a closed list                                     Reason
//	reported state    the verdict as it was last stored; a change of it is an event   ReportedState
//	snapshot          everything that a decision about an integration needs           Snapshot
//	access            how applications get in: by a password, by tokens, or by both   Access
//	signer            a key that an identity domain trusts to name users              Signer
//	credential        an integration or directory with every password that may be     Credential
//	                  live, and how far its rotation is
//	candidate         a password that Oracle was asked to set, and perhaps did        Candidate
//	method            who sets a password: a directory, or the user itself            Method
//	progress          how far a rotation is, with its phase                           Progress
//	revision          counts changes, so that nobody's is overwritten unseen: of an
//	                  entry, of what a login depends on (LoginRevision), of passwords
//	                  and phase (Credential.Revision)
//
// The phases of a rotation. What is stored before each arrow is enough for any process to go on:
//
//	idle --draw--> prepared --send--> sent --Oracle says that it is set--> verified by a login --> idle, with the new password
//	                  |                 |                                        |
//	                  |                 +--no answer--> settled after its        +--no login can tell--> unverified
//	                  |                 |               deadline, by logins            (served, once a login verified
//	                  |                 |                     |                         an earlier rotation)
//	                  +--refused--------+--refused--> idle    +--no login tells--> unresolved: a person says which is live
//
// To change something:
//
//	a field of a policy               Policy with DefaultPolicy and Validate in policy.go, and a row of backend/path_policies.go,
//	                                  which says what else
//	a reason, or its words            reason.go: a constant with its meaning, and a row; verdict.go: the rule that finds it; then
//	                                  make docs. A new cause of a state stands in its runbook page, in deploy/prometheus and in
//	                                  agent/page/words.go, too
//	when a login may be spent         guard.go; lag.go for what follows a lock
//	when something is checked         Policy.NextSlot in schedule.go is what the schedule says, Snapshot.DueAt that with pauses,
//	                                  holds and earlier tries, Snapshot.Due that with rotations. A directory that was silent is
//	                                  asked again with the next check
//	access by tokens                  signer.go and token.go; reason_token.go for its words
//	what a check makes of an answer   checked.go
//	what becomes of passwords         passwords.go and credential.go
//	how Oracle is asked               package oracle
//	what is done, in which order      package rotation: check.go, login.go (look.go: directories), rotate.go, settle.go, write.go
//	a stored field, a kind of entry   package rotation/store; CONTRIBUTING.md lists the steps
//	key renewal, the token cache      package rotation/tokens
//	what an operator can say          package backend: one path_NOUN.go for each path
//	what the agent shows and sends    package agent and those below it
package account
