package client_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/client"
)

func TestNewRejectsIncompleteOptions(t *testing.T) {
	t.Parallel()
	for name, options := range map[string]client.Options{
		"no Vault": {Path: credsPath}, "no path": {Vault: newPasswordVault(1)},
	} {
		if _, err := client.New(options); err == nil {
			t.Errorf("%s: no error", name)
		}
	}
	if _, err := client.New(client.Options{Vault: newPasswordVault(1), Path: credsPath}); err != nil {
		t.Error(err)
	}
}

func TestPasswordCredentialIsParsed(t *testing.T) {
	t.Parallel()
	v := newPasswordVault(7)
	v.serve(7, map[string]any{"ttl": json.Number("3600"), "rotation_period": json.Number("7776000"), "timeout": json.Number("45")})

	got, err := newClient(t, v, newPasswordPod(7), nil).Credential(t.Context())
	want := client.Credential{
		ServerURL: server, RESTAPIURL: server + "/fscmRestApi/resources/latest/", Username: "API", Password: got.Password,
		Timeout: 45 * time.Second, RetryAttempts: 3, Modules: []string{"GL"}, Version: 7,
		LastVaultRotation: time.Date(2026, 1, 1, 7, 0, 0, 0, time.UTC), TTL: time.Hour,
	}
	if err != nil || !reflect.DeepEqual(got, want) || got.Password.Reveal() != password(7) {
		t.Errorf("got %+v (%v), want %+v", got, err, want)
	}
}

func TestInvalidCredentialIsRejected(t *testing.T) {
	t.Parallel()
	for name, data := range map[string]map[string]any{
		"nothing":                        nil,
		"a server without TLS":           {"server_url": "http://pod.example.com"},
		"a server without a scheme":      {"server_url": "pod.example.com"},
		"no user name":                   {"username": ""},
		"no password":                    {"password": ""},
		"a password that is a number":    {"password": 7},
		"a ttl that is a text":           {"ttl": canary},
		"a ttl that is missing":          {"ttl": nil},
		"a ttl with a fraction":          {"ttl": json.Number("1.5")},
		"a negative timeout":             {"timeout": json.Number("-1")},
		"a negative number in a fake":    {"timeout": -1},
		"an invalid time":                {"last_vault_rotation": canary},
		"modules that are no list":       {"modules": canary},
		"modules that are not all texts": {"modules": []any{"GL", 1}},
		"a version that is missing":      {"credential_version": nil},
	} {
		v := &passwordVault{}
		if data != nil {
			v.serve(1, data)
		}

		_, err := newClient(t, v, newPasswordPod(1), nil).Credential(t.Context())
		if err == nil || !strings.Contains(err.Error(), credsPath) || strings.Contains(err.Error(), canary) {
			t.Errorf("%s: %v, want a sentence with the path and no value", name, err)
		}
	}
}

func TestCredentialIsReadAgainBeforeItsTTLEnds(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		ttl    any
		maxAge time.Duration
		reads  map[time.Duration]int // expected reads, by the time since the first
	}{
		"by its ttl":             {json.Number("3600"), 0, map[time.Duration]int{44 * time.Minute: 1, 46 * time.Minute: 2}},
		"by a short ttl":         {json.Number("60"), 0, map[time.Duration]int{44 * time.Second: 1, 46 * time.Second: 2}},
		"by a shorter MaxAge":    {json.Number("60"), 4 * time.Second, map[time.Duration]int{2 * time.Second: 1, 3 * time.Second: 2}},
		"not by a longer MaxAge": {json.Number("60"), time.Hour, map[time.Duration]int{44 * time.Second: 1, 46 * time.Second: 2}},
	} {
		for after, want := range tc.reads {
			synctest.Test(t, func(t *testing.T) {
				v, o := newPasswordVault(1), newPasswordPod(1)
				v.serve(1, map[string]any{"ttl": tc.ttl})

				c := newClient(t, v, o, func(options *client.Options) { options.MaxAge = tc.maxAge })
				wantStatus(t, c, 200)

				time.Sleep(after)
				wantStatus(t, c, 200)
				synctest.Wait()
				if got := v.count(); got != want {
					t.Errorf("%s: after %s it was read %d times, want %d", name, after, got, want)
				}
			})
		}
	}
}

func TestRefreshFollowsLatestTTL(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		ttl    string
		maxAge time.Duration
		want   int // reads in three hours, after the first
	}{
		"an hour":          {"3600", 0, 4},
		"a minute":         {"60", 0, 240},
		"a shorter MaxAge": {"3600", 4 * time.Second, 3600},
	} {
		synctest.Test(t, func(t *testing.T) {
			v, o := newPasswordVault(1), newPasswordPod(1)
			v.serve(1, map[string]any{"ttl": json.Number("3600")})

			c := newClient(t, v, o, func(options *client.Options) { options.MaxAge = tc.maxAge })
			wantStatus(t, c, 200)

			v.serve(1, map[string]any{"ttl": json.Number(tc.ttl)})
			time.Sleep(45 * time.Minute)
			wantStatus(t, c, 200)
			synctest.Wait()

			before := v.count()
			for range 3 * 3600 {
				time.Sleep(time.Second)
				wantStatus(t, c, 200)
			}
			synctest.Wait()

			if got := v.count() - before; got < tc.want*99/100 || got > tc.want {
				t.Errorf("%s: %d readings in three hours, want %d", name, got, tc.want)
			}
		})
	}
}

