package recorder

// This file saves a failed check for the user: the history as history.jsonl, and the HTML report as report.html,
// in a new directory. Both the recorder and the stress tester call save, and append its result to the message of
// the failed test.

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"

	"pinyon/consistency/report/page"
	"pinyon/engine/history"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/definitions"
)

// testFlag reports whether a boolean flag of go test is set.
func testFlag(name string) bool {
	f := flag.Lookup("test." + name)
	return f != nil && f.Value.String() == "true"
}

// artifactDir returns the directory in which the files of a failure go. That is the test's artifact directory only
// with "go test -artifacts", since Go deletes it otherwise.
func artifactDir(t TB) string {
	if a, ok := t.(interface{ ArtifactDir() string }); ok && testFlag("artifacts") && !testFlag("fuzzworker") {
		return a.ArtifactDir()
	}
	return os.TempDir()
}

var (
	// unsafeInName matches the characters of a test's name that are replaced in a directory name.
	unsafeInName = lazyregexp.New(`\W+`)
	// lastFuzzed is the directory of the latest saved failure. A fuzzing process removes it when it saves the
	// next: minimizing an input fails many times, and only the last failure is reported.
	lastFuzzed atomic.Pointer[string]
)

// save writes the history and the HTML report to a new directory in parent. It returns lines, each after a
// newline, that give their paths or say why they were not saved. command takes the path of the history, and
// returns the shell command that repeats the failure. label is the word before that command.
func (r *Test) save(parent string, result *pipeline.Result, label string,
	command func(history string) string) (lines string) {
	// encoded returns the history to save. It is nil if there is none, as when a saved history was checked again.
	if r.encoded == nil {
		return ""
	}
	dir, err := os.MkdirTemp(parent, fmt.Sprintf("pinyon-%.60s-", unsafeInName().ReplaceAllString(r.id.test, "-")))
	if err == nil {
		dir, err = filepath.Abs(dir)
	}
	if err != nil {
		return "\nthe history was not saved: " + err.Error()
	}
	if old := lastFuzzed.Swap(&dir); old != nil && testFlag("fuzzworker") {
		_ = os.RemoveAll(*old)
	}
	var o page.Options
	path := filepath.Join(dir, "history.jsonl")
	if err := r.saveHistory(path, result.Definitions); err != nil {
		lines = "\nthe history was not saved: " + err.Error()
	} else {
		repeat := command(path)
		lines = fmt.Sprintf("\nhistory %s\n%-7s %s", path, label, repeat)
		// A Fact is a line that the page shows about the recording.
		o.Facts = []page.Fact{{Name: label, Value: repeat}}
	}
	// The check ended in an error, so there is no verdict for a page to show.
	if result.Report.Err != nil {
		return lines
	}
	path = filepath.Join(dir, "report.html")
	if err := createWith(path, func(w io.Writer) error { return page.Write(w, &result.Report, o) }); err != nil {
		return lines + "\nthe HTML report was not saved: " + err.Error()
	}
	return lines + "\nreport  " + path
}

// saveHistory writes the history to path. It also saves the level and the oracles that were used, so that "pinyon
// check" applies the same ones.
func (r *Test) saveHistory(path string, used definitions.Set) error {
	h, err := r.encoded()
	if err != nil {
		return err
	}
	// If the clock stood still, NativeTimes is false, and the file has event numbers in place of times.
	// It must not then name a level that may have a bound in time: one with a parameter after a colon,
	// or one that is defined by the Text of a file.
	if history.NativeTimes(h) || !strings.Contains(used.Level.Name, ":") && used.Level.Text() == "" {
		// Save puts the names into the header, and copies any YAML files to the directory.
		if err := used.Save(filepath.Dir(path), &h.Header); err != nil {
			return err
		}
	}
	if !history.NativeTimes(h) { // nor can it have a limit in time
		h.Header.PendingExpires = 0
	}
	return createWith(path, func(w io.Writer) error { return history.WriteNative(w, h) })
}

// createWith creates the file at path, and has write fill it.
func createWith(path string, write func(io.Writer) error) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	return errors.Join(write(f), f.Close())
}
