package setup

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/test/testenv"
)

func TestMain(m *testing.M) {
	testenv.Clear()
	m.Run()
}
