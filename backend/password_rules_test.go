package backend_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// A rotation keeps the rules of the identity domain as they are when it sends the password, by whatever the password is drawn.
func TestRotationsKeepTheDomainsRules(t *testing.T) {
	t.Parallel()
	type rules = oraclesim.DomainRules
	for name, test := range map[string]struct {
		checked rules  // in force at the last check
		rotated *rules // and since; nil: the same
		policy  map[string]any
	}{
		"lists with commas":            {checked: rules{RequiredChars: "#,@", DisallowedChars: "<,>,&"}},
		"none repeated of 64":          {checked: rules{MaxRepeatedChars: 1}, policy: map[string]any{"password_length": 64}},
		"none repeated, by Vault":      {checked: rules{MaxRepeatedChars: 1}, policy: map[string]any{"password_policy": "oracle"}},
		"changed since the last check": {rotated: &rules{MinNumerals: 10}},
		"changed to lists with commas": {checked: rules{MinNumerals: 10}, rotated: &rules{RequiredChars: "#,@", DisallowedChars: "<,>,&"}},
		"changed, and drawn by Vault":  {rotated: &rules{MinNumerals: 6}, policy: map[string]any{"password_policy": "oracle"}},
		"changed, and not kept before": {checked: rules{MinNumerals: 23}, rotated: &rules{MinLength: 8}, policy: map[string]any{"password_length": 24}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "domain")
			m.VaultPolicy("oracle", func() (string, error) {
				return anyOf("abcdefghijkmnopqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789#@-_", 24), nil
			})
			if test.policy != nil {
				m.Ok(logical.UpdateOperation, "policies/default", test.policy)
			}
			m.Sim.Pod().Domain.SetDomainRules(test.checked)
			m.Check()
			if test.rotated != nil {
				m.Sim.Pod().Domain.SetDomainRules(*test.rotated)
			}
			for range 3 {
				m.Rotate()
			}
		})
	}
}

// anyOf draws characters, some more than once.
func anyOf(characters string, length int) string {
	var b strings.Builder
	for range length {
		b.WriteByte(characters[rand.IntN(len(characters))])
	}
	return b.String()
}
