// Package playbooks plays seeded stories of ordinary writes, and judges them by the simulated pod's own state. Its tests need the build
// tag sim.
package playbooks
