package oracle_test

import (
	"flag"
	"os"
	"testing"

	"go.uber.org/goleak"

	"vault-plugin-secrets-oracle-financials/test/testenv"
)

// TestMain acts as the child process of the proxy tests if askVariable is set. Otherwise it runs the tests, and checks that none
// leaves a goroutine behind.
func TestMain(m *testing.M) {
	if place := os.Getenv(askVariable); place != "" {
		askThroughProxy(place)
		return
	}
	testenv.Clear()

	// Many tests sleep half a second before a retry, so run more of them at once than there are processors. The command line is
	// parsed later and can override this.
	if err := flag.Set("test.parallel", "16"); err != nil {
		panic(err)
	}
	goleak.VerifyTestMain(m)
}
