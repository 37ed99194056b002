// Package output formats the results of the agent's commands as tables, JSON or Nagios text, and chooses their exit codes.
//
// It sends no requests and shows the engine's verdicts unchanged. It removes control characters from untrusted text before that
// text reaches a terminal or a monitoring system.
package output
