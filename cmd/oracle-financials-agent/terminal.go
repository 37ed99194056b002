package main

import (
	"io"
	"os"
	"runtime"

	"golang.org/x/term"

	"vault-plugin-secrets-oracle-financials/agent/output"
)

// fallbackWidth is the width of a terminal that does not report one.
const fallbackWidth = 80

// style returns the output style for w. Only a terminal has a width and colours, and NO_COLOR turns colours off.
func style(w io.Writer, environ func(string) string) output.Style {
	width, terminal := terminalWidth(w)
	if !terminal {
		return output.Style{}
	}
	return output.Style{Colour: environ("NO_COLOR") == "" && takesEscapes(runtime.GOOS, environ), Width: width}
}

// takesEscapes reports whether a terminal on the operating system goos understands the escape sequences for colours and redrawing. The
// console of Windows may print them as text.
func takesEscapes(goos string, environ func(string) string) bool {
	return goos != "windows" && environ("TERM") != "dumb"
}

// terminalWidth returns the width of w, and reports whether w is a terminal.
func terminalWidth(w io.Writer) (width int, terminal bool) {
	file, isFile := w.(*os.File)
	if !isFile || !term.IsTerminal(int(file.Fd())) {
		return 0, false
	}
	width, _, err := term.GetSize(int(file.Fd()))
	if err != nil || width <= 0 {
		return fallbackWidth, true
	}
	return width, true
}

// progress returns a progress bar if standard error is a terminal and the format is text. Otherwise it returns nil.
func (c *connection) progress(total int) *output.Progress {
	width, terminal := terminalWidth(c.proc.err)
	if !terminal || c.format != output.Text || !takesEscapes(runtime.GOOS, c.proc.environ) {
		return nil
	}
	return output.NewProgress(c.proc.err, width, total)
}
