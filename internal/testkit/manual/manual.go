package manual

// This file finds a generated part in the manual, and compares or rewrites it.

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// UpdateVariable is the environment variable that makes Generated rewrite the manual. It is not a flag because several
// of the calling packages have a flag -update of their own.
const UpdateVariable = "PINYON_UPDATE_MANUAL"

const endMarker = "<!-- end generated -->"

// Generated fails the test unless the named part of the manual consists of these blocks of Markdown, each of which ends
// with a newline. Tests that call it must not be parallel, since two parts may share a page.
func Generated(t *testing.T, name string, blocks ...string) {
	t.Helper()
	// The blank lines keep a table apart from the markers.
	text := "\n" + strings.Join(blocks, "\n") + "\n"
	if err := reconcile(directory(t), name, text, os.Getenv(UpdateVariable) != ""); err != nil {
		t.Error(err)
	}
}

// directory returns the manual's directory, which is beside the nearest go.mod.
func directory(t *testing.T) string {
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return filepath.Join(dir, "docs")
		}
	}
	t.Fatal("the test does not run inside the repository")
	return ""
}

// reconcile compares the named part of the pages under dir with want. If they differ, it rewrites the part if update is
// set, and otherwise returns an error.
func reconcile(dir, name, want string, update bool) error {
	marker := "\n<!-- generated: " + name + " -->\n"
	page, text, err := pageWith(dir, marker)
	if err != nil {
		return err
	}
	before, rest, _ := strings.Cut(text, marker)
	got, after, ended := strings.Cut(rest, endMarker)
	switch {
	case !ended || strings.Contains(got, "<!-- generated: "):
		return fmt.Errorf("%s: the part %s lacks the line %s", page, name, endMarker)
	case got == want:
		return nil
	case update:
		return os.WriteFile(page, []byte(before+marker+want+endMarker+after), 0o644)
	}
	return fmt.Errorf("%s: the part %s differs from the code; go test ./internal/tools/manual -run Docs -update rewrites it",
		page, name)
}

// pageWith returns the path and the text of the page under dir that has the marker, which must occur exactly once.
func pageWith(dir, marker string) (page, text string, err error) {
	count := 0
	err = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".md" {
			return err
		}
		data, err := os.ReadFile(path)
		if n := strings.Count(string(data), marker); n > 0 {
			count += n
			page = path
			text = string(data)
		}
		return err
	})
	if err == nil && count != 1 {
		err = fmt.Errorf("the manual has the line %s %d times, want once", strings.TrimSpace(marker), count)
	}
	return page, text, err
}
