// Package domain is the identity domain of a pod: its clients, applications, certificates and tokens, and its API, which also
// administers the accounts of package users.
//
// The state is in domain.go, client.go, application.go, certificate.go, assertion.go, grant.go and usertoken.go. Requests arrive
// in api.go; each of the other files serves some of its resources.
package domain

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"fmt"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/journal"
	"vault-plugin-secrets-oracle-financials/oraclesim/policy"
	"vault-plugin-secrets-oracle-financials/oraclesim/scim"
	"vault-plugin-secrets-oracle-financials/oraclesim/users"
)

// Domain holds the clients, applications, certificates and tokens of an identity domain. It is safe for concurrent use.
type Domain struct {
	users   *users.Users // lock order: Domain.mu before Users.mu
	counter journal.Counter

	mu                  sync.Mutex
	rules               policy.DomainRules
	clients             map[string]*client
	tokens              map[users.Digest]token
	applications        map[string]*application
	partnerCertificates certificates               // trusted to sign assertions
	clientCertificates  certificates               // can be assigned to applications
	usedAssertions      map[users.Digest]time.Time // expiry of each assertion already used
	userTokens          map[string]UserToken       // valid tokens for the pod, by ID
	tokenRequests       []time.Time                // arrivals in the last minute; used only with DomainTokensPerMinute
	// tokenKey signs only the access tokens for the pod. A real domain uses RSA, but generating an RSA key for each test is too slow.
	tokenKey *ecdsa.PrivateKey
}

// New returns a domain for the given users, without clients or applications.
func New(accounts *users.Users) (*Domain, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("make the key of access tokens: %w", err)
	}

	return &Domain{
		users:               accounts,
		clients:             make(map[string]*client),
		tokens:              make(map[users.Digest]token),
		applications:        make(map[string]*application),
		partnerCertificates: make(certificates),
		clientCertificates:  make(certificates),
		usedAssertions:      make(map[users.Digest]time.Time),
		userTokens:          make(map[string]UserToken),
		tokenKey:            key,
	}, nil
}

// SetDomainRules replaces the rules of the domain's password policy. The zero value removes all rules.
func (d *Domain) SetDomainRules(r policy.DomainRules) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.rules = r
}

func (d *Domain) policyRules() policy.DomainRules {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.rules
}

// JudgePassword returns an error if the domain would refuse to set password for user. It changes nothing, and the error never quotes
// the password.
func (d *Domain) JudgePassword(user, password string) error {
	s := d.users.Switches()
	rules := d.policyRules()
	var refused error

	known := d.users.Visit(scim.ByName(user), nil, func(a *users.Account, now time.Time) {
		refused = rules.Allow(password, a.Name, s)
		if refused == nil {
			refused = a.InDomain(s).Allows(password, now, s)
		}
	})
	if !known {
		return fmt.Errorf("%w: %q", users.ErrUnknownUser, user)
	}

	return refused
}
