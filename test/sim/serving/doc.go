// Package serving plays seeded stories of locks, expiries, rotations and outages, and compares what creds/ serves with what the simulated
// pod accepts. Its tests need the build tag sim.
package serving
