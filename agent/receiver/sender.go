package receiver

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// payload is the body and headers of a request to a receiver.
type payload struct {
	body   []byte
	header map[string]string
}

// jsonPayload returns a payload with document as its JSON body.
func jsonPayload(document any) (payload, error) {
	body, err := json.Marshal(document)
	if err != nil {
		return payload{}, fmt.Errorf("write the message: %w", err)
	}
	return payload{body: body, header: map[string]string{"Content-Type": "application/json; charset=utf-8"}}, nil
}

// requestFormat describes the requests for one type of receiver.
type requestFormat struct {
	path            string            // optional suffix of the URL
	secretFile      string            // optional file with the secret for the encode function
	rejectionAdvice string            // what the operator should do after a permanent refusal
	adviceByReason  map[string]string // optional; replaces rejectionAdvice if the body of the refusal is one of the keys
	encode          func(m Message, key secret.Value, now time.Time) (payload, error)

	checkSecret func(secret.Value) error // optional; returns an error if the content of secretFile is unusable
}

func formatOf(cfg config.Receiver) (requestFormat, error) {
	switch cfg.Type {
	case config.ReceiverWebhook:
		return requestFormat{
			secretFile:      cfg.SecretFile,
			checkSecret:     CheckSigningSecrets,
			encode:          encodeWebhook,
			rejectionAdvice: "check its address, and check that it verifies signatures with the secret in secret_file",
		}, nil
	case config.ReceiverSlack:
		return requestFormat{
			encode:          encodeSlack,
			adviceByReason:  slackAdviceByReason(),
			rejectionAdvice: "create a new incoming webhook in Slack, and write its address into the file that url_file names",
		}, nil
	case config.ReceiverTeams:
		return requestFormat{
			encode:          encodeTeams,
			rejectionAdvice: "check the workflow in Teams, and write its address into the file that url_file names",
		}, nil
	case config.ReceiverPagerDuty:
		return requestFormat{
			secretFile:      cfg.RoutingKeyFile,
			checkSecret:     checkRoutingKey,
			rejectionAdvice: "check that routing_key_file has the integration key of an Events API v2 integration",
		}, nil
	case config.ReceiverAlertmanager:
		return requestFormat{
			path: alertsPath,
			rejectionAdvice: "check that the address is that of an Alertmanager, without the path of its API, " +
				"and that no proxy in front of it requires a login",
		}, nil
	default:
		return requestFormat{}, fmt.Errorf("unknown receiver type %q: correct type", cfg.Type)
	}
}

// httpReceiver is a Receiver that posts each message over HTTP.
type httpReceiver struct {
	cfg    config.Receiver
	format requestFormat
	client *http.Client
}

var _ Receiver = (*httpReceiver)(nil)

// New returns the receiver for cfg. A nil client means NewClient(); e-mail uses it only for OAuth. New does no I/O: secrets are read for
// each message, so they can be replaced without a restart.
func New(cfg config.Receiver, client *http.Client) (Receiver, error) {
	if client == nil {
		client = NewClient()
	}
	client = clientWithoutRedirects(client)
	if cfg.Type == config.ReceiverEmail {
		return newEmail(cfg, client)
	}

	f, err := formatOf(cfg)
	if err != nil {
		return nil, err
	}
	to := &httpReceiver{cfg: cfg, format: f, client: client}
	if cfg.Type == config.ReceiverAlertmanager {
		return newAlertmanager(to), nil
	}
	if cfg.Type == config.ReceiverPagerDuty {
		return pagerDuty{to}, nil
	}
	return to, nil
}

// Send implements Receiver.
func (r *httpReceiver) Send(ctx context.Context, m Message) error {
	return r.sendWithEncoder(ctx, m, r.format.encode)
}

func (r *httpReceiver) sendWithEncoder(ctx context.Context, m Message, encode func(Message, secret.Value, time.Time) (payload, error)) error {
	if err := r.encodeAndPost(ctx, m, encode); err != nil {
		return fmt.Errorf("notify the receiver %s: %w", r.cfg.Name, err)
	}
	return nil
}

func (r *httpReceiver) encodeAndPost(ctx context.Context, m Message, encode func(Message, secret.Value, time.Time) (payload, error)) error {
	address, key, err := r.secrets()
	if err != nil {
		return err
	}
	p, err := encode(m.sanitized(), key, clock.Now())
	if err != nil {
		return err
	}
	return r.post(ctx, address, key, p)
}

// Probe implements Prober. It checks only the files with the address and the key, because the receiver would treat any request as a
// message.
func (r *httpReceiver) Probe(context.Context) error {
	_, key, err := r.secrets()
	if err == nil && r.format.checkSecret != nil {
		err = r.format.checkSecret(key)
	}
	if err != nil {
		return fmt.Errorf("test the receiver %s: %w", r.cfg.Name, err)
	}
	return nil
}

// maxResponseBytes limits how much of a response is read. Only the start of an error message is needed.
const maxResponseBytes = 4 << 10

func newRequest(ctx context.Context, method string, address secret.Value, body io.Reader) (*http.Request, error) {
	request, err := http.NewRequestWithContext(ctx, method, address.Reveal(), body)
	if err != nil {
		// Omit err, which would reveal the URL.
		return nil, errors.New("its address is invalid: check that the file has the complete address and nothing else")
	}
	request.Header.Set("User-Agent", "oracle-financials-agent")
	return request, nil
}

// post sends a payload, and returns an error unless the receiver accepts it. The error quotes neither the address nor the key.
func (r *httpReceiver) post(ctx context.Context, address, key secret.Value, p payload) error {
	request, err := newRequest(ctx, http.MethodPost, address, bytes.NewReader(p.body))
	if err != nil {
		return err
	}
	for name, value := range p.header {
		request.Header.Set(name, value)
	}

	response, err := sendHTTPRequest(r.client, request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()

	answer, _ := io.ReadAll(io.LimitReader(response.Body, maxResponseBytes)) // a partial body is still useful
	// Slack, Teams, PagerDuty and Alertmanager never respond with an HTML page, so such a page comes from another server. A webhook can be
	// any program, and may respond with HTML.
	if r.cfg.Type != config.ReceiverWebhook && isWebPage(answer) {
		return webPageError(response.StatusCode, response.Header, clock.Now())
	}

	message := ""
	if !isWebPage(answer) { // do not quote HTML, which is usually a proxy's error page
		message = excerptUnlessSecret(string(answer), r.secretsToHide(address, key))
	}
	advice := cmp.Or(r.format.adviceByReason[message], r.format.rejectionAdvice)
	return responseError(response.StatusCode, response.Header, message, advice, clock.Now())
}
