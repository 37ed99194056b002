// Package notify decides which notifications each receiver gets, and delivers them reliably. Package receiver formats them.
//
// The decisions are pure functions. FindingsOf finds the current problems, called incidents. NextMessages compares them with a SentLog, the
// record of what a receiver has been told. A message is stored before it is sent, and stays stored until the receiver accepts it. After a
// crash the message is sent again with the same ID.
//
// The files follow a notification from the snapshot to the receiver:
//
//	what is wrong               findings*.go build the types of incident.go
//	test or production          titles.go puts the mount and the server into titles and IDs
//	tasks that take weeks       list.go has what deadline.go and undated.go share
//	who hears of it             match.go finds a receiver's scope, and findings_scope.go narrows the findings to it
//	which messages are due      plan.go calls announce.go, group*.go, failed_repair.go, outage.go, resolve.go, expiry.go and roles.go
//	what a receiver knows       sent_log.go; cooldown.go limits messages about a problem that comes and goes
//	why an alert has ended      outcome.go
//	what Alertmanager needs     resend.go rebuilds the open alerts, and refresh.go resends them
//	what is stored              state.go, store.go and disk.go
//	delivery                    notifier.go queues the messages; deliver.go, queue.go and probe.go send and retry them
package notify
