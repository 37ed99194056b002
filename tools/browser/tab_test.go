package browser_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/audits"
	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
)

// display is the device and colour scheme that a tab emulates.
type display struct {
	width, height int64
	phone         bool // a mobile device with two device pixels for each CSS pixel
	print         bool
	dark          bool
}

var (
	desktop = display{width: 1440, height: 900}
	phone   = display{width: 390, height: 844, phone: true}
	paper   = display{width: 1032, height: 1400, print: true} // the printable width of A4 in landscape, at 96 dpi
)

func (d display) withDark(dark bool) display {
	d.dark = dark
	return d
}

// pixels returns the number of device pixels for each CSS pixel.
func (d display) pixels() int64 {
	if d.phone {
		return 2
	}
	return 1
}

func (d display) String() string {
	name, scheme := "desktop", "light"
	switch {
	case d.print:
		name = "print"
	case d.phone:
		name = "phone"
	}
	if d.dark {
		scheme = "dark"
	}
	return name + "-" + scheme
}

// emulate switches the tab to the display.
func (b *tab) emulate(t testing.TB, d display) {
	t.Helper()
	media, scheme := "screen", "light"
	if d.print {
		media = "print"
	}
	if d.dark {
		scheme = "dark"
	}

	command(t, b, emulation.SetDeviceMetricsOverride, emulation.SetDeviceMetricsOverrideParams{
		Width: d.width, Height: d.height, DeviceScaleFactor: float64(d.pixels()), Mobile: d.phone,
	})
	command(t, b, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Media: media, Features: []*emulation.MediaFeature{
		{Name: "prefers-color-scheme", Value: scheme}, {Name: "prefers-reduced-motion", Value: "reduce"},
	}})
}

// tab is a browser tab and the events that it has reported.
type tab struct {
	ctx        context.Context
	root       string // the address of the page's own server
	missingURL string // the URL for which the test expects a 404

	mu       sync.Mutex
	faults   []string // console messages, exceptions, violations of the policy, failed requests
	requests []string
	policies map[string]string // Content-Security-Policy by address
}

// newTab opens an empty tab that watches for faults.
func newTab(t testing.TB, root string) *tab {
	t.Helper()
	browser, err := chromium()
	if err != nil {
		t.Fatal(err)
	}
	b := &tab{root: root, policies: map[string]string{}}
	ctx, cancel := chromedp.NewContext(browser, chromedp.WithNewBrowserContext(), chromedp.WithListener(b.record))
	t.Cleanup(cancel)
	if err := chromedp.Do(ctx); err != nil { // without a timeout, which would close the tab when it ends
		t.Fatal(err)
	}

	b.ctx = ctx
	b.resetTimeout(t)
	command(t, b, network.Enable, network.EnableParams{})
	command(t, b, log.Enable, cdp.Empty{})
	command(t, b, audits.Enable, cdp.Empty{})
	return b
}

// open opens a page in a new tab.
func open(t testing.TB, root, path string, device display) *tab {
	t.Helper()
	b := newTab(t, root)
	b.visit(t, path, device)
	return b
}

// visit loads a page with a new time limit, and forgets the events of earlier pages.
func (b *tab) visit(t testing.TB, path string, device display) {
	t.Helper()
	b.resetTimeout(t)
	b.mu.Lock()
	b.missingURL, b.faults, b.requests = "", nil, nil
	if strings.HasSuffix(path, missingName) {
		b.missingURL = b.root + path
	}
	clear(b.policies)
	b.mu.Unlock()
	b.emulate(t, device)
	b.do(t, chromedp.Navigate(b.root+path))
}

func (b *tab) resetTimeout(t testing.TB) {
	ctx, stop := context.WithTimeout(context.WithoutCancel(b.ctx), browserTimeout)
	t.Cleanup(stop)
	b.ctx = ctx
}

func (b *tab) do(t testing.TB, steps ...chromedp.Action[chromedp.Void]) {
	t.Helper()
	if err := chromedp.Do(b.ctx, steps...); err != nil {
		t.Fatal(err)
	}
}

// command sends a command of the DevTools protocol.
func command[P, R any](t testing.TB, b *tab, c cdp.Command[P, R], params P) R {
	t.Helper()
	answer, err := chromedp.Call(b.ctx, c, params)
	if err != nil {
		t.Fatal(err)
	}
	return answer
}

// follow runs steps that lead to another page, and waits until that has loaded.
func (b *tab) follow(t testing.TB, steps ...chromedp.Action[chromedp.Void]) {
	t.Helper()
	if _, err := chromedp.RunResponse(b.ctx, steps...); err != nil {
		t.Fatal(err)
	}
}

// evaluate evaluates an expression in the page. It uses the DevTools protocol, so the page's security policy does not apply.
func evaluate[T any](t testing.TB, b *tab, expression string) T {
	t.Helper()
	value, err := chromedp.Run(b.ctx, chromedp.Evaluate[T](expression, chromedp.EvalAwaitPromise))
	if err != nil {
		t.Fatal(err)
	}
	return value
}

// await waits until an expression is true, also if the tab loads another page meanwhile.
func (b *tab) await(t testing.TB, expression string) {
	t.Helper()
	for end := time.Now().Add(awaitTimeout); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		if met, err := chromedp.Run(b.ctx, chromedp.Evaluate[bool](expression)); err == nil && met {
			return
		}
	}
	t.Fatalf("at %s, this is still false: %s", evaluate[string](t, b, "location.href"), expression)
}

const awaitTimeout = 30 * time.Second

func (b *tab) record(event any) {
	b.mu.Lock()
	defer b.mu.Unlock()

	switch e := event.(type) {
	case *runtime.EventConsoleAPICalled:
		b.fault("console.%s: %v", e.Type, e.Args)
	case *runtime.EventExceptionThrown:
		b.fault("exception: %s", e.ExceptionDetails.Text)

	case *log.EventEntryAdded:
		if e.Entry.URL == b.missingURL {
			return // the expected 404
		}
		b.fault("%s %s: %s", e.Entry.Source, e.Entry.Level, e.Entry.Text)

	case *audits.EventIssueAdded:
		b.fault("issue: %s", e.Issue.Code)
	case *page.EventJavascriptDialogOpening:
		b.fault("a dialog opens: %s", e.Message)
	case *network.EventRequestWillBeSent:
		b.requests = append(b.requests, e.Request.URL)
	case *network.EventLoadingFailed:
		b.fault("a request failed: %s %s", e.ErrorText, e.BlockedReason)

	case *network.EventResponseReceived:
		for key, value := range e.Response.Headers {
			if strings.EqualFold(key, "Content-Security-Policy") {
				b.policies[e.Response.URL] = fmt.Sprint(value)
			}
		}
		if e.Response.Status >= 400 && e.Type != network.ResourceTypeDocument {
			b.fault("%s answers %d", e.Response.URL, e.Response.Status)
		}
	}
}

func (b *tab) fault(format string, args ...any) {
	b.faults = append(b.faults, fmt.Sprintf(format, args...))
}

// problems returns the faults so far, and the requests to any server other than the page's own.
func (b *tab) problems() (faults, foreign []string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, address := range b.requests {
		if !strings.HasPrefix(address, b.root+"/") {
			foreign = append(foreign, address)
		}
	}
	return b.faults, foreign
}
