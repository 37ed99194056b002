package page

import (
	"net/http"
	"net/url"
	"strings"
)

// frame holds the data for the header and footer of every page.
type frame struct {
	Title string
	// Root is the URL of the index. It is relative, so that the page also works under a reverse proxy's path prefix.
	Root                        string
	IndexLink                   string // Root, with the parameter that keeps the refresh on
	StyleFileName, IconFileName string // the names of the assets, with their hashes
	// Refresh is the content of the meta element that reloads the page, or "" if the refresh is off.
	Refresh string
	// ToggleRefreshLink is the URL that turns automatic reloading on or off.
	ToggleRefreshLink string
	Namespace         string // the Vault namespace that the page's commands need, or ""
	AsOf              moment // the time of the page's oldest data; zero if it has none
	Outdated          bool   // one of the page's mounts cannot be read
}

// frame returns the data that every page needs around its content.
func (p *pages) frame(r *http.Request, q query) frame {
	// Links are relative, so the root is as many levels up as the page is deep.
	depth := strings.Count(r.URL.EscapedPath(), "/") - 1
	root := "./"
	if depth > 0 {
		root = strings.Repeat("../", depth)
	}

	// The link that turns the automatic reload on or off keeps the other parameters.
	toggled := url.Values{}
	for key, values := range r.URL.Query() {
		if key != keyRefresh && len(values) > 0 {
			toggled.Set(key, values[0])
		}
	}

	refresh := ""
	if q.Refresh {
		// Without a URL, a browser whose address has a fragment only scrolls to that, and never loads the page again. The query is
		// repeated as it came, because only a reload of the same address keeps the reader's place.
		refresh = "60; url=?" + r.URL.RawQuery
	} else {
		toggled.Set(keyRefresh, refreshOn)
	}

	return frame{
		Root:              root,
		IndexLink:         q.linkTo(root),
		StyleFileName:     p.assets.styleFileName,
		IconFileName:      p.assets.iconFileName,
		Refresh:           refresh,
		ToggleRefreshLink: "?" + toggled.Encode(),
		Namespace:         p.source.Snapshot().Namespace(),
	}
}

// pathOf returns the URL of an integration's page, relative to the index. Slashes in mount are not escaped.
func pathOf(mount, name string) string {
	parts := append([]string{"integrations"}, strings.Split(mount, "/")...)
	parts = append(parts, name)
	for i, part := range parts {
		parts[i] = url.PathEscape(part)
	}
	return strings.Join(parts, "/")
}
