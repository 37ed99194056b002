// Package pod assembles a pod from the other simulator packages. It logs each request, applies faults, and calls the API.
package pod

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"syscall"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/domain"
	"vault-plugin-secrets-oracle-financials/oraclesim/fault"
	"vault-plugin-secrets-oracle-financials/oraclesim/fusion"
	"vault-plugin-secrets-oracle-financials/oraclesim/journal"
	"vault-plugin-secrets-oracle-financials/oraclesim/listen"
	"vault-plugin-secrets-oracle-financials/oraclesim/switches"
	"vault-plugin-secrets-oracle-financials/oraclesim/users"
)

// Pod is one Fusion pod with its identity domain. Most of its methods come from the embedded types. It is safe for concurrent use.
type Pod struct {
	*users.Users
	*fusion.Catalogue
	*fault.Injector
	*journal.Log

	// Domain is the identity domain, a separate service with its own clients, applications, certificates and tokens.
	Domain *domain.Domain

	identity listen.Identity
	port     *listen.Port
	domain   *listen.Port // nil without a domain
}

// New returns a pod that is not listening yet.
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

	return &Pod{
		Users:     users,
		Domain:    domain,
		Catalogue: fusion.NewCatalogue(),
		Injector:  new(fault.Injector),
		Log:       journal.NewLog(users.Now),
		identity:  id,
	}, nil
}

// Open serves the pod at address. An empty address selects a free port on 127.0.0.1.
func (p *Pod) Open(address string) error {
	p.port = p.newPort("pod", address, p.handler(false))
	return p.port.SetDown(false)
}

// OpenDomain is like Open, but serves the identity domain.
func (p *Pod) OpenDomain(address string) error {
	p.domain = p.newPort("domain", address, p.handler(true))
	return p.domain.SetDown(false)
}

// OpenInMemory serves the pod and its identity domain without sockets and without TLS. Only Dial reaches them.
func (p *Pod) OpenInMemory() error {
	p.port = p.newPort("pod", "localhost:7443", p.handler(false))
	p.port.InMemory = true
	p.domain = p.newPort("domain", "localhost:7445", p.handler(true))
	p.domain.InMemory = true
	return errors.Join(p.port.SetDown(false), p.domain.SetDown(false))
}

// Dial connects to a pod in memory, or to its domain, by the port in address. Every host name leads to them.
func (p *Pod) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	_, number, _ := net.SplitHostPort(address)
	for _, port := range []*listen.Port{p.port, p.domain} {
		if port.HostPort() == net.JoinHostPort("localhost", number) {
			return port.Dial(ctx, network, address)
		}
	}
	return nil, &net.OpError{Op: "dial", Net: network, Err: syscall.ECONNREFUSED}
}

// Handler returns an HTTP handler for the pod, or for its identity domain if ofDomain is true. Closing the channel aborts any request
// that a fault is delaying.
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

func (p *Pod) newPort(name, address string, h handler) *listen.Port {
	drops := func() bool { return p.DropsConnection(h.domain) }
	return listen.NewPort(name, address, p.identity, drops, func(closing <-chan struct{}) http.Handler {
		opened := h
		opened.closing = closing
		return &opened
	})
}

// Close closes both ports permanently.
func (p *Pod) Close() {
	for _, port := range []*listen.Port{p.port, p.domain} {
		if port != nil {
			port.Close()
		}
	}
}

// HostPort returns "localhost:PORT".
func (p *Pod) HostPort() string { return p.port.HostPort() }

// URL returns "https://localhost:PORT", without a trailing slash.
func (p *Pod) URL() string { return "https://" + p.HostPort() }

// DomainURL returns the URL of the identity domain, or "" if there is none.
func (p *Pod) DomainURL() string {
	if p.domain == nil {
		return ""
	}
	return "https://" + p.domain.HostPort()
}

// CACertPEM returns the CA certificate that clients of the pod and the domain must trust.
func (p *Pod) CACertPEM() []byte { return p.identity.AuthorityPEM }

// SetDown closes or reopens the pod's port. Closing it breaks open connections and refuses new ones. The control port and the
// identity domain are not affected. Repeating a call has no effect.
func (p *Pod) SetDown(down bool) error { return p.port.SetDown(down) }

// IsDown reports whether the pod's port is closed.
func (p *Pod) IsDown() bool { return p.port.IsDown() }

// SetDomainDown is like SetDown, but for the identity domain's port.
func (p *Pod) SetDomainDown(down bool) error {
	if p.domain == nil {
		return errors.New("the pod has no identity domain")
	}
	return p.domain.SetDown(down)
}

// IsDomainDown reports whether the domain's port is closed. The pod must have a domain.
func (p *Pod) IsDomainDown() bool { return p.domain.IsDown() }

// ResetLogs clears the logs of requests, bearer requests and logins, and resets State.RefusedInARowMax. It keeps locks, password
// changes, faults, and the counts of failed logins and locks.
func (p *Pod) ResetLogs() {
	p.ForgetRequests()
	p.ForgetLogins()
}
