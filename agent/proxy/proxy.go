package proxy

import (
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"net/url"
	"strconv"
	"strings"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/text/transform"

	"vault-plugin-secrets-oracle-financials/client"
)

// Access sends requests with the integration's present access, and says for which server that is.
type Access interface {
	http.RoundTripper
	Credential(ctx context.Context) (client.Credential, error)
}

// Login is what programs have to send to the proxy.
type Login struct {
	Username string
	Password client.Password
}

// Options are what a proxy is made of. Name and Access are needed.
type Options struct {
	Name   string // of the integration, for sentences
	Access Access
	// Login gives what a program has to send; nil: whoever reaches the proxy may use it. doubted: a program sent something else
	// than this gave just now.
	Login func(ctx context.Context, doubted bool) (Login, error)
	// Local: it listens for programs of this machine alone, and asks for no login.
	Local bool
	Log   hclog.Logger
	// Counted hears what became of each request; nil: nobody does.
	Counted func(Result)
}

// Result is what became of a request. The list is closed.
type Result string

// The results.
const (
	Answered Result = "answered" // by the server, whatever it said
	Refused  Result = "refused"  // the server did not take the integration's access
	Failed   Result = "failed"   // no access, no connection, or no answer
	Denied   Result = "denied"   // the program did not log in to the proxy as it has to
)

// Results lists every result.
func Results() []Result { return []Result{Answered, Refused, Failed, Denied} }

// errRefused is what a program is told in place of the server's 401, which speaks of a password that it never had.
var errRefused = errors.New("oracle rejected the integration's credential and did not process the request: send the request again later, " +
	"and check the integration's status in Vault")

// errHeld is the same of an access that was refused before, in the words of somebody who has a proxy and no package client.
var errHeld = errors.New("oracle rejected the integration's credential, and the proxy does not send it again, because failed logins lock the account: " +
	"check the integration's status in Vault, and restart the proxy if the credential is valid")

// New gives a handler that passes every request on to the integration's server: path, query and body as they are, with the
// integration's present access in place of whatever Authorization the program sent. It follows no redirect, and repeats nothing
// that changes something.
func New(o Options) http.Handler {
	return seen(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if status, why := o.strayed(r); why != "" {
			o.Log.Warn("a request was not forwarded", "integration", o.Name, "method", r.Method, "error", why)
			http.Error(w, fmt.Sprintf("The proxy of %s did not forward this request: %s.", o.Name, why), status)
			return
		}
		if o.Login != nil && !o.letsIn(w, r) {
			return
		}
		credential, err := o.Access.Credential(r.Context())
		if err != nil {
			o.refuse(w, r, err)
			return
		}
		server, err := url.Parse(credential.ServerURL)
		if err != nil {
			o.refuse(w, r, err)
			return
		}
		if isMessage(r.Header) && r.Body != nil {
			if err := withoutOwnPassword(r); err != nil {
				o.refuse(w, r, err)
				return
			}
		}
		if err := repeatable(r); err != nil {
			o.refuse(w, r, err)
			return
		}
		o.forward(server).ServeHTTP(w, r)
	}))
}

// strayed says why a request was not meant for the integration's server, with a status; empty: it was.
func (o Options) strayed(r *http.Request) (int, string) {
	switch {
	case r.Method == http.MethodConnect, r.URL.IsAbs():
		return http.StatusBadRequest, "this is not a proxy for HTTP_PROXY or curl -x: replace the server's address by the address of this proxy"
	case new(http.CrossOriginProtection).Check(r) != nil:
		return http.StatusForbidden, "it comes from a web page of another site, and the proxy does not accept such requests"
	case o.Local && !isLocal(r.Host):
		return http.StatusForbidden, "the host name " + strconv.Quote(r.Host) + " is not allowed: use localhost, or start the proxy with --login connector"
	}
	return 0, ""
}

// isLocal says whether a request was sent to this machine by its own name or an address. A web page can give a name of its own
// the address of this machine, and would then read answers through a browser.
func isLocal(host string) bool {
	name, _, err := net.SplitHostPort(host)
	if err != nil {
		name = strings.Trim(host, "[]")
	}
	_, err = netip.ParseAddr(name)
	return err == nil || strings.EqualFold(name, "localhost")
}

// letsIn holds what the program sent against what it has to send.
func (o Options) letsIn(w http.ResponseWriter, r *http.Request) bool {
	wanted, err := o.Login(r.Context(), false)
	if err == nil && !wanted.isOf(r) {
		wanted, err = o.Login(r.Context(), true)
	}
	if err != nil {
		o.refuse(w, r, err)
		return false
	}
	if wanted.isOf(r) {
		return true
	}
	o.count(Denied)
	w.Header().Set("WWW-Authenticate", fmt.Sprintf(`Basic realm="proxy of %s"`, o.Name))
	http.Error(w, fmt.Sprintf("The proxy of %s requires the user name and password that connector/%s shows in Vault.", o.Name, o.Name), http.StatusUnauthorized)
	return false
}

// isOf says whether a request has this login. A user name may be written in capitals or not, as with Oracle.
func (l Login) isOf(r *http.Request) bool {
	name, password, _ := r.BasicAuth()
	return l.known() && strings.EqualFold(name, l.Username) && l.Password.Equal(client.NewPassword(password))
}

func (l Login) known() bool { return l.Password.Reveal() != "" }

// isMessage says whether a body may be a SOAP message, alone or with attachments.
func isMessage(header http.Header) bool {
	media := mediaType(header)
	return media == "text/xml" || media == "application/soap+xml" || media == "application/xml" || media == "multipart/related"
}

