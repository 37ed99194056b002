package importer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/vault/api"
)

// A fakeKV is a KV engine of version 1 at kv/. It holds secrets as JSON, by name, and has no folders.
type fakeKV map[string]string

func (kv fakeKV) ReadSecret(_ context.Context, path string) (*api.Secret, error) {
	text, found := kv[strings.TrimPrefix(path, "kv/")]
	if strings.HasPrefix(path, "sys/") {
		text, found = `{"type": "kv", "path": "kv/"}`, true
	}
	if !found {
		return nil, nil
	}
	var secret api.Secret
	return &secret, json.Unmarshal([]byte(strings.ReplaceAll(text, "CANARY", canary)), &secret.Data)
}

func (kv fakeKV) ListSecrets(context.Context, string) (*api.Secret, error) {
	var keys []any
	for _, name := range slices.Sorted(maps.Keys(kv)) {
		keys = append(keys, name)
	}
	return &api.Secret{Data: map[string]any{"keys": keys}}, nil
}

// readKV reads kv after adding a good secret named z, and returns the other users.
func readKV(t *testing.T, kv fakeKV) ParsedSource {
	t.Helper()
	kv["z"] = `{"username": "Z", "password": "1"}`
	source, err := ReadKV(t.Context(), kv, "kv", options(), func(int, int, string) {})
	if err != nil {
		t.Fatal(err)
	}
	last := len(source.Users) - 1
	equal(t, logins(ParsedSource{Users: source.Users[last:]}, "username"), "Z")
	source.Users = source.Users[:last]
	return source
}

func TestSecretWithLoginIsReported(t *testing.T) {
	for data, want := range map[string]string{
		`{"ORACLE_URL": "a.example.com", "ORACLE_USERNAME": "A", "ORACLE_PASSWORD": "CANARY"}`: "--map username=ORACLE_USERNAME " +
			"--map password=ORACLE_PASSWORD --map server_url=ORACLE_URL",
		`{"erpUser": "A", "ERPPASS": "CANARY"}`:                        "in erpUser, ERPPASS:",
		`{"account": "A", "secret": "CANARY"}`:                         "in account, secret:",
		`{"data": {"username": "A", "password": "CANARY"}}`:            "in data.username, data.password:",
		`{"all": [{"CANARY": {"user": "A", "pw": "1"}}]}`:              "in all.*.user, all.*.pw:",
		`{"value": "{\"user\": \"A\", \"password\": \"CANARY\"}"}`:     "in value.user, value.password:",
		`{"env": "ERP_USER=A\nERP_PASSWORD=CANARY"}`:                   "in env:",
		`{"xml": "<username>A</username><password>CANARY</password>"}`: "in xml:",
		`{"dsn": "https://A:CANARY@a.example.com"}`:                    "in dsn:",
		`{"credentials": "INT_GL:CANARY"}`:                             "in credentials:",
		`{"INT_GL": "CANARY"}`:                                         "in INT_GL:",
	} {
		source := readKV(t, fakeKV{"a": data})
		equal(t, logins(source), "kv/a skipped")
		for _, u := range source.Users {
			if message := u.errorResult().Message; !strings.Contains(message, want) || showsCanary(message) {
				t.Errorf("%s: got %q, want %q", data, message, want)
			}
		}
	}
}

func TestSecretWithoutLoginHasNoResult(t *testing.T) {
	for _, data := range []string{
		`{"API_KEY": "CANARY"}`, `{"client_id": "a", "client_secret": "CANARY"}`, `{"password_policy": "strict", "proxy_bypass": "a"}`,
		`{"url": "https://a.example.com/Page1", "contact_email": "a@example.com"}`,
	} {
		equal(t, logins(readKV(t, fakeKV{"a": data})))
	}
}

func TestSecretOfAnotherSiteIsNotSent(t *testing.T) {
	for keys, want := range map[string]string{
		`"website": "bank.example.com"`:                                "kv/a skipped",
		`"db": {"host": "db.example.com"}`:                             "kv/a skipped",
		`"uris": ["https://bank.example.com"]`:                         "kv/a skipped",
		`"config": "{\"hostName\": \"10.0.0.5\"}"`:                     "kv/a skipped",
		`"ORACLE_URL": "https://a.example.com/x"`:                      "A",
		`"docs": {"url": "https://wiki.example.com"}`:                  "A",
		`"uris": ["sso.example.com", "a.example.com"]`:                 "A",
		`"url": "a.example.com", "sftp": {"url": "files.example.com"}`: "A",
	} {
		equal(t, logins(readKV(t, fakeKV{"a": `{"username": "A", "password": "1", ` + keys + "}"}), "username"), want)
	}
}

func TestNameFromPathDropsNoLetters(t *testing.T) {
	names := claims(readKV(t, fakeKV{"Straße": `{"user": "A", "pwd": "1"}`, "ap東京": `{"user": "B", "pwd": "1"}`}))
	if names[0] != "Strasse" || !isError(names[1]) {
		t.Errorf("got %q", names)
	}
}

func TestInvalidKVKeysFailIndividually(t *testing.T) {
	equal(t, logins(readKV(t, fakeKV{"/": "", "../": "", ".": ""})), "kv/. failed", "kv/../ failed", "kv// failed")
}

func TestLongPathIsShortenedInResults(t *testing.T) {
	source := readKV(t, fakeKV{strings.Repeat("a", 1000): `{"user": "A", "pwd": "1"}`})

	if name := claims(source)[0]; !isError(name) {
		t.Errorf("got a name of %d characters, want an error", len(name))
	}
	equal(t, []string{source.Users[0].Where}, "kv/"+strings.Repeat("a", 127)+"…")
}

// A folderKV is a fakeKV with a number of folders, each of which holds one user.
type folderKV struct {
	fakeKV
	folders int
}

func (kv folderKV) ReadSecret(ctx context.Context, path string) (*api.Secret, error) {
	if strings.HasSuffix(path, "/login") {
		return &api.Secret{Data: map[string]any{"user": path, "pwd": "1"}}, nil
	}
	return kv.fakeKV.ReadSecret(ctx, path)
}

func (kv folderKV) ListSecrets(_ context.Context, path string) (*api.Secret, error) {
	keys := []any{"login"}
	if path == "kv" {
		keys = nil
		for i := range kv.folders {
			keys = append(keys, fmt.Sprintf("%d/", i))
		}
	}
	return &api.Secret{Data: map[string]any{"keys": keys}}, nil
}

func TestFoldersDoNotCountAsUsers(t *testing.T) {
	source, err := ReadKV(t.Context(), folderKV{folders: MaxUsers}, "kv", options(), func(int, int, string) {})
	if err != nil || len(source.Users) != MaxUsers {
		t.Errorf("got %d users and the error %v, want %d users", len(source.Users), err, MaxUsers)
	}

	_, err = ReadKV(t.Context(), folderKV{folders: MaxUsers + 1}, "kv", options(), func(int, int, string) {})
	if !errors.Is(err, errTooManyEntries) {
		t.Errorf("error for one user more = %v, want the limit", err)
	}
}

func TestEncodingFlagIsRefusedForKV(t *testing.T) {
	o := options()
	o.Encoding = "windows-1252"

	_, err := ReadKV(t.Context(), fakeKV{"a": `{"user": "A", "pwd": "1"}`}, "kv", o, func(int, int, string) {})
	if err == nil || !strings.Contains(err.Error(), "--encoding is for files") {
		t.Errorf("error = %v, want advice to omit --encoding", err)
	}
}
