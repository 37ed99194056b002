package receiver

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// fetchToken asks token_url for an access token, with the client credentials grant of RFC 6749. It never quotes an error of the OAuth
// library, because such an error may contain the response's body.
func fetchToken(ctx context.Context, client *http.Client, cfg config.Receiver) (secret.Value, error) {
	clientSecret, err := readSecretLine(cfg.ClientSecretFile, "client secret")
	if err != nil {
		return secret.Value{}, err
	}

	grant := clientcredentials.Config{
		TokenURL:     cfg.TokenURL,
		ClientID:     cfg.ClientID,
		ClientSecret: clientSecret.Reveal(),
		Scopes:       []string{cfg.OAuthScope},
		AuthStyle:    oauth2.AuthStyleInParams, // otherwise the library sends a refused secret a second time
	}
	ctx, explain := withHandshakeTrace(ctx)
	token, err := grant.Token(context.WithValue(ctx, oauth2.HTTPClient, client))
	if err == nil {
		return secret.New(token.AccessToken), nil
	}

	answer, answered := errors.AsType[*oauth2.RetrieveError](err)
	_, unreachable := errors.AsType[*url.Error](err)
	switch {
	case answered:
		err = tokenResponseError(answer)
	case unreachable:
		err = explain(err)
		if errors.Is(err, errConnectionEnded) {
			err = errConnectionEnded // drop the warning about a duplicate notification, since none was sent
		}
	default:
		err = errors.New("its response has no token, and the agent tries again by itself: " +
			"check token_url, and that the network proxy in HTTPS_PROXY or a web filter lets the request pass")
	}
	return secret.Value{}, fmt.Errorf("get a token from token_url: %w", err)
}

// entraCode matches the code with which Microsoft Entra begins the description of an error.
var entraCode = regexp.MustCompile(`^AADSTS[0-9]{4,9}\b`)

// tokenResponseError explains a response without a token. It quotes only well-known codes, because any other text could repeat the secret.
func tokenResponseError(answer *oauth2.RetrieveError) error {
	status := answer.Response.StatusCode
	header := answer.Response.Header
	switch {
	case isTransient(status), status/100 == 3, status == http.StatusProxyAuthRequired:
		return responseError(status, header, "", "", clock.Now())
	case isWebPage(answer.Body):
		return webPageError(status, header, clock.Now())
	case answer.ErrorCode == "temporarily_unavailable", answer.ErrorCode == "server_error":
		return &RefusedError{text: fmt.Sprintf("it returned %s: the agent tries again by itself", answer.ErrorCode)}
	case answer.ErrorCode == "":
		return &RefusedError{Permanent: true, text: fmt.Sprintf("it returned %d, but not as a token endpoint does: correct token_url", status)}
	}

	quote := fmt.Sprint(status)
	standard := []string{"invalid_request", "invalid_client", "invalid_grant", "unauthorized_client", "unsupported_grant_type", "invalid_scope"}
	if slices.Contains(standard, answer.ErrorCode) {
		quote += " " + answer.ErrorCode
	}
	code := entraCode.FindString(answer.ErrorDescription)
	quote = strings.TrimSpace(quote + " " + code)

	var text string
	switch {
	case code == "AADSTS7000215":
		text = "the client secret is wrong (%s): write the secret's value, not its ID, into the file that client_secret_file names"
	case code == "AADSTS7000222":
		text = "the client secret has expired (%s): create a new one for the application, and write it into the file that client_secret_file names"
	case answer.ErrorCode == "invalid_client":
		text = "it refused the client (%s): check client_id and the content of client_secret_file, and that the secret has not expired"
	case answer.ErrorCode == "invalid_scope":
		text = "it refused the scope (%s): correct scope, which for a mailbox of Microsoft 365 is https://outlook.office365.com/.default"
	default:
		text = "it refused the request (%s): check the tenant in token_url, client_id and scope"
	}
	return &RefusedError{Permanent: true, text: fmt.Sprintf(text, quote)}
}
