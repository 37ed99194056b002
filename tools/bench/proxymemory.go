package main

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"sync"
	"time"
)

const (
	waitingRequests = 500
	waitingSize     = 250_000
	// waitingTime is how long the server holds the requests after the last has been sent.
	waitingTime = 5 * time.Second
	loadTimeout = 5 * time.Minute
)

// A proxyLoad sends requests to the proxy at url, and returns an error unless all of them succeed.
type proxyLoad func(ctx context.Context, url string) error

// measureProxyMemory measures the peak memory of the proxy under each load.
func (b *bench) measureProxyMemory(ctx context.Context, server *upstream, agent program) error {
	size := int64(b.scale(1e9))
	reportSize := int64(b.scale(2e6))
	short := func(ctx context.Context, url string) error { return upload(ctx, url, waitingSize) }
	reports := fmt.Sprintf("%d waiting reports of %g MB", waitingRequests, float64(reportSize)/1e6)
	for _, load := range []struct {
		name string
		send proxyLoad
	}{
		{fmt.Sprintf("%d waiting requests of %d KB", waitingRequests, waitingSize/1000), server.whileHeld(short)},
		{reports, server.whileHeld(reportUpload(reportSize, false))},
		{reports + " in gzip", server.whileHeld(reportUpload(reportSize, true))},
		{fmt.Sprintf("SOAP upload of %g GB", float64(size)/1e9), func(ctx context.Context, url string) error { return upload(ctx, url, size) }},
		{fmt.Sprintf("JSON download of %g GB", float64(size)/1e9), func(ctx context.Context, url string) error { return download(ctx, url, size) }},
	} {
		peak, err := agent.peakUnder(ctx, load.send)
		if err != nil {
			return fmt.Errorf("%s: %w", load.name, err)
		}
		b.row("proxy", load.name+": peak memory, in MiB", peak)
	}

	return nil
}

// peakUnder sends load to a new process and returns its peak memory in MiB.
func (p program) peakUnder(ctx context.Context, load proxyLoad) (float64, error) {
	ctx, cancel := context.WithTimeout(ctx, loadTimeout)
	defer cancel()

	running, err := p.start(ctx)
	if err != nil {
		return 0, err
	}
	defer running.stop()

	if err := load(ctx, running.url); err != nil {
		return 0, err
	}
	return peakResident(running.cmd.Process.Pid)
}

// whileHeld returns a load that calls send waitingRequests times at once. The server answers none until all have waited for waitingTime.
func (u *upstream) whileHeld(send proxyLoad) proxyLoad {
	return func(ctx context.Context, url string) error { return u.sendWhileHeld(ctx, url, send) }
}

func (u *upstream) sendWhileHeld(ctx context.Context, url string, send proxyLoad) error {
	var sent, answered sync.WaitGroup
	errs := make([]error, waitingRequests)
	u.uploads.Lock()
	sent.Add(len(errs))

	for i := range errs {
		answered.Go(func() {
			// A proxy need not read the body of a waiting request, so a request counts as sent after its header.
			markSent := sync.OnceFunc(sent.Done)
			defer markSent()
			errs[i] = send(httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{WroteHeaders: markSent}), url)
		})
	}

	sent.Wait()
	select {
	case <-ctx.Done():
	case <-time.After(waitingTime):
	}

	u.uploads.Unlock()
	answered.Wait()
	return cmp.Or(errs...)
}

// upload sends a SOAP message with a UsernameToken and a file of size bytes.
func upload(ctx context.Context, url string, size int64) error {
	const (
		prefix = `<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Header>` +
			`<Security xmlns="http://docs.oasis-open.org/wss/2004/01/oasis-200401-wss-wssecurity-secext-1.0.xsd">` +
			`<UsernameToken><Username>API_GL</Username><Password>old</Password></UsernameToken></Security>` +
			`</s:Header><s:Body><importBulkData><document><Content>`
		suffix = `</Content></document></importBulkData></s:Body></s:Envelope>`
	)

	url = fmt.Sprintf("%s/fscmService/ErpIntegrationService?size=%d", url, size)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, withFile(prefix, size, suffix))
	if err != nil {
		return fmt.Errorf("make a request: %w", err)
	}

	request.ContentLength = int64(len(prefix+suffix)) + size
	request.Header.Set("Content-Type", "text/xml")
	return transfer(request, 0)
}

// reportUpload returns a load of one BI Publisher envelope with a file of size bytes. The login follows the file, so the proxy
// buffers all of it.
func reportUpload(size int64, compressed bool) proxyLoad {
	var body bytes.Buffer
	envelope := withFile(`<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Body><runReport><reportData>`, size,
		`</reportData><userID>API_GL</userID><password>old</password></runReport></s:Body></s:Envelope>`)
	header := http.Header{"Content-Type": {"text/xml"}}
	if compressed {
		header.Set("Content-Encoding", "gzip")
		w := gzip.NewWriter(&body)
		_, _ = io.Copy(w, envelope) // writing to memory cannot fail
		_ = w.Close()
	} else {
		_, _ = body.ReadFrom(envelope)
	}

	return func(ctx context.Context, url string) error {
		url = fmt.Sprintf("%s/xmlpserver/services/v2/ReportService?size=%d", url, size)
		request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body.Bytes()))
		if err != nil {
			return fmt.Errorf("make a request: %w", err)
		}
		request.Header = header
		return transfer(request, 0)
	}
}

// download reads a REST item with a file of size bytes in one field.
func download(ctx context.Context, url string, size int64) error {
	url = fmt.Sprintf("%s/fscmRestApi/resources/latest/erpintegrations?size=%d", url, size)
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return fmt.Errorf("make a request: %w", err)
	}
	return transfer(request, size)
}

// transfer sends request and returns an error unless the response is 200 with a file of size bytes.
func transfer(request *http.Request, size int64) error {
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		text, _ := io.ReadAll(response.Body) // the status is the error
		return fmt.Errorf("status %s: %s", response.Status, text)
	}
	return checkFile(response.Body, size)
}
