package backend

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

const (
	defaultMinTTL = time.Minute
	maxMinTTL     = time.Hour
)

func pathToken(b *backend) *framework.Path {
	path := readPath(nounToken, "token", "Read an access token of the integration user.", map[string]*framework.FieldSchema{
		"token": {
			Type:         framework.TypeString,
			Required:     true,
			Description:  "The access token.",
			DisplayAttrs: &framework.DisplayAttributes{Sensitive: true},
		},
		"token_type":   {Type: framework.TypeString, Required: true, Description: "Bearer."},
		"expires_time": {Type: framework.TypeTime, Required: true, Description: "When the token expires."},
		"ttl": {
			Type:        framework.TypeInt64,
			Required:    true,
			Description: "Seconds until the application should read a token again. This is two thirds of the token's remaining lifetime.",
		},
		"rotation_period": {Type: framework.TypeInt64, Required: true, Description: "Lifetime of a token, in seconds."},
		"username":        {Type: framework.TypeString, Required: true, Description: "User for whom the token was issued."},
		"server_url":      {Type: framework.TypeString, Required: true, Description: "URL of the pod."},
		"rest_api_url":    {Type: framework.TypeString, Required: true, Description: "Base URL of the REST API."},
		"timeout":         {Type: framework.TypeInt, Required: true, Description: "Time limit for one request, in seconds."},
		"retry_attempts": {
			Type:        framework.TypeInt,
			Required:    true,
			Description: "How many times to retry a request after a temporary failure. Never retry after a 401.",
		},
		"modules": {Type: framework.TypeStringSlice, Required: true, Description: "The selected finance modules, or none."},
	}, b.tokenRead, `
Applications send the token as 'Authorization: Bearer TOKEN'. The token has no lease, because it
cannot be revoked and expires by itself. Reading again returns the same token while it has
enough lifetime left.

    vault read oracle-financials/token/gl-prod
    vault read -field=token oracle-financials/token/gl-prod
    vault read oracle-financials/token/gl-prod min_ttl=5m
`)

	path.Fields["min_ttl"] = &framework.FieldSchema{
		Type:  framework.TypeDurationSecond,
		Query: true,
		Description: "Minimum remaining lifetime of the token, up to 1h (default 1m). If new tokens have a shorter lifetime, or the identity " +
			"domain is down, the engine returns a token with less time left, and a warning.",
	}
	return path
}

func pathTokenList(b *backend) *framework.Path {
	return listPath(nounToken, "List the integrations that have access tokens.", b.tokenList)
}

func (b *backend) tokenList(_ context.Context, _ request) (*logical.Response, error) {
	return logical.ListResponse(b.cache.NamesWithToken()), nil
}

// tokenRead returns an access token of the integration's user. It warns if the token expires sooner than min_ttl.
func (b *backend) tokenRead(ctx context.Context, req request) (*logical.Response, error) {
	minTTL := get(req.fields, "min_ttl", defaultMinTTL)
	if minTTL > maxMinTTL {
		return nil, usererror.BadRequest("min_ttl must be at most 1h, the longest lifetime of a token")
	}

	entry, err := b.enabledEntry(ctx, req.name)
	if err != nil {
		return nil, err
	}
	if !entry.HasTokens() {
		// Keep the words "has no access tokens". Vault's errors have no code, so package client matches them to fall back to creds/.
		return nil, usererror.New(usererror.NoSigner,
			"this integration has no access tokens: add a signer with `vault patch MOUNT/integrations/%s signer=SIGNER`, "+
				"or get the password with `vault read MOUNT/creds/%[1]s`", req.name)
	}

	if err := checkEntryAndSignerEnabled(b.cache, req.name); err != nil {
		return nil, err
	}

	token, err := b.engine.ReadToken(ctx, req.name, entry, minTTL)
	if err != nil { // an unreadable signer or config would look like a missing signer or a forbidden host
		err = cmp.Or(b.cache.CheckReadable(store.SignerRef(entry.Signer)), b.cache.CheckReadable(store.ConfigRef()), err)
	}
	// The integration or signer may have been disabled while ReadToken waited for the identity domain.
	if err := cmp.Or(checkEntryAndSignerEnabled(b.cache, req.name), err); err != nil {
		return nil, err
	}

	// A refused read does not show that an application can do without the password.
	b.store.RecordTokenRead(req.name)

	now := clock.Monotonic()
	remaining := token.Left(now)
	requestedLife := cmp.Or(b.tokens.SignerTokenTTL(entry), token.Life) // without a signer, no particular lifetime was requested
	lifetime, warnings := tokenLifetime(entry.Signer, requestedLife, token.Life)
	if remaining < minTTL {
		advice := minTTLAdvice(entry.Signer, minTTL, lifetime)
		warnings = append(warnings, fmt.Sprintf("the token expires in %s, sooner than min_ttl: %s", clock.Span(remaining), advice))
	}

	return &logical.Response{
		Warnings: warnings,
		Data: map[string]any{
			"token":           token.Token.Reveal(),
			"token_type":      "Bearer",
			"expires_time":    clock.Stamp(token.ExpiresAt(now)),
			"ttl":             max(1, seconds(remaining*2/3)),
			"rotation_period": seconds(lifetime),
			"username":        entry.Username,
			"server_url":      entry.ServerURL,
			"rest_api_url":    oracle.RESTAPIURL(entry.ServerURL),
			"timeout":         seconds(entry.Timeout),
			"retry_attempts":  entry.MaxRequestRetries,
			"modules":         selectedModuleCodes(entry.Modules),
		},
	}, nil
}

// minTTLAdvice returns the advice for a reader whose token expires sooner than minTTL. New tokens live for lifetime.
func minTTLAdvice(signer string, minTTL, lifetime time.Duration) string {
	switch {
	case minTTL < lifetime:
		return "read again later, because the engine has no newer token now"
	case lifetime >= patch.MaxTokenTTL, signer == "":
		return fmt.Sprintf("tokens live %s, so ask for less", clock.Span(lifetime))
	}
	return fmt.Sprintf("tokens live %s, so ask for less, or let them live longer with `vault patch MOUNT/signers/%s token_ttl=1h`",
		clock.Span(lifetime), signer)
}

// checkEntryAndSignerEnabled returns an error if an integration or its signer is disabled.
func checkEntryAndSignerEnabled(cache *store.Cache, name string) error {
	entry, _ := cache.EntryOf(name)
	signer, _ := cache.Signer(entry.Signer)
	return cmp.Or(checkEnabled(store.IntegrationRef(name), entry.Disabled), checkEnabled(store.SignerRef(entry.Signer), signer.Signer.Disabled))
}

// tokenLifetime returns the token lifetime to show in a response. If the identity domain granted a lifetime other than the requested
// token_ttl, it returns the granted lifetime and a warning. A difference of less than a minute is ignored as clock skew.
func tokenLifetime(signer string, requested, granted time.Duration) (time.Duration, []string) {
	if (granted - requested).Abs() < time.Minute {
		return requested, nil
	}

	nearest := min(max(granted.Round(time.Minute), patch.MinTokenTTL), patch.MaxTokenTTL)
	return granted, []string{fmt.Sprintf(
		"the identity domain issues tokens for %s, although token_ttl is %s. Run `vault patch MOUNT/signers/%s token_ttl=%s`, or end the "+
			"signer's scope with a space and urn:opc:resource:expiry=%d",
		clock.Span(granted.Round(time.Second)), clock.Span(requested), signer, clock.Span(nearest), seconds(requested))}
}
