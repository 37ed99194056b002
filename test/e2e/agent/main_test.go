//go:build e2e

package agent_test

import (
	"os"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

func TestMain(m *testing.M) { os.Exit(e2etest.Run(m)) }
