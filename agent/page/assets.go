package page

import (
	"embed"
	"html/template"
	"io/fs"
	"net/http"
	"path"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/shell"
)

//go:embed assets templates
var files embed.FS

// assets holds the style sheet and the icon. Their names contain a hash of their content, so browsers can cache them forever and
// still load new ones after an upgrade.
type assets struct {
	styleFileName, iconFileName string
	byName                      map[string]asset
}

type asset struct {
	contentType string
	content     []byte
}

// styles lists the files that are concatenated into the style sheet.
var styles = []string{"tokens.css", "layout.css", "parts.css", "problems.css", "one.css", "narrow.css", "print.css"}

func loadAssets() assets {
	var style []byte
	for _, name := range styles {
		style = append(style, mustRead("assets/"+name)...)
	}

	icon := mustRead("assets/icon.svg")
	loaded := assets{styleFileName: "page." + digest(style) + ".css", iconFileName: "icon." + digest(icon) + ".svg"}
	loaded.byName = map[string]asset{
		loaded.styleFileName: {contentType: "text/css; charset=utf-8", content: style},
		loaded.iconFileName:  {contentType: "image/svg+xml", content: icon},
	}
	return loaded
}

// mustRead returns an embedded file. It panics if the file is missing from the build.
func mustRead(name string) []byte {
	read, err := fs.ReadFile(files, name)
	if err != nil {
		panic("a file of the page is missing in the program: " + err.Error())
	}
	return read
}

func (p *pages) asset(w http.ResponseWriter, r *http.Request) {
	found, known := p.assets.byName[path.Base(r.PathValue("file"))]
	if !known {
		p.notFound(w, r)
		return
	}
	w.Header().Set("Content-Type", found.contentType)
	w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
	p.write(w, r, http.StatusOK, found.content)
}

func parseTemplates() *template.Template {
	functions := template.FuncMap{
		"join":    strings.Join,
		"number":  formatInt,
		"count":   count,
		"phrases": splitMessage,
		"clip":    clip,
		"quote":   shell.Quote,
	}
	return template.Must(template.New("page").Funcs(functions).ParseFS(files, "templates/*.html"))
}
