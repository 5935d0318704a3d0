package manual_test

// This file checks what the rest of the repository says about the manual.

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// sourceFiles returns the paths of the repository's code, scripts and prose. It leaves out the baselines of earlier
// releases, which must stay as they were.
func sourceFiles(t *testing.T) (files []string) {
	extensions := strings.Fields(".go .js .ts .py .sh .html .css .md .txt .txtar .golden .tsv .yaml .yml")
	err := fs.WalkDir(os.DirFS("."), ".", func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (file == ".git" || path.Dir(file) == "testdata/compat" || entry.Name() == "node_modules"):
			return fs.SkipDir
		case !entry.Type().IsRegular():
		case slices.Contains(extensions, path.Ext(file)), path.Dir(file) == ".ci", entry.Name() == "Dockerfile":
			files = append(files, file)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// Every page that a message, a help text or a comment names exists.
func TestPathsOfTheDocs(t *testing.T) {
	page := regexp.MustCompile(`docs/[\w/-]+\.md\b`)
	url := regexp.MustCompile(`https?://\S+`) // may lead to the manual of another project
	for _, file := range sourceFiles(t) {
		for _, named := range page.FindAllString(url.ReplaceAllString(readFile(t, file), ""), -1) {
			if !slices.Contains(pages, named) {
				t.Errorf("%s names %s, which does not exist", file, named)
			}
		}
	}
}
