package timeline

// This file writes and reads a run's timeline. Each line has the time in seconds, the source and the text:
//
//	    3.105 fault  begins: kill n2
//	    3.412 n1     lost the connection to n2

import (
	"bufio"
	"fmt"
	"io"
	"iter"
	"os"
	"path/filepath"
	"strings"
	"time"

	"pinyon/consistency/report"
	"pinyon/internal/output"
	"pinyon/internal/redact"
)

// maxTimelineLine is well above the length at which a node's log breaks a line.
const maxTimelineLine = 4 << 20

// write merges sources, each of which is in the order of time, into the timeline of the run in dir. Like the
// nodes' logs, the file can be read only by its owner.
func write(dir string, sources []iter.Seq[report.TimelineLine]) error {
	return output.Write(filepath.Join(dir, report.TimelineFile), output.InRun.Private(), func(w io.Writer) error {
		mergeByTime(sources, func(line report.TimelineLine) {
			fmt.Fprintf(w, "%9.3f %-6s %s\n", time.Duration(line.At).Seconds(), line.Source, line.Text)
		})
		return nil // output.Write reports an error of w
	})
}

// mergeByTime visits the lines of all sources, earliest first.
func mergeByTime(sources []iter.Seq[report.TimelineLine], visit func(report.TimelineLine)) {
	type cursor struct {
		line    report.TimelineLine
		hasLine bool
		next    func() (report.TimelineLine, bool)
	}
	var cursors []*cursor
	for _, source := range sources {
		next, stop := iter.Pull(source)
		defer stop()
		line, hasLine := next()
		cursors = append(cursors, &cursor{line: line, hasLine: hasLine, next: next})
	}
	for {
		var earliest *cursor
		for _, c := range cursors {
			if c.hasLine && (earliest == nil || c.line.At < earliest.line.At) {
				earliest = c
			}
		}
		if earliest == nil {
			return
		}
		visit(earliest.line)
		earliest.line, earliest.hasLine = earliest.next()
	}
}

// Read yields the lines of the timeline in dir, in the form in which a report may quote them. No verdict
// rests on them, so it skips whatever it cannot read.
func Read(dir string) iter.Seq[report.TimelineLine] {
	return func(yield func(report.TimelineLine) bool) {
		path := filepath.Join(dir, report.TimelineFile)
		// The directory may be somebody else's, and a link in it must not bring another file into a report.
		if info, err := os.Lstat(path); err != nil || !info.Mode().IsRegular() {
			return
		}
		file, err := os.Open(path)
		if err != nil {
			return
		}
		defer file.Close()
		lines := bufio.NewScanner(file)
		lines.Buffer(nil, maxTimelineLine)
		for lines.Scan() {
			seconds, rest, _ := strings.Cut(strings.TrimLeft(lines.Text(), " "), " ")
			source, text, _ := strings.Cut(rest, " ")
			at, err := time.ParseDuration(seconds + "s")
			if err != nil {
				continue
			}
			if strings.Contains(text, "://") { // the parameters of a URL may hold a secret that the run did not know
				text = redact.Text(text)
			}
			if !yield(report.TimelineLine{At: int64(at), Source: source, Text: strings.TrimLeft(text, " ")}) {
				return
			}
		}
	}
}
