// Command bench measures the engine and the agent on a real Vault. It writes docs/contributors/benchmarks.md from page.md.tmpl, which also
// describes the method, and the planning figures in docs/guarantees.md from planning.md.tmpl. It needs Linux and a quiet machine. Run it
// with `make bench` from the root of the source tree.
//
// The flag -quick runs the parts at a small size and prints the results. Some parts run only if the flag -only names them.
package main
