package engine

import (
	"context"
	"fmt"
	"net/url"
	"strconv"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
)

// PageSize is the largest number of statuses in a page of the report. It is the engine's default, and a full page is about 1 MB.
const PageSize = 500

// smallestPage is the smallest page size that ReadStatusReport tries. Vault fails a request whose response is too large for its audit log,
// so ReadStatusReport retries with smaller pages. A page of this size always fits, so a failure must have another cause.
const smallestPage = 4

// AfterAll sorts after every valid name. The page of a report that follows it has no integration, and so only what concerns the whole mount.
const AfterAll = "~"

// ReadAllPages calls readPage until a report is complete, and returns its pages. An empty since asks for the full report.
//
// If the engine no longer knows the revision since, it answers with a full report. If that happens after the first page, the pages so far
// are discarded, and the report is read again from the start.
func ReadAllPages(since string, readPage func(since, after string) (estate.ReportPage, error)) ([]estate.ReportPage, error) {
	var pages []estate.ReportPage
	for after := ""; ; {
		page, err := readPage(since, after)
		if err != nil {
			return nil, err
		}

		if since != "" && page.Full {
			if len(pages) > 0 {
				return ReadAllPages("", readPage)
			}
			since = ""
		}

		page.Full = since == "" // a report without a base revision is always full
		pages = append(pages, page)
		if !page.More && len(page.Statuses) < PageSize {
			return pages, nil
		}

		last := page.Statuses[len(page.Statuses)-1].Name
		if last <= after {
			return nil, &Fault{
				Kind: Broken,
				Text: fmt.Sprintf("a page of the report ends with %q, which is not after %q where it began: "+
					"report this as an error in the engine", last, after),
			}
		}
		after = last
	}
}

// ReadStatusReport reads one page of a mount's report. A nonempty "since" limits the report to changes after that revision. The "after"
// argument is the name of the last integration on the previous page.
//
// Vault fails a request if no audit device can log the response, which happens when a page is too large for syslog. ReadStatusReport then
// retries with a fifth of the page size, up to three times. It remembers the size that worked for the mount.
func (c *Client) ReadStatusReport(ctx context.Context, mount, since, after string) (estate.ReportPage, error) {
	for size := c.pageSize(mount); ; size /= 5 {
		page, err := c.readReportPage(ctx, mount, since, after, size)
		if err == nil {
			c.pageSizes.Store(mount, size)
		}
		if size == smallestPage || !vaultauth.MayBeAuditFailure(err) {
			return page, err
		}
	}
}

func (c *Client) pageSize(mount string) int {
	if size, known := c.pageSizes.Load(mount); known {
		return size.(int)
	}
	return PageSize
}

func (c *Client) readReportPage(ctx context.Context, mount, since, after string, size int) (estate.ReportPage, error) {
	// A request for changes omits the limit if it is the engine's default. The daemon sends that request at every poll, and Vault's audit
	// log records a hash of each parameter twice.
	query := url.Values{}
	if since == "" || size != PageSize {
		query.Set("limit", strconv.Itoa(size))
	}
	if since != "" {
		query.Set("since", since)
	}
	if after != "" {
		query.Set("after", after)
	}

	data, err := c.read(ctx, call{mount: mount, path: "report", capability: "read"}, query)
	if err != nil {
		return estate.ReportPage{}, err
	}

	report, err := estate.ParseReportPage(mount, data)
	if err != nil {
		return estate.ReportPage{}, undecodableResponseFault(err)
	}
	if err := checkAPILevel(mount, report.APILevel); err != nil {
		return estate.ReportPage{}, err
	}

	report.Namespace = c.Namespace()
	report.More = len(report.Statuses) == size
	return report, nil
}
