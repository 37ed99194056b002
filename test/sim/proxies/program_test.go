package proxies_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/client"
)

const (
	// callHeader tells the front which call a request belongs to.
	callHeader = "X-Call"
	// largeBody is more than the proxy buffers.
	largeBody = 270 << 10
	// patience is how long a patient program waits. It is longer than any delay of the pod.
	patience = 10 * time.Minute

	resources   = "/fscmRestApi/resources/latest/"
	oldPassword = "Old-Horse-0" // what the programs of a proxy still send
)

// noise matches the parts of an error's body that a story leaves out.
var noise = regexp.MustCompile(`<[^>]*>|The proxy of gl could not forward this request:`)

// A call is one request of a program, and its result.
type call struct {
	request
	id         int
	to         *replica
	began, end time.Time
	status     int
	err        error // nil if the program read a whole answer with a status of success
}

// call sends a request as a program does, and judges the result.
func (w *world) call(index int, r request) *call {
	c := &call{request: r, began: time.Now()}
	w.locked(func() {
		c.id, c.to = len(w.calls), w.running[index]
		w.calls = append(w.calls, c)
	})
	limit := patience
	if r.manner == givesUp {
		limit = r.after
	}

	ctx, cancel := context.WithTimeout(c.to.alive, limit)
	defer cancel()
	c.status, c.err = c.run(ctx, w.newRequest(ctx, c))
	w.locked(func() { c.end = time.Now() })
	w.note("  request %d (%s), after %s: %d %.170v", c.id, c.kind, c.end.Sub(c.began), c.status, c.err)
	if errors.Is(c.err, client.ErrRefused) {
		w.judgeRefused(c.to)
	}

	w.judgeCall(c)
	return c
}

func (c *call) run(ctx context.Context, r *http.Request) (status int, err error) {
	response, err := c.to.transport.RoundTrip(r)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()

	switch c.manner {
	case resetsAnswer:
		return response.StatusCode, errors.New("the program resets")
	case stallsAnswer:
		sleep(ctx, c.after)
	default:
	}

	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode >= http.StatusMultipleChoices {
		err = errors.New(strings.Join(strings.Fields(noise.ReplaceAllString(string(body), " ")), " "))
	}
	return response.StatusCode, err
}

func (w *world) newRequest(ctx context.Context, c *call) *http.Request {
	data, login := "", ""
	if c.large {
		data = strings.Repeat("A", largeBody)
	}
	if !w.direct {
		login = `<o:Security xmlns:o="http://docs.oasis-open.org/wss/2004/01/oasis-200401-wss-wssecurity-secext-1.0.xsd">` +
			"<o:UsernameToken><o:Username>" + user + "</o:Username><o:Password>" + oldPassword + "</o:Password></o:UsernameToken></o:Security>"
	}

	var path, contentType, body string
	switch c.kind {
	case restGet:
		path = resources + "ledgersLOV?limit=2"
	case closedPath:
		path = fmt.Sprint(resources, "payslips/", c.id%2)
	case restPost:
		path, contentType, body = resources+"invoices", "application/json", `{"Description":"`+data+`"}`
	case soap11, soap12:
		path = "/fscmService/ErpIntegrationService"
		contentType, body = envelope(c.kind, login, "<importBulkData>"+data+"</importBulkData>")

	case report11, report12:
		path = "/xmlpserver/services/v2/ReportService"
		contentType, body = envelope(c.kind, "",
			"<runReport><data>"+data+"</data><userID>"+user+"</userID><password>"+oldPassword+"</password></runReport>")
	}

	r, _ := http.NewRequestWithContext(ctx, http.MethodGet, podURL+path, nil)
	r.Header.Set(callHeader, strconv.Itoa(c.id))
	r.SetBasicAuth(user, oldPassword)

	if c.kind.hasBody() {
		r.Method, r.ContentLength = http.MethodPost, int64(len(body))
		r.Header.Set("Content-Type", contentType)
		r.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(c.upload(ctx, body)), nil }
		r.Body, _ = r.GetBody()
	}
	return r
}

// upload returns a reader for body that stalls or fails where the program does.
func (c *call) upload(ctx context.Context, body string) io.Reader {
	at := int(c.part * float64(len(body)))
	return io.MultiReader(strings.NewReader(body[:at]), interruption(func() error {
		switch c.manner {
		case resetsUpload:
			sleep(ctx, c.after)
			return errors.New("the program resets")
		case stallsUpload:
			sleep(ctx, c.after)
		default:
		}
		return io.EOF
	}), strings.NewReader(body[at:]))
}

// An interruption is a reader without data that calls a function.
type interruption func() error

func (f interruption) Read([]byte) (int, error) { return 0, f() }

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
