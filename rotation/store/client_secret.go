package store

import (
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// A ClientEntry is the client secret of an integration, whose Username is the client ID. It is apart from the passwords, so that no
// login can send it to a pod:
//
//	{"storage_version": 4, "username": "4f5a6b", "no_password": true,
//	 "client": {"revision": "K7QD", "secret": "idcscs-1", "url": "https://idcs.example", "scope": "urn:opc:resource:consumer::all",
//	  "set_time": "2027-01-04T09:00:00Z", "set_source": "assumed", "age": {"held_since": "2027-01-04T09:00:00Z", "source": "assumed"}}}
type ClientEntry struct {
	// Revision ties cached tokens and check results to this secret. It is random rather than a counter, so that the tokens and results of a
	// failed write never apply to the next write.
	Revision      string           `json:"revision"`
	Secret        secret.Stored    `json:"secret"`
	DomainURL     string           `json:"url"` // the identity domain's address
	Scope         string           `json:"scope"`
	SetTime       time.Time        `json:"set_time"`
	SetTimeSource string           `json:"set_source"`
	PreviousSetAt time.Time        `json:"previous_set,omitzero"` // the date of the last secret that worked before this one
	Age           account.AuditAge `json:"age,omitzero"`          // the secret's age for the audit, which a write cannot reset
}

// HasTokens reports whether the integration has a signer or a client secret.
func (e IntegrationEntry) HasTokens() bool { return e.Signer != "" || e.Client != nil }

// ClientSecretRevision returns the revision of the client secret, or "" if there is none.
func (e IntegrationEntry) ClientSecretRevision() string {
	if e.Client == nil {
		return ""
	}
	return e.Client.Revision
}

// ClientLogin returns the client ID and its secret as a login, so that the rules for passwords can be applied to them. The result is zero
// if the integration has no client secret.
func (e IntegrationEntry) ClientLogin() LoginWithFieldNames {
	if e.Client == nil {
		return LoginWithFieldNames{}
	}
	return LoginWithFieldNames{
		UserField:      "client_id",
		SecretField:    "client_secret",
		PasswordsEntry: PasswordsEntry{Username: e.Username, Password: e.Client.Secret},
		DomainURL:      e.Client.DomainURL,
		Scope:          e.Client.Scope,
	}
}

// clientSecretDomainAllowed reports whether the identity domain of the client secret, if there is one, is among the allowed hosts.
func (e IntegrationEntry) clientSecretDomainAllowed(hosts []string) bool {
	return e.Client == nil || oracle.HostAllowed(hosts, e.Client.DomainURL)
}

func (c *ClientEntry) toAccount() *account.ClientSecretInfo {
	if c == nil {
		return nil
	}
	return &account.ClientSecretInfo{ConfigRevision: c.Revision, DomainURL: c.DomainURL, SecretSetAt: c.SetTime, FirstStoredAt: c.Age.FirstStoredAt}
}

// setClientSecretAuditAge sets the audit age of the client secret in next, which is about to replace old. If this write removes or replaces
// the secret of old, it returns that secret as a former password.
func (s *Store) setClientSecretAuditAge(ctx context.Context, name string, old, next *IntegrationEntry) (leaving []account.FormerPassword, err error) {
	was := old.ClientLogin().PasswordsEntry
	is := next.ClientLogin().PasswordsEntry

	var age account.AuditAge
	if was.samePassword(&is) {
		age = old.Client.Age
	} else if old.Client != nil {
		if leaving, err = s.passwordsRemovedByWrite(ctx, []passwordWithAge{{&was, old.Client.Age}}, &IntegrationEntry{}); err != nil {
			return nil, err
		}
	}
	if next.Client == nil {
		return leaving, nil
	}

	if age.FirstStoredAt.IsZero() {
		if age, err = s.ageOfIncomingPassword(ctx, name, old, &is); err != nil {
			return nil, err
		}
	}
	now := clock.Now()
	if age.FirstStoredAt.IsZero() {
		age.FirstStoredAt = now
	}

	next.Client = new(*next.Client) // copy before changing, because old may point to the same ClientEntry
	next.Client.Age = age.WithDate(next.Client.SetTime, next.Client.SetTimeSource, now)
	return leaving, nil
}

// clientSecretAuditFacts returns what the audit knows about an integration's client secret.
func clientSecretAuditFacts(entry IntegrationEntry, snapshot account.Snapshot) account.UserAuditFacts {
	return secretAuditFacts(entry.Username, entry.Client.Age, int64(snapshot.Policy.ClientSecretMaxAge/time.Second), snapshot.SecretWorked())
}

// secretAuditFacts returns the audit's facts about a client secret: its age, its maximum age, and whether it has worked.
func secretAuditFacts(clientID string, age account.AuditAge, maxAgeSeconds int64, worked bool) account.UserAuditFacts {
	return account.UserAuditFacts{
		Username:         clientID,
		MaxAgeSeconds:    maxAgeSeconds,
		SetTime:          age.SetTime(),
		SetSource:        age.Source,
		FirstStoredAt:    age.FirstStoredAt,
		WithdrawnSetTime: age.Withdrawn,
		Unverified:       !worked,
		ClientSecret:     true,
	}
}
