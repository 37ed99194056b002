// Command oracle-financials-agent monitors and manages the Oracle integration users in Vault. It runs single commands, a daemon
// with metrics and notifications, or a proxy. Run it with --help.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"
)

func main() { os.Exit(start()) }

// start runs the program with the process's arguments, streams and signals, and returns the exit code.
func start() int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	return run(ctx, os.Args[1:], process{environ: os.Getenv, in: os.Stdin, out: os.Stdout, err: os.Stderr})
}
