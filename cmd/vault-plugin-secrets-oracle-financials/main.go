// Command vault-plugin-secrets-oracle-financials is the secrets engine. Vault starts it; see the README.
package main

import (
	"fmt"
	"os"

	"vault-plugin-secrets-oracle-financials/plugin"
)

const usage = `Usage: ` + plugin.Name + ` [-version | -help]

This is the Oracle Financials secrets engine. Vault starts it after you have registered
it, as docs/install.md explains. You can run it yourself with one of these flags:

  -version   print the name and version
  -help      print this text

It also accepts the TLS flags of all Vault plugins, which only Vault before 1.12 needs:
-ca-cert, -ca-path, -client-cert, -client-key, -tls-server-name and -tls-skip-verify.
`

func main() {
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
