package setup

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/hashicorp/go-secure-stdlib/parseutil"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// secretIDLimits says when a secret ID ends. The role that setup creates has no limits, but one that Vault's administrators have made may.
type secretIDLimits struct {
	uses      int64     // the logins that are left, or 0 if they are not limited
	expiresAt time.Time // zero if it does not expire
}

// limitsOf returns the limits in Vault's data about a role or a secret ID. A lifetime counts from issuedAt.
func limitsOf(data map[string]any, issuedAt time.Time) secretIDLimits {
	var limits secretIDLimits
	limits.uses, _ = parseutil.ParseInt(data["secret_id_num_uses"]) // a missing field means no limit
	if lifetime, _ := parseutil.ParseDurationSecond(data["secret_id_ttl"]); lifetime > 0 {
		limits.expiresAt = issuedAt.Add(lifetime)
	}
	return limits
}

// endAfterTrial describes the end of the secret ID once setup has logged in with it, or returns "" if it has none.
func (l secretIDLimits) endAfterTrial() string {
	var ends []string
	if !l.expiresAt.IsZero() {
		ends = append(ends, "expires at "+clock.Stamp(l.expiresAt))
	}
	if l.uses > 0 {
		ends = append(ends, fmt.Sprintf("has %d of its logins left (each start or command of the agent uses one)", l.uses-1))
	}
	return strings.Join(ends, ", and ")
}

// lookUpSecretID returns the limits of the saved secret ID. It returns none if the person's token may not look it up, or if the file, the
// role or the secret ID is invalid. The trial then names the cause.
func (r *run) lookUpSecretID(ctx context.Context) secretIDLimits {
	saved, err := config.ReadSecret(r.file(secretIDFile))
	if err != nil {
		return secretIDLimits{}
	}
	found, err := r.send(ctx, r.Vault, r.rolePath()+"/secret-id/lookup", map[string]any{"secret_id": saved.Reveal()})
	if err != nil {
		return secretIDLimits{}
	}

	created, _ := found["creation_time"].(string)
	issuedAt, _ := time.Parse(time.RFC3339, created) // Vault always sends it
	return limitsOf(found, issuedAt)
}
