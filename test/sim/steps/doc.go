// Package steps brings the engine into each state that the status page's steps distinguish, and runs the commands that the page then
// offers. Its tests need the build tag sim.
package steps
