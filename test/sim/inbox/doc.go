// Package inbox is a gallery of the mails that people get. Its test plays stories with the engine, the agent's notifier and a simulated pod,
// and compares every mail with the files in testdata. Two seeded searches play further stories, and judge them by the state of
// the pod: one the mails about overlapping faults, and one an operator who reads nothing else.
package inbox
