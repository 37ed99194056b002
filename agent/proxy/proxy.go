package proxy

import (
	"cmp"
	"context"
	"net/http"
	"net/http/httputil"
	"strings"
	"sync/atomic"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/proxy/message"
	"vault-plugin-secrets-oracle-financials/agent/web"
	"vault-plugin-secrets-oracle-financials/client"
)

// Options configure a Proxy. Config, Vault, Transport and Log are required.
type Options struct {
	Config config.Proxy
	Vault  client.Vault
	// Transport is the result of NewTransport.
	Transport *http.Transport
	// RestrictHostHeader rejects requests whose Host header does not name this machine. Set it for a loopback proxy that requires no login.
	RestrictHostHeader bool
	// RequireWebLogin rejects requests without a login of the web config file. That file can lose its last user while the proxy runs, and
	// the server then lets everybody pass.
	RequireWebLogin bool
	Log             hclog.Logger
	// OnResult, if not nil, is called once for each request.
	OnResult func(Result)
}

// Result is the outcome of a request. It is always one of the constants below.
type Result string

// The possible outcomes of a request.
const (
	Answered Result = "answered" // the pod answered, with any status but 401
	Refused  Result = "refused"  // the pod refuses the integration's credential, everywhere or on this path
	Failed   Result = "failed"   // the proxy had no credential, no connection, no answer or no room in the queue
	Denied   Result = "denied"   // the program's login to the proxy is wrong
	Invalid  Result = "invalid"  // the request cannot be forwarded as it is
)

// Results returns every result.
func Results() []Result { return []Result{Answered, Refused, Failed, Denied, Invalid} }

// A Proxy is the HTTP handler for one integration.
type Proxy struct {
	options    Options
	log        hclog.Logger
	client     *client.Client
	loginCache *connectorLoginCache // nil if programs need no login
	users      *web.Users           // the users of the web config file, accepted in addition to the connector's login
	sessions   sessionTable
	queue      *requestSendQueue
	memory     memoryBudget
	reverse    httputil.ReverseProxy

	warnedOfCookie atomic.Bool
}

// New returns a proxy. It does not read Vault yet.
func New(o Options) (*Proxy, error) {
	path := func(kind string) string { return o.Config.Mount + "/" + kind + "/" + o.Config.Integration }
	o.Transport = withoutWriteErrors(o.Transport)
	p := &Proxy{options: o, log: o.Log.With("integration", o.Config.Integration)}
	p.queue = newQueue(p.log)
	p.reverse = newReverseProxy(p.log)
	p.users = web.NewUsers(o.Config.WebConfigFile)
	if o.Config.Login == config.LoginConnector {
		p.loginCache = &connectorLoginCache{vault: o.Vault, vaultPath: path("connector")}
	}

	var err error
	p.client, err = client.New(client.Options{
		Vault:       o.Vault,
		Path:        path("token"),
		Fallback:    path("creds"),
		Base:        bodyAddingTransport{o.Transport},
		MaxInFlight: o.Config.MaxInFlight,
		NoTimeout:   true,
		Watch:       true,
	})

	return p, err
}

// Waiting returns the number of requests that have not been sent to the pod yet.
func (p *Proxy) Waiting() int { return int(p.queue.waiting.Load()) }

// BlockedURLPathCount returns the number of URL paths that are temporarily blocked because the pod answered 401 on them.
func (p *Proxy) BlockedURLPathCount() int { return len(p.client.HeldPaths()) }

// An exchange is the state of one request.
type exchange struct {
	proxy                        *Proxy
	request                      *http.Request
	normalizedPath               message.NormalizedPath
	queueTicket                  *queueTicket
	body                         *body
	headerMemory, responseMemory reservation
	omitsCredential              bool                // the request is sent without the credential
	responseBuffered             bool                // the whole response is in memory
	podURLIfNoCredential         string              // the pod's URL, if omitsCredential is set
	caller                       authenticatedCaller // who logged in to the proxy
	transportTries               int                 // how often http.Transport has tried the current send; used to stop its retries
	responseHasPassword          bool                // the response contains the integration's password
}

