package oracle_test

import (
	"os"
	"testing"

	"go.uber.org/goleak"
)

// TestMain acts as the child process of the proxy tests if askVariable is set. Otherwise it runs the tests, and checks that none
// leaves a goroutine behind.
func TestMain(m *testing.M) {
	if place := os.Getenv(askVariable); place != "" {
		askThroughProxy(place)
		return
	}
	goleak.VerifyTestMain(m)
}
