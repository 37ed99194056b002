package oneshot_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/test/testenv"
)

func TestMain(m *testing.M) {
	testenv.Clear()
	m.Run()
}
