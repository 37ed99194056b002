package engine

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/login"
)

// PageSize is how many statuses one answer of report holds at most: the engine's own default, about 1 MB.
const PageSize = 500

// smallestPage is where making pages smaller ends: what Vault cannot give in this size has another cause.
const smallestPage = 4

// IsLast says whether no page follows one of a report.
func IsLast(page estate.Report) bool { return !page.More && len(page.Statuses) < PageSize }

// Report reads one page of a mount's report: what changed since a revision, or with an empty one all of it; after the name
// that ended the page before.
//
// Vault gives no answer that none of its audit devices can take, and one that writes to syslog takes no large one. So after
// such a failure it is asked for a fifth, three times at most; the size that worked is kept for the mount.
func (e *Engine) Report(ctx context.Context, mount, since, after string) (estate.Report, error) {
	for size := e.pageSize(mount); ; size /= 5 {
		page, err := e.page(ctx, mount, since, after, size)
		if err == nil {
			e.pageSizes.Store(mount, size)
		}
		if size == smallestPage || !isUnaudited(err) {
			return page, err
		}
	}
}

func (e *Engine) pageSize(mount string) int {
	if size, known := e.pageSizes.Load(mount); known {
		return size.(int)
	}
	return PageSize
}

func (e *Engine) page(ctx context.Context, mount, since, after string, size int) (estate.Report, error) {
	query := url.Values{"limit": {strconv.Itoa(size)}}
	if since != "" {
		query.Set("since", since)
	}
	if after != "" {
		query.Set("after", after)
	}
	data, err := e.read(ctx, ask{mount: mount, path: "report", verb: "read"}, query)
	if err != nil {
		return estate.Report{}, err
	}
	report, err := estate.ReadReport(mount, data)
	if err != nil {
		return estate.Report{}, unreadable(err)
	}
	report.More = len(report.Statuses) == size
	return report, nil
}

// isUnaudited says whether Vault may have withheld an answer because it could not be audited. It says no more than this, and
// its log says the rest.
func isUnaudited(err error) bool {
	var answer *api.ResponseError
	return errors.As(err, &answer) && answer.StatusCode == http.StatusInternalServerError && strings.EqualFold(login.Words(answer), "internal error")
}
