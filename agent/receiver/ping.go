package receiver

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

// ErrWebPage means that the response to a heartbeat was an HTML page. The monitor may have received the heartbeat, but the page may also
// come from the monitor's dashboard or from a web filter.
var ErrWebPage = errors.New("a web page responded, which may be the monitor's dashboard or a web filter: " +
	"check that the monitor shows the calls, and that the file has its push address")

// Ping sends a heartbeat: a GET request to the secret address in urlFile. It returns nil if the monitor has accepted the request. Like a
// notification, the request has a time limit and follows no redirects. The error quotes neither the address nor the response's body.
func Ping(ctx context.Context, client *http.Client, urlFile string) error {
	address, err := config.ReadURL(urlFile)
	if err != nil {
		return err
	}

	request, err := newRequest(ctx, http.MethodGet, address, nil)
	if err != nil {
		return err
	}

	request.Close = true // net/http would log what a server sends on an idle connection, which may repeat the address
	response, err := sendHTTPRequest(clientWithoutRedirects(client), request)
	if errors.Is(err, errConnectionEnded) {
		return errConnectionEnded // drop the warning about a duplicate notification, since a heartbeat is not one
	}
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()

	advice := fmt.Sprintf("check the address in %s, and that its monitor exists, is not paused and accepts GET", urlFile)
	if err := responseError(response.StatusCode, nil, "", advice, time.Time{}); err != nil {
		return err
	}

	answer, _ := io.ReadAll(io.LimitReader(response.Body, maxResponseBytes)) // a partial body is still useful
	switch {
	case bytes.HasPrefix(answer, []byte("OK (not found)")): // hosted Healthchecks reports an unknown address with this body and status 200
		return fmt.Errorf("it knows no monitor with this address: %s", advice)
	case bytes.HasPrefix(answer, []byte("OK (rate limited)")):
		return errors.New("it ignored the call because of its rate limit: give each agent a monitor of its own")
	case isWebPage(answer):
		return ErrWebPage
	}

	return nil
}
