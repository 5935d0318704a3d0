package cli

import (
	"fmt"
	"io"
	"os"
	"strconv"
	"time"

	"golang.org/x/term"

	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/internal/phrase"
)

// The rules of the terminal:
//
//   - Progress is drawn over itself when stderr is a terminal that understands
//     it, and is otherwise one line each 30 seconds.
//   - Colours are used when stdout is a terminal, unless NO_COLOR is set, TERM
//     is dumb, or --color says otherwise.

// Print writes text to stdout. It escapes what a terminal or a CI system would obey, colours included.
func (c *Console) Print(format string, args ...any) {
	fmt.Fprint(c.Stdout, phrase.PrintableLines(fmt.Sprintf(format, args...)))
}

// PrintLine is print for a single line, which it ends. A newline in an argument is escaped too, so that a file
// name or a server's error cannot pass for a line of Pinyon's.
func (c *Console) PrintLine(format string, args ...any) {
	fmt.Fprintln(c.Stdout, phrase.Printable(fmt.Sprintf(format, args...)))
}

// isTerminal reports whether w is a terminal that understands escapes.
func isTerminal(w io.Writer) bool {
	f, ok := FileOf(w)
	return ok && term.IsTerminal(int(f.Fd())) && os.Getenv("TERM") != "dumb"
}

// Colorful reports whether to write colours to w.
func Colorful(mode string, w io.Writer) bool {
	switch mode {
	case "always":
		return true
	case "never":
		return false
	}
	return isTerminal(w) && os.Getenv("NO_COLOR") == ""
}

// TextOptions fits a report to w. COLUMNS overrides the width of the terminal.
func TextOptions(color string, w io.Writer) report.Options {
	o := report.Options{Color: Colorful(color, w)}
	if n, err := strconv.Atoi(os.Getenv("COLUMNS")); err == nil && n > 0 {
		o.Width = n
	} else if f, ok := FileOf(w); ok {
		width, _, _ := term.GetSize(int(f.Fd()))
		o.Width = max(width, 0)
	}
	return o
}

// quietFor is the time between two lines where progress cannot be drawn.
const quietFor = 30 * time.Second

// unexplainedWait is how long a user may have waited before a line says what a second check is for.
const unexplainedWait = 2 * time.Second

// Progress shows how far a check is.
type Progress struct {
	w     io.Writer
	path  string
	drawn bool // on a terminal: there is a line to clear
	live  bool
	last  time.Duration
	// suspect and purpose are the last Progress.Suspect and Progress.Purpose that were shown.
	suspect, purpose string
}

// NewProgress returns the progress line of a check of path.
func (c *Console) NewProgress(path string) *Progress {
	return &Progress{w: c.Stderr, path: phrase.Printable(path), live: isTerminal(c.Stderr)}
}

// NewPlaceholder returns a line for Draw that stands in for output which is not ready yet. It is on stdout if that
// is a terminal, and otherwise on stderr.
func (c *Console) NewPlaceholder() *Progress {
	if isTerminal(c.Stdout) {
		return &Progress{w: c.Stdout, live: true}
	}
	return c.NewProgress("")
}

// Show is called by one goroutine at a time.
func (p *Progress) Show(at consistency.Progress) {
	if at.Purpose != "" && at.Purpose != p.purpose && at.Elapsed >= unexplainedWait {
		p.purpose = at.Purpose
		p.Clear()
		fmt.Fprintf(p.w, "pinyon: %s: checking again, %s\n", p.path, at.Purpose)
	}
	if !p.live && at.Elapsed-p.last < quietFor || p.live && at.Elapsed < time.Second {
		return
	}
	p.last = at.Elapsed
	if p.live && at.Suspect != "" && at.Suspect != p.suspect { // it gets a line of its own, which stays
		p.suspect = at.Suspect
		p.Clear()
		fmt.Fprintf(p.w, "pinyon: %s; still checking\n", phrase.Printable(at.Suspect))
	}
	text := fmt.Sprintf("%s: %s, %d states, %.0f states/s", p.path, at.Elapsed.Round(time.Second), at.States,
		float64(at.States)/max(at.Elapsed.Seconds(), 1e-3))
	if at.Parts > 0 {
		text += fmt.Sprintf(", %d of %d keys", at.PartsDone, at.Parts)
	}
	if at.Memory > 0 {
		text += fmt.Sprintf(", %d MiB", at.Memory>>20)
	}
	if !p.live {
		fmt.Fprintln(p.w, "pinyon: "+text)
		return
	}
	fmt.Fprintf(p.w, "\r\x1b[K%s", text)
	p.drawn = true
}

// Clear removes what was drawn.
func (p *Progress) Clear() {
	if p.drawn {
		fmt.Fprint(p.w, "\r\x1b[K")
		p.drawn = false
	}
}

// Live reports whether progress is drawn over itself, which needs a terminal.
func (p *Progress) Live() bool { return p.live }

// Draw replaces the line of progress with text, on a terminal.
func (p *Progress) Draw(text string) {
	if p.live {
		fmt.Fprintf(p.w, "\r\x1b[K%.78s", history.Readable(text))
		p.drawn = true
	}
}
