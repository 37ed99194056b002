package oracle

import (
	"context"
	"net"
	"net/http"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// acceptADF is the Accept header for ADF, Oracle's REST framework. It includes the error media type, because error bodies may
// otherwise be unstructured (ADF REST guide).
const acceptADF = "application/json, application/vnd.oracle.adf.resourcecollection+json, application/vnd.oracle.adf.error+json"

// An Endpoint holds the connection settings of a pod or directory.
type Endpoint struct {
	ServerURL         string        // as ParseServerURL returns it
	CACert            string        // PEM, added to the system's roots; may be empty
	AllowedHosts      []string      // patterns as ParseHostPattern returns them
	Timeout           time.Duration // limit for one attempt, from the DNS lookup to the last byte
	MaxRequestRetries int           // further attempts after a transient failure
	PingUsesSCIM      bool          // Ping requests the pod's SCIM API instead of a module, because SCIM can fail while the modules work
}

// Login is a user name and its password, or an OAuth client's id and secret.
type Login struct {
	Username string
	Password secret.Value
}

// Client sends requests to pods and directories. It is safe for concurrent use.
type Client struct {
	// NoJitter removes the random part of the delay between attempts, so that a simulation can be repeated exactly. It must be set
	// before the first request.
	NoJitter bool

	transports transports
	tokens     directoryTokenCache
}

// NewClient returns a new Client.
func NewClient() *Client { return &Client{} }

// A Dialer opens a connection for HTTPS requests. The Client uses the connection as it is, without a TLS handshake.
type Dialer func(ctx context.Context, network, address string) (net.Conn, error)

// NewClientWithDialer returns a client that connects through dial, such as to a simulator in the same process.
func NewClientWithDialer(dial Dialer) *Client { return &Client{transports: transports{dial: dial}} }

// Close closes idle connections and discards cached tokens.
func (c *Client) Close() {
	c.transports.close()
	c.tokens.forget()
}

// Ping requests, without a credential, a resource that every pod has. Any HTTP response shows that the address is reachable. If Oracle
// itself answers, the outcome is Refused.
func (c *Client) Ping(ctx context.Context, endpoint Endpoint) Answer {
	ping := probeRequest(credential{}, documentedProbes(GeneralLedger)[0])
	if endpoint.PingUsesSCIM {
		ping.pathAndQuery = fusionUsersPath
		ping.accept = acceptSCIM
	}
	return c.doPastStray403(ctx, endpoint, ping).withoutGatewayResponse()
}

// probeRequest returns a request for resource, a path and query under /fscmRestApi/resources/.
func probeRequest(auth credential, resource string) request {
	return request{
		method:       http.MethodGet,
		pathAndQuery: resourcesPath + resource,
		accept:       acceptADF,
		auth:         auth,
		parse:        parseCollection,
		override: func(response reply, outcome Outcome) Outcome {
			switch {
			case response.status != http.StatusOK || !response.whole:
			case MayBePublic(resource): // a public resource proves no login, even if it has "items" as the list of versions does
				outcome = UnexpectedContent
			case outcome == UnexpectedContent && !looksLikeHTML(response.header, response.body): // the body may be JSON with a wrong Content-Type
				outcome, _ = parseCollection(response.status, response.body)
			}
			return outcome
		},
	}
}
