// Command vault-plugin-secrets-oracle-financials is the secrets engine. Vault starts it; see the README.
package main

import (
	"flag"
	"fmt"
	"os"
	"strings"

	"vault-plugin-secrets-oracle-financials/plugin"
)

const usage = `Usage: ` + plugin.Name + ` [-version | -copy-to DIR | -help]

This is the Oracle Financials secrets engine. Vault starts it after you have registered
it, as docs/install.md explains. You can run it yourself with one of these flags:

  -version       print the name and version
  -copy-to DIR   copy this binary to DIR/NAME-VERSION, as an init container does
  -help          print this text

It also accepts the TLS flags of all Vault plugins, which only Vault before 1.12 needs:
-ca-cert, -ca-path, -client-cert, -client-key, -tls-server-name and -tls-skip-verify.
`

func main() {
	if len(os.Args) > 1 && strings.HasPrefix(strings.TrimLeft(os.Args[1], "-"), "copy-to") {
		os.Exit(copyTo(os.Args[1:]))
	}

	if len(os.Args) == 2 {
		switch os.Args[1] {
		case "-version", "--version":
			fmt.Println(plugin.Name, plugin.Version().Version)
			return
		case "-h", "-help", "--help":
			fmt.Print(usage)
			return
		}
	}

	if err := plugin.Serve(os.Args[1:]); err != nil {
		// Print to standard output, because Vault logs the first line of that output and shows it to whoever enables the engine. Vault logs
		// plain text from standard error only at debug level.
		fmt.Println(plugin.Name + ": " + err.Error())
		os.Exit(1)
	}
}

// copyTo handles the flag -copy-to, and returns the exit code.
func copyTo(args []string) int {
	flags := flag.NewFlagSet(plugin.Name, flag.ContinueOnError)
	flags.Usage = func() {}
	dir := flags.String("copy-to", "", "")
	if flags.Parse(args) != nil || *dir == "" || flags.NArg() > 0 {
		fmt.Fprint(os.Stderr, usage)
		return 2
	}

	path, err := plugin.CopyTo(*dir)
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s: copy to %s: %v: name a directory that exists and that this user can write to\n", plugin.Name, *dir, err)
		return 1
	}

	fmt.Println(path)
	return 0
}
