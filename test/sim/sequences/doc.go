// Package sequences plays random sequences of actions against the engine and the simulator, and checks the promises listed in
// guard_test.go. Its tests need the build tag sim.
package sequences
