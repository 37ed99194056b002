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

	"vault-plugin-secrets-oracle-financials/internal/oraclesim/journal"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim/policy"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim/scim"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim/users"
)

// Domain is the identity domain of a pod: whom it knows besides the users, and the tokens that it issued. All methods are safe
// for concurrent use.
type Domain struct {
	users   *users.Users // asked under the domain's lock, and never the other way round
	counted journal.Counter

	mu                  sync.Mutex
	rules               policy.DomainRules
	clients             map[string]*client
	tokens              map[users.Digest]token
	applications        map[string]*application
	partnerCertificates certificates               // whose assertions the domain believes
	clientCertificates  certificates               // those that applications may name
	usedAssertions      map[users.Digest]time.Time // until when each would be good
	userTokens          map[string]UserToken       // the good ones, by their ids
	tokenRequests       []time.Time                // of the last minute, while there is a limit
	// tokenKey signs the access tokens for the pod, and nothing else. A domain's own is RSA, which takes long to make for a pod
	// that lives for one test.
	tokenKey *ecdsa.PrivateKey
}

// New makes a domain with the users of a pod, and nothing else yet.
func New(of *users.Users) (*Domain, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("make the key of access tokens: %w", err)
	}
	return &Domain{
		users:               of,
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

// SetDomainRules replaces the rules of the domain's password policy; the zero value asks nothing again.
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

// JudgePassword says why the domain would refuse a password for a user now, and changes nothing; the error names no part of
// the password.
func (d *Domain) JudgePassword(user, password string) error {
	s := d.users.Switches()
	rules := d.policyRules()
	var refused error
	known := d.users.Visit(scim.ByName(user), nil, func(a *users.Account, now time.Time) {
		if refused = rules.Allow(password, a.Name, s); refused == nil {
			refused = a.InDomain(s).Allows(password, now, s)
		}
	})
	if !known {
		return fmt.Errorf("%w: %q", users.ErrUnknownUser, user)
	}
	return refused
}