// ServeHTTP implements http.Handler.
func (p *Proxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	x := &exchange{
		proxy:          p,
		request:        r,
		normalizedPath: message.NormalizePath(r.URL.Path),
		body:           &body{upload: newIncomingBodyReader(w, r), memory: reservation{budget: &p.memory}},
		headerMemory:   reservation{budget: &p.memory},
		responseMemory: reservation{budget: &p.memory},
	}
	defer x.headerMemory.shrink(0)
	defer x.body.upload.close()
	if err := x.admitAndHandle(r.Context(), w); err != nil {
		x.fail(w, err)
	}
}

// admitAndHandle admits a request to the queue and handles it. If it returns an error, it has written no response.
func (x *exchange) admitAndHandle(ctx context.Context, w http.ResponseWriter) (err error) {
	if err := x.reserveHeaderMemory(); err != nil {
		return err
	}
	if err := x.checkSafeToForward(); err != nil {
		return err
	}
	if x.proxy.options.RequireWebLogin {
		if loggedIn, _ := x.proxy.users.Authenticate(x.request); !loggedIn {
			return errNoWebLogin
		}
	}

	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	if x.queueTicket, err = x.proxy.queue.admit(cancel); err != nil {
		return err
	}
	defer x.queueTicket.leaveQueue()
	defer x.body.close()
	defer x.responseMemory.shrink(0)

	// A broken upload, or too long a wait in the queue, is the cause of any error that follows from it.
	if err := x.authenticateAndForward(ctx, w); err != nil {
		return cmp.Or(x.body.failure(), context.Cause(ctx), err)
	}
	return nil
}

// authenticateAndForward forwards a request that has a place in the queue. It reads the body first, because that may hold the program's login.
func (x *exchange) authenticateAndForward(ctx context.Context, w http.ResponseWriter) error {
	if err := x.body.bufferAndFindLogins(ctx, x.queueTicket, x.normalizedPath, x.request.Header); err != nil {
		return err
	}
	if err := x.body.checkFormHasNoLogin(x.normalizedPath, x.request.Header); err != nil {
		return err
	}

	x.queueTicket.markReadyToSend()
	if err := x.authenticateCaller(ctx); err != nil {
		return err
	}
	return x.forward(ctx, w)
}

// reserveHeaderMemory counts a long request line and headers against the budget. It does not wait, because they are in memory already.
func (x *exchange) reserveHeaderMemory() error {
	size := len(x.request.RequestURI) + len(x.request.Host)
	for name, values := range x.request.Header {
		for _, value := range values {
			size += len(name) + len(value)
		}
	}

	switch {
	case size > maxHeader:
		return errHeaderTooLarge
	case size > smallHeader && !x.headerMemory.tryGrow(size, headerCeiling):
		return errNoHeaderMemory
	}
	return nil
}

// checkSafeToForward returns an error if a request is not meant for the pod, or must not get the credential.
func (x *exchange) checkSafeToForward() error {
	r := x.request
	// Present every request to CrossOriginProtection as a POST, because it never rejects a GET. A cross-site GET must be rejected too,
	// since it would run as the integration user.
	unsafe := http.Request{Method: http.MethodPost, Host: r.Host, URL: r.URL, Header: r.Header}
	switch {
	case r.Method == http.MethodConnect, r.URL.IsAbs() && !x.proxy.isOwnURL(r):
		return invalid(http.StatusBadRequest, "this is not a proxy for HTTP_PROXY or curl -x: replace the server's address by the address of this proxy")
	case strings.EqualFold(r.Method, http.MethodTrace), strings.EqualFold(r.Method, "TRACK"):
		return invalid(http.StatusMethodNotAllowed, "a server may return the credential in its response to TRACE: use another method")
	case new(http.CrossOriginProtection).Check(&unsafe) != nil:
		return invalid(http.StatusForbidden, "it comes from a web page of another site: use an application instead of a browser")
	case x.proxy.options.RestrictHostHeader && r.Host != "" && !web.IsOwnHost(r.Host, x.proxy.options.Config.PublicURL):
		return invalid(http.StatusForbidden,
			"the host name %q is not allowed: use localhost, or start the proxy with --public-url or --login connector", r.Host)
	}

	return x.rejectWebLoginRequest()
}

func (p *Proxy) count(result Result) {
	if p.options.OnResult != nil {
		p.options.OnResult(result)
	}
}
