// Command oracle-financials-sim serves a simulated Oracle Fusion pod, or controls a running one.
//
// It is for tests, demonstrations and development. Package oraclesim describes the simulation. Run the command with --help for usage.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code := run(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}
