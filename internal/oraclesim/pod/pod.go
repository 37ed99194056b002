// Package pod makes a pod of the packages beside it, and passes each request through the log and the faults to its API.
package pod

import (
	"errors"
	"fmt"
	"net/http"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/oraclesim/domain"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim/fault"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim/fusion"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim/journal"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim/listen"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim/switches"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim/users"
)

// Pod is one Fusion pod with its identity domain. Most of its methods are those of the embedded types. All of them are safe for
// concurrent use.
type Pod struct {
	*users.Users
	*domain.Domain
	*fusion.Catalogue
	*fault.Injector
	*journal.Log

	identity listen.Identity
	port     *listen.Port
	domain   *listen.Port // nil without a domain
}

// New makes a pod that nobody can reach yet.
func New(base func() time.Time, s switches.Switches) (*Pod, error) {
	users, err := users.New(base, s)
	if err != nil {
		return nil, fmt.Errorf("set the switches: %w", err)
	}
	domain, err := domain.New(users)
	if err != nil {
		return nil, err
	}
	id, err := listen.NewIdentity(time.Now())
	if err != nil {
		return nil, err
	}
	return &Pod{Users: users, Domain: domain, Catalogue: fusion.NewCatalogue(), Injector: new(fault.Injector), Log: journal.NewLog(users.Now), identity: id}, nil
}

// Open serves the pod at an address; empty = a free port on 127.0.0.1.
func (p *Pod) Open(address string) error {
	p.port = p.portOf("pod", address, p.handler(false))
	return p.port.SetDown(false)
}

// OpenDomain serves the identity domain at another.
func (p *Pod) OpenDomain(address string) error {
	p.domain = p.portOf("domain", address, p.handler(true))
	return p.domain.SetDown(false)
}

// Handler returns the pod or its identity domain for a server of the caller's. Closing closing ends the requests that hang.
func (p *Pod) Handler(ofDomain bool, closing <-chan struct{}) http.Handler {
	h := p.handler(ofDomain)
	h.closing = closing
	return &h
}

func (p *Pod) handler(ofDomain bool) handler {
	if ofDomain {
		return handler{pod: p, api: domain.NewAPI(p.Domain), domain: true}
	}
	return handler{pod: p, api: fusion.NewAPI(p.Users, p.Domain, p.Catalogue)}
}

func (p *Pod) portOf(name, address string, h handler) *listen.Port {
	drops := func() bool { return p.DropsConnection(h.domain) }
	return listen.NewPort(name, address, p.identity, drops, func(closing <-chan struct{}) http.Handler {
		opened := h
		opened.closing = closing
		return &opened
	})
}

// Close ends the ports for good.
func (p *Pod) Close() {
	for _, port := range []*listen.Port{p.port, p.domain} {
		if port != nil {
			port.Close()
		}
	}
}

// HostPort is "localhost:PORT".
func (p *Pod) HostPort() string { return p.port.HostPort() }

// URL is "https://localhost:PORT", without a trailing slash.
func (p *Pod) URL() string { return "https://" + p.HostPort() }

// DomainURL is the identity domain's address in the same form; empty without a domain.
func (p *Pod) DomainURL() string {
	if p.domain == nil {
		return ""
	}
	return "https://" + p.domain.HostPort()
}

// CACertPEM is the certificate of the authority that signed the pod's and the domain's.
func (p *Pod) CACertPEM() []byte { return p.identity.AuthorityPEM }

// SetDown closes the pod's port, so that connections are refused and open ones break, or opens the same port
// again. The control port and the identity domain are not touched. Setting what is already so does nothing.
func (p *Pod) SetDown(down bool) error { return p.port.SetDown(down) }

// IsDown says whether the pod's port is closed.
func (p *Pod) IsDown() bool { return p.port.IsDown() }

// SetDomainDown does the same to the identity domain's port.
func (p *Pod) SetDomainDown(down bool) error {
	if p.domain == nil {
		return errors.New("the pod has no identity domain")
	}
	return p.domain.SetDown(down)
}

// IsDomainDown says whether the domain's port is closed. There has to be one.
func (p *Pod) IsDomainDown() bool { return p.domain.IsDown() }

// ResetLogs forgets all requests, with tokens or without, and logins, and begins State.RefusedInARowMax anew. Counts of failed
// logins and of locks, locks, password changes and faults stay.
func (p *Pod) ResetLogs() {
	p.ForgetRequests()
	p.ForgetLogins()
}
