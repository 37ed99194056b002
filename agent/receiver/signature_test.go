package receiver_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// The test vector is the one that the Standard Webhooks libraries use.
func TestSignatureMatchesStandardWebhooks(t *testing.T) {
	t.Parallel()
	const id, seconds, body = "msg_p5jXN8AQM9LWM0D4loKWxJek", "1614265330", `{"test": 2432232314}`
	const want = "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE="
	key, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(signingSecret, "whsec_"))
	if err != nil {
		t.Fatal(err)
	}
	other := strings.Repeat("another secret ", 3)

	for name, file := range map[string]string{
		"as whsec_": signingSecret, "with a line's end": signingSecret + "\r\n", "raw": string(key), "without padding": strings.TrimRight(signingSecret, "="),
	} {
		if got, err := receiver.Signatures(file, id, seconds, []byte(body)); err != nil || got != want {
			t.Errorf("%s: %s, %v", name, got, err)
		}
	}

	got, err := receiver.Signatures(signingSecret+"\n\n"+other+"\n", id, seconds, []byte(body))
	if err != nil {
		t.Fatal(err)
	}

	first, second, _ := strings.Cut(got, " ")
	if first != want {
		t.Errorf("first signature = %q, want %q", first, want)
	}
	if second == want || !strings.HasPrefix(second, "v1,") {
		t.Errorf("second signature = %q, want a v1 signature that differs from the first", second)
	}
}

// Libraries decode such a secret as base64, but a hand-written check may use it as it is.
func TestUnprefixedSecretSignsRawAndDecoded(t *testing.T) {
	t.Parallel()
	const id, seconds, body = "msg_p5jXN8AQM9LWM0D4loKWxJek", "1614265330", `{"test": 2432232314}`
	const library = "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE="
	text := strings.TrimPrefix(signingSecret, "whsec_")
	mac := hmac.New(sha256.New, []byte(text))
	mac.Write([]byte(id + "." + seconds + "." + body))
	asItStands := "v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))
	if got, err := receiver.Signatures(text+"\n", id, seconds, []byte(body)); err != nil || got != asItStands+" "+library {
		t.Errorf("%s, %v", got, err)
	}
}

// The error must not contain the secret.
func TestInvalidSigningSecretIsExplained(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ file, says string }{
		"no base64":               {"whsec_canary!canary!canary!canary!", "not base64"},
		"too short":               {"canary", "shorter than 24 bytes"},
		"too short, coded":        {"whsec_Y2FuYXJ5", "shorter than 24 bytes"},
		"the second is too short": {signingSecret + "\ncanary", "shorter than 24 bytes"},
		"nothing":                 {" \n ", "no secret"},
	} {
		got, err := receiver.Signatures(test.file, "id", "1", nil)

		if err == nil || !strings.Contains(err.Error(), test.says) {
			t.Fatalf("%s: error = %v, want %q in it", name, err, test.says)
		}
		if strings.Contains(err.Error(), "canary") {
			t.Errorf("%s: error = %q, want no secret in it", name, err)
		}
		if got != "" {
			t.Errorf("%s: signatures = %q, want none", name, got)
		}
	}
}

// The result must contain no dot, because dots separate the parts of the signed content.
func TestQuotedIDIsValidHeaderValue(t *testing.T) {
	t.Parallel()
	for id, want := range map[string]string{
		"oracle-financials/gl_prod/17": "oracle-financials/gl_prod/17",
		"a.b/c d/ü\r\n":                "a%2Eb/c%20d/%C3%BC%0D%0A",
		"a%2Eb":                        "a%252Eb",
	} {
		if got := receiver.QuotedID(id); got != want {
			t.Errorf("%q became %q, not %q", id, got, want)
		}
	}

	one, two := receiver.QuotedID(strings.Repeat("a", 9999)), receiver.QuotedID(strings.Repeat("a", 9998))
	if one == two || len(one) > 255 {
		t.Errorf("long ids became %q and %q", one, two)
	}
}
