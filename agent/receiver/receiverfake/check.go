package receiverfake

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"mime"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"vault-plugin-secrets-oracle-financials/deploy"
)

// maxAge is the allowed difference between a signature's timestamp and the current time.
const maxAge = 5 * time.Minute

//go:embed schema/*.json
var schemas embed.FS

// limit returns the maximum message size of a receiver type, in bytes.
func limit(kind string) int {
	switch kind {
	case "teams":
		return 28 << 10
	case "pagerduty":
		return 512 << 10
	}
	return maxBody
}

func (f *Fake) check(r *http.Request, body []byte, now time.Time) (Delivery, int, error) {
	delivery := Delivery{Body: body, Header: r.Header.Clone(), At: now}
	wanted := "application/json"
	if f.Type == "webhook" {
		wanted = "application/cloudevents+json"
		if err := f.checkSignature(r.Header, body, now); err != nil {
			return delivery, http.StatusUnauthorized, err
		}
	}

	media, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
	switch {
	case r.Method != http.MethodPost:
		return delivery, http.StatusMethodNotAllowed, fmt.Errorf("the method is %s", r.Method)
	case media != wanted:
		return delivery, http.StatusUnsupportedMediaType, fmt.Errorf("the Content-Type is %q", media)
	case len(body) > limit(f.Type):
		return delivery, http.StatusRequestEntityTooLarge, fmt.Errorf("it is %d bytes", len(body))
	case f.Type == "alertmanager" && !strings.HasSuffix(r.URL.Path, "/api/v2/alerts"):
		return delivery, http.StatusNotFound, fmt.Errorf("nothing is at %s", r.URL.Path)
	}

	if err := checkSchema(f.Type, body); err != nil {
		return delivery, http.StatusBadRequest, err
	}
	if err := f.read(&delivery, r.Header); err != nil {
		return delivery, http.StatusBadRequest, err
	}
	return delivery, 0, nil
}

// checkSignature verifies a symmetric signature of Standard Webhooks 1.0.0.
func (f *Fake) checkSignature(header http.Header, body []byte, now time.Time) error {
	id, at := header.Get("webhook-id"), header.Get("webhook-timestamp")
	seconds, err := strconv.ParseInt(at, 10, 64)
	if err != nil || id == "" || strings.Contains(id, ".") {
		return errors.New("webhook-id or webhook-timestamp is missing or wrong")
	}
	if age := now.Sub(time.Unix(seconds, 0)); age > maxAge || age < -maxAge {
		return fmt.Errorf("it is signed %s ago", age)
	}

	for got := range strings.SplitSeq(header.Get("webhook-signature"), " ") {
		signature, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(got, "v1,"))
		if err != nil || !strings.HasPrefix(got, "v1,") {
			return fmt.Errorf("the signature %q is none", got)
		}

		for _, key := range f.Secrets {
			mac := hmac.New(sha256.New, keyBytes(key))
			fmt.Fprintf(mac, "%s.%s.%s", id, at, body)
			if hmac.Equal(mac.Sum(nil), signature) {
				return nil
			}
		}
	}

	return errors.New("no signature is right")
}

func keyBytes(key string) []byte {
	if text, coded := strings.CutPrefix(key, "whsec_"); coded {
		if bytes, err := base64.StdEncoding.DecodeString(text); err == nil {
			return bytes
		}
	}
	return []byte(key)
}

func checkSchema(kind string, body []byte) error {
	file := "schema/" + kind + ".json"
	text, err := schemas.ReadFile(file)
	if kind == "webhook" {
		text = []byte(deploy.WebhookSchema)
	} else if err != nil {
		return fmt.Errorf("no receiver is of the type %q", kind)
	}

	document, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		return fmt.Errorf("read %s: %w", file, err)
	}

	compiler := jsonschema.NewCompiler()
	compiler.AssertFormat()

	// The compiler would make a URL of a file name and the working directory, and fail if that needs escaping.
	const resource = "urn:schema"
	if err := compiler.AddResource(resource, document); err != nil {
		return fmt.Errorf("read %s: %w", file, err)
	}
	schema, err := compiler.Compile(resource)
	if err != nil {
		return fmt.Errorf("compile %s: %w", file, err)
	}
	got, err := jsonschema.UnmarshalJSON(bytes.NewReader(body))
	if err != nil {
		return fmt.Errorf("it is no JSON: %w", err)
	}
	return schema.Validate(got)
}

// read fills in the delivery's fields from its body, which has already passed the schema.
func (f *Fake) read(into *Delivery, header http.Header) error {
	switch f.Type {
	case "webhook":
		return readEvent(into, header)
	case "slack":
		return readSlack(into)
	case "teams":
		return readTeams(into)
	case "pagerduty":
		return f.readPagerDuty(into)
	}
	return readAlerts(into)
}

func decode(body []byte, into any) error {
	if err := json.Unmarshal(body, into); err != nil {
		return fmt.Errorf("read the message: %w", err)
	}
	return nil
}
