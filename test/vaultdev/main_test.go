package vaultdev_test

import (
	"testing"

	"go.uber.org/goleak"

	"vault-plugin-secrets-oracle-financials/test/testenv"
)

func TestMain(m *testing.M) {
	testenv.Clear()
	goleak.VerifyTestMain(m)
}
