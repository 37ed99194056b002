package podtest

import (
	"strings"
	"testing"
)

func given(changes ...string) map[string]string {
	env := map[string]string{"SERVER_URL": "https://127.0.0.1:1", "USERNAME": user, "PASSWORD": password}
	for i := 0; i < len(changes); i += 2 {
		env[changes[i]] = changes[i+1]
	}
	return env
}

// givenApplication is like given, with the four settings of an application.
func givenApplication(changes ...string) map[string]string {
	all := []string{"CLIENT_ID", application, "CLIENT_SECRET", password, "TOKEN_URL", "https://127.0.0.1:2", "SCOPE", "s"}
	return given(append(all, changes...)...)
}

// With wrong settings, no request is sent. A one-line error names what to set, and repeats no value.
func TestBadSettingsAreRejected(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		env  map[string]string
		want string
	}{
		"nothing":                     {nil, "give SERVER_URL, USERNAME and --password-file (or"},
		"no user":                     {given("USERNAME", ""), "give USERNAME; "},
		"plain http":                  {given("SERVER_URL", "http://pod"), "SERVER_URL must be https://"},
		"password in URL":             {given("SERVER_URL", "https://a:"+password+"@pod"), "SERVER_URL must be https://"},
		"two passwords":               {given("PASSWORD_FILE", "x"), "set PASSWORD or PASSWORD_FILE, not both"},
		"no such file":                {given("PASSWORD", "", "PASSWORD_FILE", "/nowhere/x"), "PASSWORD_FILE names"},
		"a password as a file":        {given("PASSWORD", "", "PASSWORD_FILE", password), "read the file that PASSWORD_FILE names"},
		"an empty file":               {given("PASSWORD", "", "PASSWORD_FILE", write(t, "\n")), "is empty"},
		"a colon":                     {given("USERNAME", "a:b"), "USERNAME must hold no colon"},
		"a quote":                     {given("USERNAME", `a"b`), "USERNAME must hold no"},
		"a line break":                {given("PASSWORD", "a\nb"), "several lines"},
		"permission without name":     {given("SPEND_ONE_REFUSED_LOGIN", "yes"), "must repeat the name in USERNAME"},
		"permission for other user":   {given("SPEND_ONE_REFUSED_LOGIN", admin), "must repeat the name in USERNAME"},
		"admin without password":      {given("DIRECTORY_USERNAME", admin), "set DIRECTORY_USERNAME and DIRECTORY_PASSWORD_FILE"},
		"passwords of another user":   {given("SET_PASSWORDS", admin), "SET_PASSWORDS must repeat the name"},
		"passwords without a file":    {given("SET_PASSWORDS", user), "NEW_PASSWORD_FILE together"},
		"a file without permission":   {given("NEW_PASSWORD_FILE", "x"), "set SET_PASSWORDS and"},
		"passwords into a pipe":       {given("SET_PASSWORDS", user, "NEW_PASSWORD_FILE", "-"), "must name a file"},
		"passwords without directory": {given("SET_PASSWORDS", user, "NEW_PASSWORD_FILE", "x"), "needs a directory"},
		"passwords and a refusal":     {given("SET_PASSWORDS", user, "SPEND_ONE_REFUSED_LOGIN", user), "not both"},
		"passwords of the directory": {
			given("SET_PASSWORDS", user, "DIRECTORY_USERNAME", user, "DIRECTORY_PASSWORD", "x"), "must not name the user in",
		},
		"passwords into an old file": {
			given("SET_PASSWORDS", user, "NEW_PASSWORD_FILE", write(t, "x"), "DIRECTORY_USERNAME", admin, "DIRECTORY_PASSWORD", "x"),
			"must not exist yet",
		},
		"lock of another user":  {given("LOCK_AND_UNLOCK", admin), "LOCK_AND_UNLOCK must repeat the name"},
		"lock without domain":   {given("LOCK_AND_UNLOCK", user), "needs an identity domain"},
		"domain without client": {given("DIRECTORY_DOMAIN_URL", "https://d"), "DIRECTORY_CLIENT_ID together"},
		"client without secret": {given("DIRECTORY_CLIENT_ID", "d"), "set DIRECTORY_CLIENT_ID and"},
		"no certificates":       {given("CA_CERT", write(t, "x")), "CA_CERT must name a file of PEM certificates"},

		"application without secret": {givenApplication("CLIENT_SECRET", ""), "set CLIENT_ID and CLIENT_SECRET_FILE together"},
		"application without scope":  {givenApplication("SCOPE", ""), "TOKEN_URL and SCOPE together"},
		"only a token URL":           {given("TOKEN_URL", "https://127.0.0.1:2"), "TOKEN_URL and SCOPE together"},
		"token URL without TLS":      {givenApplication("TOKEN_URL", "http://127.0.0.1:2"), "TOKEN_URL must be https://"},
		"token URL of the pod":       {givenApplication("TOKEN_URL", "https://127.0.0.1:1"+tokenPath), "not the pod"},
		"lock and a wrong secret":    {givenApplication("LOCK_AND_UNLOCK", user, "SPEND_ONE_REFUSED_LOGIN", application), "not both"},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := runWith(t, test.env)
			if !got.rejected() || !strings.Contains(got.message(), test.want) || strings.Contains(got.message(), "\n") {
				t.Errorf("error %v, want one line with %q", got.err, test.want)
			}
			if strings.Contains(got.message()+got.shown, password) || got.shown != "" {
				t.Errorf("printed %q and %q", got.shown, got.message())
			}
		})
	}
}

func TestUnwritableReportIsRejected(t *testing.T) {
	t.Parallel()
	got := runFrom(t, sourceOf(given()), "/nowhere/pod.md")
	if !got.rejected() || !strings.Contains(got.message(), "write the report") || got.shown != "" {
		t.Errorf("error %v after:\n%s", got.err, got.shown)
	}
}
