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
	StyleFileName, IconFileName string // the names of the assets, with their hashes
	Refresh                     bool   // the page reloads every RefreshSeconds
	// ToggleRefreshLink is the URL that turns automatic reloading on or off.
	ToggleRefreshLink string
	RefreshSeconds    int
	Namespace         string // the Vault namespace that the page's commands need, or ""
}

const refreshSeconds = 60

// frame returns the data that every page needs around its content.
func (p *pages) frame(r *http.Request, refresh bool) frame {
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

	if !refresh {
		toggled.Set(keyRefresh, refreshOn)
	}

	return frame{
		Root:              root,
		StyleFileName:     p.assets.styleFileName,
		IconFileName:      p.assets.iconFileName,
		Refresh:           refresh,
		ToggleRefreshLink: "?" + toggled.Encode(),
		RefreshSeconds:    refreshSeconds,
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
