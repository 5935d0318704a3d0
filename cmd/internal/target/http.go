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

// DisposableHelp is the help of the flag --disposable.
const DisposableHelp = "declare that any data in the running service may be lost; the requests of a YAML file need this"

// requireDisposable must pass before the requests of a user's file go to a running service. One wrong id in such a file
// can destroy other data, and no check sees every such slip. A loopback address is no exception, as it may be a tunnel.
//
// The flag only gives consent. Unlike adapter.Config.Disposable, it turns off neither the guards nor the cleanup.
func (sel Selection) requireDisposable(file *adapter.File) error {
	if sel.Disposable {
		return nil
	}
	return cli.Usagef("nothing was sent: a mistake in %s, such as a wrong id, could change or delete any data in the "+
		"running service. Use a test installation, and add --disposable to say that any data there may be lost", file.Path)
}

// httpFile reads and validates the YAML file that --target names.
func (sel Selection) httpFile() (*adapter.File, error) {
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