// mediaType is that of a body, whatever its parameters are: programs write some that no parser takes.
func mediaType(header http.Header) string {
	media, _, _ := strings.Cut(header.Get("Content-Type"), ";")
	return strings.ToLower(strings.TrimSpace(media))
}

// withoutOwnPassword takes the program's own user name and password out of a SOAP message: they may be of before.
func withoutOwnPassword(r *http.Request) error {
	body := r.Body
	readable, err := unpacked(r)
	if err != nil {
		return err
	}
	rest, removed, err := withoutUsernameToken(readable)
	if err != nil {
		return fmt.Errorf("read the message: %w", err)
	}
	r.Body = struct {
		readOnly
		closer
	}{readOnly{rest}, closer{body}}
	if r.ContentLength > 0 {
		r.ContentLength -= removed
	}
	return nil
}

// unpacked gives the message itself, where a program sends it packed.
func unpacked(r *http.Request) (io.Reader, error) {
	switch encoding := strings.ToLower(r.Header.Get("Content-Encoding")); encoding {
	case "", "identity":
		return r.Body, nil
	case "gzip", "x-gzip":
		message, err := gzip.NewReader(r.Body)
		if err != nil {
			return nil, fmt.Errorf("decompress the message: %w", err)
		}
		r.Header.Del("Content-Encoding")
		r.ContentLength = -1
		return message, nil
	default:
		return nil, fmt.Errorf("the proxy cannot replace the user name and password in a message with the encoding %q: send it without an encoding, or with gzip", encoding)
	}
}

func (o Options) forward(server *url.URL) *httputil.ReverseProxy {
	return &httputil.ReverseProxy{
		Transport: quiet{o.Access}, FlushInterval: -1, // what the server sends is passed on at once
		ErrorLog: o.Log.StandardLogger(&hclog.StandardLoggerOptions{ForceLevel: hclog.Debug}),
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(server)
			r.Out.Host = server.Host
			r.Out.URL.RawQuery = r.In.URL.RawQuery // ReverseProxy drops parameters that contain a semicolon
			r.Out.Header.Del("Authorization")
			r.Out.Header.Del("Accept-Encoding") // answers are read: the transport asks for gzip itself, and unpacks it
			r.Out.Header.Del("Upgrade")         // to HTTP/2, which Java's client asks for with each request
			r.Out.Header.Del("Connection")
			r.Out.Header.Del("Expect") // was answered when the body was looked at
			if _, long := r.In.Body.(*sending); long {
				// A refused access is told before the body is on its way, and only over a connection of its own it then stays here.
				r.Out.Header.Set("Expect", "100-continue")
				r.Out.Close = true
			}
		},
		ModifyResponse: func(response *http.Response) error {
			if response.StatusCode == http.StatusUnauthorized {
				return errRefused
			}
			o.count(Answered)
			leadBack(response, server)
			return nil
		},
		ErrorHandler: func(w http.ResponseWriter, r *http.Request, err error) { o.refuse(w, r, err) },
	}
}

func (o Options) count(result Result) {
	if o.Counted != nil {
		o.Counted(result)
	}
}

// refuse tells the program why its request was not answered, in one sentence, and the log.
func (o Options) refuse(w http.ResponseWriter, r *http.Request, err error) {
	if r.Context().Err() != nil { // the program has gone
		return
	}
	result := Failed
	if errors.Is(err, errRefused) || errors.Is(err, client.ErrRefused) {
		result = Refused
	}
	if errors.Is(err, client.ErrRefused) {
		err = errHeld
	}
	o.count(result)
	o.Log.Warn("a request was not forwarded", "integration", o.Name, "method", r.Method, "error", err)
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.WriteHeader(http.StatusBadGateway)
	_, _ = fmt.Fprintf(w, "The proxy of %s could not forward this request: %v.\n", o.Name, err)
}

// leadBack lets the server's own address in an answer lead to the proxy: in its headers, and in JSON and XML. Another server's
// stays as it is, and the program goes there without our access.
func leadBack(response *http.Response, server *url.URL) {
	back := addresses{host: strings.TrimSuffix(server.Host, httpsPort), proxy: asSeen(response.Request)}
	for _, name := range []string{"Location", "Content-Location", "Link"} {
		if value := response.Header.Get(name); value != "" {
			replaced, _, err := transform.String(back, value)
			if err == nil {
				response.Header.Set(name, replaced)
			}
		}
	}
	if !holdsAddresses(response.Header) || response.Body == nil || response.Body == http.NoBody || response.Request.Method == http.MethodHead {
		return
	}
	response.Body = struct {
		readOnly
		closer
	}{readOnly{transform.NewReader(response.Body, back)}, closer{response.Body}}
	response.Header.Del("Content-Length")
	response.ContentLength = -1
}

// seenKey carries the proxy's address, as the program wrote it, to the answer.
type seenKey struct{}

func asSeen(r *http.Request) string {
	address, _ := r.Context().Value(seenKey{}).(string)
	return address
}

// seen notes how the program addressed the proxy, before anything else is done with a request.
func seen(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		scheme := "http://"
		if r.TLS != nil {
			scheme = "https://"
		}
		next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), seenKey{}, scheme+r.Host)))
	})
}

func holdsAddresses(header http.Header) bool {
	media := mediaType(header)
	return strings.HasSuffix(media, "json") || strings.HasSuffix(media, "xml")
}
