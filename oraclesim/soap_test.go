package oraclesim_test

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const service = "/fscmService/ErpIntegrationService"

// message returns a SOAP message with length bytes of content. It has a UsernameToken unless user is empty.
func message(user, password string, length int) string {
	security := ""
	if user != "" {
		security = fmt.Sprintf(`<w:Security xmlns:w="w"><w:UsernameToken><w:Username>%s</w:Username>`+
			`<w:Password Type="text">%s</w:Password></w:UsernameToken></w:Security>`,
			user, password)
	}
	return `<s:Envelope xmlns:s="s"><s:Header>` + security + `</s:Header><s:Body><Content>` + strings.Repeat("x", length) + `</Content></s:Body></s:Envelope>`
}

// send posts a SOAP message. If basic is not empty, it is the password in a Basic header.
func send(t *testing.T, sim *oraclesim.Server, basic, body string) (status int, answer string) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, sim.URL()+service, strings.NewReader(body))
	must(t, err)
	if basic != "" {
		request.SetBasicAuth(user, basic)
	}
	response, err := newClient(t, sim, false).Do(request)
	must(t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	must(t, err)
	return response.StatusCode, string(text)
}

func TestSOAPAuthentication(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		basic, token, tokenPassword string
		ended                       bool
		status                      int
		logins, refused             int
	}{
		"by Basic":                       {password, "", "", false, 200, 1, 0},
		"by a UsernameToken":             {"", user, password, false, 200, 1, 0},
		"by nothing":                     {"", "", "", false, 401, 0, 0},
		"by a wrong Basic":               {"wrong", "", "", false, 401, 1, 1},
		"by a wrong UsernameToken":       {"", user, "wrong", false, 500, 1, 1},
		"by a wrong one beside Basic":    {password, user, "wrong", false, 500, 2, 1},
		"by a UsernameToken of nobody":   {"", "nobody", "x", false, 500, 0, 0},
		"by one after passwords ended":   {"", user, password, true, 500, 1, 1},
		"by Basic after passwords ended": {password, "", "", true, 401, 1, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			sim := start(t, oraclesim.Config{Switches: oraclesim.Switches{PasswordLoginsEnded: row.ended}})
			status, answer := send(t, sim, row.basic, message(row.token, row.tokenPassword, 10))

			logins, refused := sim.Pod().Logins(user), 0
			for _, login := range logins {
				if !login.Accepted {
					refused++
				}
			}

			if status != row.status || len(logins) != row.logins || refused != row.refused {
				t.Errorf("%d after %v: %s", status, logins, answer)
			}
			if strings.Contains(answer, "FailedAuthentication") != (status == 500) {
				t.Errorf("%d says %s", status, answer)
			}
		})
	}
}

func TestLargeSOAPMessageIsRead(t *testing.T) {
	t.Parallel()
	sim := start(t, oraclesim.Config{})
	body := message(user, password, 3<<20)
	if status, answer := send(t, sim, "", body); status != 200 || !strings.Contains(answer, fmt.Sprintf(">%d</received>", len(body))) {
		t.Errorf("%d for %d bytes: %s", status, len(body), answer)
	}
}

func TestWSDLContainsPodURL(t *testing.T) {
	t.Parallel()
	sim := start(t, oraclesim.Config{})
	for path, want := range map[string]int{service + "?WSDL": 200, service + "?wsdl": 200, service: 405} {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, sim.URL()+path, nil)
		must(t, err)
		request.SetBasicAuth(user, password)
		response, err := newClient(t, sim, false).Do(request)
		must(t, err)
		text, err := io.ReadAll(response.Body)
		must(t, err)
		must(t, response.Body.Close())

		if response.StatusCode != want || strings.Contains(string(text), `location="`+sim.URL()+service+`"`) != (want == 200) {
			t.Errorf("%s: %d %s", path, response.StatusCode, text)
		}
	}
}

func TestDescriptionsNeedNoLogin(t *testing.T) {
	t.Parallel()
	sim := start(t, oraclesim.Config{})
	imported := regexp.MustCompile(`schemaLocation="` + regexp.QuoteMeta(sim.URL()) + `([^"]+)"`)
	got := call{path: service + "?WSDL"}.do(t, sim)
	for range 2 {
		m := imported.FindStringSubmatch(got.body)
		if m == nil {
			t.Fatalf("no import from the pod in %v", got)
		}
		got = call{path: m[1]}.do(t, sim)
		wantStatus(t, got, http.StatusOK)
	}

	wantStatus(t, call{path: service + "?XSD=other"}.do(t, sim), http.StatusUnauthorized)
	wantStatus(t, call{path: service + "?WSDL", user: user, password: "wrong"}.do(t, sim), http.StatusUnauthorized)
}

