// Package installation simulates whole installations for years of fake time, and asserts the guarantees of docs/guarantees.md on
// what applications experience. Its tests need the build tag sim.
package installation
