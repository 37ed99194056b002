package output

import (
	"fmt"
	"io"
	"strings"
	"sync"
)

const barColumns = 24

// Progress is a progress bar on a terminal. It is safe for concurrent use, and a nil *Progress does nothing.
type Progress struct {
	mu    sync.Mutex
	w     io.Writer
	width int
	done  int
	total int
}

// NewProgress draws an empty bar on w. The width argument is the terminal's width in columns.
func NewProgress(w io.Writer, width, total int) *Progress {
	p := &Progress{w: w, width: width, total: total}
	p.Set(0, total, "")
	return p
}

// Add counts one finished item and shows its name.
func (p *Progress) Add(name string) {
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.done++
	p.draw(name)
}

// Set replaces the counts and redraws the bar.
func (p *Progress) Set(done, total int, name string) {
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.done = done
	p.total = total
	p.draw(name)
}

// Erase erases the bar, so that later output starts on an empty line.
func (p *Progress) Erase() {
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	fmt.Fprint(p.w, "\r\x1b[K")
}

func (p *Progress) draw(name string) {
	fmt.Fprint(p.w, "\r\x1b[K"+clip(bar(p.done, p.total, PrintableLine(name)), max(1, p.width-1)))
}

// bar returns a line such as "[######..................] 3/12 gl-prod".
func bar(done, total int, name string) string {
	full := barColumns
	if total > 0 {
		full = min(barColumns, barColumns*done/total)
	}
	line := fmt.Sprintf("[%s%s] %d/%d", strings.Repeat("#", full), strings.Repeat(".", barColumns-full), done, total)
	return strings.TrimSpace(line + " " + name)
}
