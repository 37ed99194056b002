// Package jobs runs work that outlives a request, and stops it when the mount shuts down.
package jobs
