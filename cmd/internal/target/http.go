package target

// This file selects the HTTP client, which is an adapter that the pinyon command carries within itself. A cluster file
// with the key http needs no other adapter. For a store that is already running, --target names such a file.

import (
	"os"
	"path/filepath"
	"strings"

	"pinyon/cmd/internal/cli"
	"pinyon/harness/adapter"
	"pinyon/harness/httpadapter"
)

// httpFile reads and validates the file that --target names. It returns nil if --target is no YAML file.
func (sel Selection) httpFile() (*adapter.File, error) {
	if !sel.targetIsFile() {
		return nil, nil
	}
	text, err := os.ReadFile(sel.Adapter)
	if err != nil {
		return nil, cli.MissingFile(err)
	}
	file := &adapter.File{Path: sel.Adapter, Text: string(text)}
	return file, httpadapter.Validate(*file)
}

// targetIsFile reports whether --target names a YAML file, and not a program. A command line that only ends in such a
// file, as an argument, is a program.
func (sel Selection) targetIsFile() bool {
	words, _ := cli.SplitCommand(sel.Adapter)
	extension := strings.ToLower(filepath.Ext(sel.Adapter))
	return (extension == ".yaml" || extension == ".yml") && (len(words) == 1 || cli.IsFile(sel.Adapter))
}