// soapCall returns a POST without an Authorization header.
func soapCall(path, contentType, body string) call {
	return call{method: http.MethodPost, path: path, body: body, header: map[string]string{"Content-Type": contentType}}
}

// tokenMessage returns a message with a UsernameToken of the test's user.
func tokenMessage(password, operation string) string {
	return strings.Replace(message(user, password, 0), "<Content></Content>", operation, 1)
}

func TestUploadAndDownload(t *testing.T) {
	t.Parallel()
	const (
		file    = "\x00\xff\r\n--journal"
		mtom    = `multipart/related; type="application/xop+xml"; boundary=b`
		include = `<Include xmlns="http://www.w3.org/2004/08/xop/include" href="cid:file%40test"/>`
	)

	upload := func(password, content string) string {
		return tokenMessage(password, "<uploadFileToUcm><document><Content>"+content+"</Content></document></uploadFileToUcm>")
	}
	part := func(id, body string) string { return "--b\r\nContent-ID: <" + id + "@test>\r\n\r\n" + body + "\r\n" }

	rootPart, filePart := part("root", upload(password, include)), part("file", file)
	sum := fmt.Sprintf("%x", sha256.Sum256([]byte(file)))
	for name, test := range map[string]struct{ contentType, body, want string }{
		"Base64":          {"text/xml", upload(password, base64.StdEncoding.EncodeToString([]byte(file))), sum},
		"MTOM":            {mtom, rootPart + filePart + "--b--", sum},
		"file first":      {mtom + `; start="<root@test>"`, filePart + rootPart + "--b--", sum},
		"wrong password":  {mtom, part("root", upload("wrong", include)) + filePart + "--b--", "FailedAuthentication"},
		"missing file":    {mtom, rootPart + "--b--", "env:Client"},
		"truncated file":  {mtom, rootPart + filePart, "env:Client"},
		"include in text": {"text/xml", upload(password, include), "env:Client"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			sim := start(t, oraclesim.Config{})
			if got := soapCall(service, test.contentType, test.body).do(t, sim); !strings.Contains(got.body, test.want) || len(reasons(sim)) != 1 {
				t.Fatalf("upload = %v after logins %v, want %s after one login", got, reasons(sim), test.want)
			}

			download := tokenMessage(password, "<getDocumentForDocumentId><documentId>"+sum+"</documentId></getDocumentForDocumentId>")
			got := soapCall(service, "text/xml", download).do(t, sim)
			if test.want != sum {
				wantStatus(t, got, http.StatusInternalServerError)
			} else if content := attachedFile(t, got); content != file {
				t.Errorf("download = %q, want %q", content, file)
			}
		})
	}
}

// attachedFile returns the second part of an MTOM response.
func attachedFile(t *testing.T, r reply) string {
	t.Helper()
	_, params, err := mime.ParseMediaType(r.header.Get("Content-Type"))
	must(t, err)
	parts := multipart.NewReader(strings.NewReader(r.body), params["boundary"])
	_, err = parts.NextPart()
	must(t, err)
	part, err := parts.NextPart()
	must(t, err)
	content, err := io.ReadAll(part)
	must(t, err)
	return string(content)
}

func TestPublisherLoginCountsTowardsLock(t *testing.T) {
	t.Parallel()
	sim := start(t, oraclesim.Config{Switches: oraclesim.Switches{LockThreshold: 2}})
	report := func(user, password string) call {
		return soapCall("/xmlpserver/services/v2/ReportService", "text/xml", "<Envelope><Body><runReport><userID>"+user+"</userID><password>"+
			password+"</password><reportRequest><password>of a PDF</password></reportRequest></runReport></Body></Envelope>")
	}
	if got := report(user, password).do(t, sim); !strings.Contains(got.body, base64.StdEncoding.EncodeToString([]byte("USER\n"+user+"\n"))) {
		t.Errorf("report = %v, want one that names the user", got)
	}

	headerOnly := report("", "")
	headerOnly.user, headerOnly.password = user, password
	for _, c := range []call{headerOnly, report(user, "wrong"), report(user, "wrong"), report(user, password)} {
		wantStatus(t, c.do(t, sim), http.StatusInternalServerError)
	}

	want := []oraclesim.Reason{
		oraclesim.ReasonAccepted, oraclesim.ReasonAccepted, oraclesim.ReasonWrongPassword, oraclesim.ReasonWrongPassword, oraclesim.ReasonLocked,
	}
	if got := reasons(sim); !slices.Equal(got, want) {
		t.Errorf("logins = %v, want %v", got, want)
	}
}
