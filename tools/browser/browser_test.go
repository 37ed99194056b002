package browser_test

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"vault-plugin-secrets-oracle-financials/test/testenv"
)

// browserTimeout limits the work on one page. It is long enough for a busy machine.
const browserTimeout = 5 * time.Minute

// chromium returns the browser that all tests share. Each test opens its own tabs.
var chromium = sync.OnceValues(startChromium)

// stopChromium stops the browser. TestMain calls it.
var stopChromium = func() {}

func TestMain(m *testing.M) {
	testenv.Clear()
	code := m.Run()
	stopChromium()
	os.Exit(code)
}

func startChromium() (context.Context, error) {
	binary, err := tool("chromium")
	if err != nil {
		return nil, err
	}

	// Go's test cache depends on the variables that a test reads, so reading this one reruns the tests for a new browser.
	version := os.Getenv("CHROMIUM_VERSION")

	folder, err := os.MkdirTemp("", "page-browser-")
	if err != nil {
		return nil, err
	}
	options := append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(binary), chromedp.UserDataDir(folder),
		chromedp.Flag("disable-gpu", true), chromedp.Flag("disable-quic", true), chromedp.Flag("disable-component-update", true),
		chromedp.Flag("force-color-profile", "srgb"), chromedp.Flag("font-render-hinting", "none"),
		chromedp.WSURLReadTimeout(browserTimeout), chromedp.Env("TMPDIR="+testenv.SocketRoot()),
	)

	if os.Geteuid() == 0 { // Chromium's sandbox does not run as root
		options = append(options, chromedp.NoSandbox)
	}

	allocator, stop := chromedp.NewExecAllocator(context.Background(), options...)
	ctx, cancel := chromedp.NewContext(allocator)
	stopChromium = func() {
		cancel()
		stop()
		_ = os.RemoveAll(folder)
	}

	if err := chromedp.Do(ctx); err != nil {
		return nil, fmt.Errorf("start %s (%s): %w", binary, version, err)
	}
	return ctx, nil
}

// tool returns the path of a tool, which scripts/tool.sh fetches if necessary.
func tool(name string) (string, error) {
	var stderr bytes.Buffer
	command := exec.Command("../../scripts/tool.sh", name)
	command.Stderr = &stderr
	path, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("find %s: %w: %s", name, err, bytes.TrimSpace(stderr.Bytes()))
	}
	return string(bytes.TrimSpace(path)), nil
}
