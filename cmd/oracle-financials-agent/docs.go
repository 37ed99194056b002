package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"
)

// docsCommand returns the hidden command with which packagers generate manual pages.
func docsCommand() *cobra.Command {
	docs := &cobra.Command{
		Use:    "docs",
		Short:  "Write documentation",
		Hidden: true,
		Args:   noSuchCommand,
		RunE:   func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}

	docs.AddCommand(&cobra.Command{
		Use:     "man DIRECTORY",
		Short:   "Write a manual page for every command into a directory",
		Example: `  oracle-financials-agent docs man /usr/local/share/man/man1`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 {
				return fmt.Errorf("docs man needs one existing directory for the pages")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			build := buildVersion()
			header := &doc.GenManHeader{
				Section: "1",
				Source:  program + " " + build.Version,
				Manual:  "Oracle Financials for Vault",
			}
			if built, err := time.Parse(time.RFC3339, build.BuildTime); err == nil {
				header.Date = &built // keeps the pages reproducible
			}

			if err := doc.GenManTree(cmd.Root(), header, args[0]); err != nil {
				return fmt.Errorf("write the manual pages: %w", err)
			}
			return nil
		},
	})

	return docs
}