// In the last quarter of the ttl, requests use the cached credential. After the ttl they wait for the read, so that a program that
// was idle during two rotations of a pair does not send an outdated password.
func TestRequestsWaitForVaultOnlyAfterTheTTL(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		after, wait time.Duration
		logins      []int
	}{
		"before its last quarter": {44 * time.Minute, 0, []int{1, 1}},
		"in its last quarter":     {50 * time.Minute, 0, []int{1, 1}},
		"after its end":           {61 * time.Minute, 2 * time.Second, []int{1, 2}},
	} {
		synctest.Test(t, func(t *testing.T) {
			v, o := newPasswordVault(1), newPasswordPod(1)
			v.serve(1, map[string]any{"ttl": json.Number("3600")})

			c := newClient(t, v, o, nil)
			wantStatus(t, c, 200)

			v.delay = 2 * time.Second
			v.serve(2, nil)
			if tc.logins[1] == 2 {
				o.set(password(2))
			}
			time.Sleep(tc.after)

			begun := time.Now()
			wantStatus(t, c, 200)
			if got := o.logins(); time.Since(begun) != tc.wait || !slices.Equal(got, tc.logins) {
				t.Errorf("%s: it waited %s and logged in with %v, want %s and %v", name, time.Since(begun), got, tc.wait, tc.logins)
			}
			time.Sleep(v.delay) // let the read finish
		})
	}
}

// The cached password keeps working, and the client does not flood Vault with reads.
func TestPasswordIsUsedDuringVaultOutage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		v, o := newPasswordVault(1), newPasswordPod(1)
		c := newClient(t, v, o, nil)
		wantStatus(t, c, 200)

		v.fail(errors.New("sealed"))
		time.Sleep(time.Hour)
		before := v.count()
		for range 100 {
			wantStatus(t, c, 200)
			time.Sleep(100 * time.Millisecond)
		}
		if n := v.count() - before; n < 2 || n > 3 {
			t.Errorf("in ten seconds Vault was asked %d times, want each five", n)
		}

		v.serve(2, nil)
		o.set(password(2))
		time.Sleep(5 * time.Second)
		wantStatus(t, c, 200)
	})
}

func TestFirstReadReturnsVaultError(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		v, o := newPasswordVault(1), newPasswordPod(1)
		sealed := errors.New("sealed")
		v.fail(sealed)

		c := newClient(t, v, o, nil)
		for range 10 {
			if _, err := get(t, c, server+"/x"); !errors.Is(err, sealed) {
				t.Errorf("got %v, want what Vault said", err)
			}
		}
		if v.count() != 1 {
			t.Errorf("%d readings in no time, want one", v.count())
		}

		v.serve(1, nil)
		time.Sleep(time.Second)
		wantStatus(t, c, 200)
	})
}

func TestCanceledCallerDoesNotCancelRead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		v, o := newPasswordVault(1), newPasswordPod(1)
		v.delay = 3 * time.Second

		c := newClient(t, v, o, nil)
		impatient, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := c.Credential(impatient); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v, want the end of the context", err)
		}
		if _, err := c.Credential(t.Context()); err != nil || v.count() != 1 {
			t.Errorf("got %v after %d readings, want the same reading's answer", err, v.count())
		}

		v.delay = time.Hour
		time.Sleep(time.Hour)
		begun := time.Now()
		if _, err := c.Credential(t.Context()); err != nil || time.Since(begun) != 30*time.Second {
			t.Errorf("after %s: %v, want the cached password once the reading has taken 30s", time.Since(begun), err)
		}
	})
}

func TestFormattingNeverShowsSecrets(t *testing.T) {
	t.Parallel()
	c := newClient(t, newPasswordVault(1), newPasswordPod(2), nil)
	credential, err := c.Credential(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	refused := newClient(t, newPasswordVault(1), newPasswordPod(2), func(o *client.Options) { o.RotationWait = -1 })
	wantStatus(t, refused, 401)

	_, refusal := get(t, refused, server+"/x")
	if !errors.Is(refusal, client.ErrRefused) {
		t.Error(refusal)
	}

	tokens, _, pod := newTokenClient(t, nil)
	byToken, err := tokens.Credential(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	pod.refuses = always
	wantStatus(t, tokens, 401)

	_, tokenRefusal := get(t, tokens, server+"/x")
	var out bytes.Buffer
	values := []any{refused, credential, &credential, credential.Password, map[string]any{"k": credential}, refusal}
	for _, value := range append(values, tokens, byToken, &byToken, byToken.Token, tokenRefusal) {
		for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%q", "%x", "%X", "%d", "%t"} {
			fmt.Fprintf(&out, verb+"\n", value)
		}
		text, err := json.Marshal(value)
		if err != nil {
			t.Fatal(err)
		}
		out.Write(text)
		slog.New(slog.NewJSONHandler(&out, nil)).Error("x", "value", value)
		slog.New(slog.NewTextHandler(&out, nil)).Error("x", "value", value)
	}

	if strings.Contains(out.String(), canary) || strings.Contains(out.String(), fmt.Sprintf("%x", canary)) {
		t.Errorf("the password was printed:\n%s", &out)
	}
	if empty := (client.Password{}); empty.Reveal() != "" || !empty.Equal(client.NewPassword("")) || empty.Equal(credential.Password) {
		t.Error("the zero password is the empty one")
	}
}
