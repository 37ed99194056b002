// Package fleet implements the commands that act on many integrations.
//
// A Selection picks the integrations, a command builds a Task for each, and a Runner runs the tasks and returns a Report.
// Commands keep no files. Each task decides from the state in Vault whether work remains, so an interrupted command can be run
// again from any machine.
package fleet
