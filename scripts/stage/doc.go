// Package stage starts the servers of `make demo` and `make dev`: a real Vault in dev mode with the plugin in its plugin
// directory, and a simulated Oracle pod in a separate process. It also creates a working directory with the files that the
// commands name, so that command lines stay short.
//
// Commands run exactly as a person would type them. All processes end with Close, or with the process that called Open.
//
//	s, err := stage.Open(ctx, "demo")
//	...
//	defer s.Close()
//	result, err := s.Run(ctx, "vault read oracle-financials/status/gl-prod")
package stage
