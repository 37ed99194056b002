// Package oneshot implements the agent's one-shot operations: reading statuses, checking or rotating an integration, and waiting
// for a sweep. It keeps no state.
//
// A failed request is reported beside the other results, so one mount or integration never hides the others.
package oneshot
