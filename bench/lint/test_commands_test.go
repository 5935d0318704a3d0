//go:build full

package lint

// This file checks the go test commands that the manual and the comments recommend.

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

// lintTestCommands finds commands that lack the build tag of the tests in their package. Such a command would pass
// without having run those tests.
func lintTestCommands(t *testing.T, files []source) {
	needsTag := map[string]bool{}
	for _, f := range files {
		if bytes.HasPrefix(f.text, []byte("//go:build full")) {
			needsTag[f.pkg] = true
		}
	}
	command := regexp.MustCompile("go test [^`\n]*")
	directory := regexp.MustCompile(` \./([\w/]+)`)
	for _, path := range gitFiles(t) {
		if extension := filepath.Ext(path); extension != ".md" && extension != ".go" {
			continue
		}
		text, _ := os.ReadFile(path) // a file may be deleted but still tracked
		for _, found := range command.FindAll(text, -1) {
			for _, match := range directory.FindAllSubmatch(found, -1) {
				if needsTag[string(match[1])] && !bytes.Contains(found, []byte("-tags full")) {
					t.Errorf("%s: add -tags full to the command %s", path, found)
				}
			}
		}
	}
}
