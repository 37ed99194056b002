package receiver

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

// Ping sends a GET to the secret address in urlFile, under the rules for receivers, and returns nil if the answer is 2xx. Its error
// quotes neither the address nor the answer's body.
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
	response, err := do(restrictClient(client), request)
	if errors.Is(err, errEnded) {
		return errEnded // without the remark about a repeated notification
	}
	if err != nil {
		return err
	}
	_ = response.Body.Close()
	advice := fmt.Sprintf("check the address in %s, and that its monitor exists, is not paused and accepts GET", urlFile)
	return responseError(response.StatusCode, nil, "", advice, time.Time{})
}
