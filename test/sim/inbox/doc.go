// Package inbox is a gallery of the mails that people get. Its test plays stories with the engine, the agent's notifier and a simulated pod,
// and compares every mail with the files in testdata. A seeded search plays further stories, and judges them by the state of the pod.
package inbox
