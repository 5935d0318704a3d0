package check

import (
	"fmt"
	"io"
	"iter"
	"os"
	"path/filepath"
	"strings"

	"pinyon/cmd/internal/cli"
	"pinyon/consistency/report"
	"pinyon/consistency/report/page"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/output"
	"pinyon/internal/phrase"
)

// site is where check --html writes: one page, or a folder of pages with an index.
type site struct {
	pages []string // by history
	index string   // "" for a single page
}

// placeSite plans the pages of files at path, and makes their directory.
func placeSite(path string, files []string) (s site, err error) {
	folder := len(files) > 1 || cli.IsDir(path) || strings.HasSuffix(filepath.ToSlash(path), "/")
	switch _, missing := os.Stat(path); {
	case path == "":
		return s, nil
	case !folder || path == "-": // CheckOutputs refuses "-"
		s.pages = []string{path}
	case !cli.IsDir(path) && (missing == nil || isHTMLName(path)):
		return s, cli.Usagef("--html %s: several histories need a directory, e.g. --html reports", path)
	default:
		if err := os.MkdirAll(path, 0o755); err != nil {
			return s, cli.Usagef("--html: %v", err)
		}
		s.index = filepath.Join(path, "index.html")
		for _, name := range pageNames(files) {
			s.pages = append(s.pages, filepath.Join(path, name))
		}
	}
	return s, nil
}

// outputs lists the files of the site.
func (s site) outputs() []output.File {
	return algo.Map(append([]string{s.index}, s.pages...), func(path string) output.File {
		return output.File{Flag: "--html", Path: path, Kind: output.HTML}
	})
}

func isHTMLName(path string) bool {
	return strings.HasPrefix(strings.ToLower(filepath.Ext(path)), ".htm")
}

var unsafeInName = lazyregexp.New(`[^\w.]+`)

// pageNames gives each history a file name made of its path, unique in any case.
func pageNames(files []string) (names []string) {
	taken := map[string]bool{"index": true, "": true}
	for _, file := range files {
		stem := unsafeInName().ReplaceAllString(strings.TrimSuffix(file, filepath.Ext(file)), "-")
		stem = strings.Trim(stem[max(0, len(stem)-80):], "-.")
		name := stem
		for n := 2; taken[strings.ToLower(name)]; n++ {
			name = strings.TrimPrefix(fmt.Sprintf("%s-%d", stem, n), "-")
		}
		taken[strings.ToLower(name)], names = true, append(names, name+".html")
	}
	return names
}

// writeSite writes the pages of the histories that have a verdict, and the index.
func writeSite(s site, ins []report.Input, aboutRun func(path string) page.Options) error {
	var index page.Index
	for i := range min(len(ins), len(s.pages)) {
		in, name := &ins[i], ""
		if in.Verdict != nil {
			if err := SavePage(s.pages[i], in, aboutRun(in.Path)); err != nil {
				return err
			}
			name = filepath.Base(s.pages[i])
		}
		index.Add(in, name)
	}
	if s.index == "" {
		return nil
	}
	return cli.Unwritten(output.Write(s.index, output.HTML, index.Write))
}

// sayWritten tells the user, on standard error, what writeSite has written for these results.
func (s site) sayWritten(console *cli.Console, results []report.Input) {
	written := algo.Count(results, func(result report.Input) bool { return result.Verdict != nil })
	switch {
	case s.pages == nil: // no --html
	case s.index != "":
		console.Say("wrote %s, listed in %s", phrase.Count(written, "HTML report"), s.index)
	case written == 0:
		console.Say("%s was not written: there is no verdict", s.pages[0])
	default:
		console.Say("wrote the HTML report to %s", s.pages[0])
	}
}

// SavePage writes the page of one history to path. The page of a run is private, since it may quote the nodes' logs.
func SavePage(path string, in *report.Input, o page.Options) error {
	kind := output.HTML
	if in.Run != nil && !in.Run.IsDerived || hasLines(o.Timeline) {
		kind = kind.Private()
	}
	return cli.Unwritten(output.Write(path, kind, func(w io.Writer) error { return page.Write(w, in, o) }))
}

// hasLines reports whether a timeline, which may be nil, has any line.
func hasLines(timeline iter.Seq[report.TimelineLine]) bool {
	if timeline != nil {
		for range timeline {
			return true
		}
	}
	return false
}
