package main

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// pinAdapters makes the adapters' module require this release instead of the
// enclosing directory, because go install rejects replace directives.
func (r release) pinAdapters(tree string) {
	dir, pinned := filepath.Join(tree, adaptersDir), r.module+"@"+r.version
	orFail(run(dir, nil, "go", "mod", "edit", "-dropreplace", localModule, "-droprequire", localModule, "-require", pinned, "go.mod"))
	files := moduleFiles(tree)
	mod := orFail(os.ReadFile(filepath.Join(tree, "go.mod")))
	sums := orFail(os.OpenFile(filepath.Join(dir, "go.sum"), os.O_WRONLY|os.O_APPEND, 0))
	orFail(fmt.Fprintf(sums, "%s %s %s\n%[1]s %[2]s/go.mod %[4]s\n", r.module, r.version,
		checksum(pinned+"/", files...), checksum("", file{name: "go.mod", data: mod})))
	check(sums.Close())
}

// checksum returns the hash that go.sum records for files; see go.dev/ref/mod#authenticating.
func checksum(prefix string, files ...file) string {
	slices.SortFunc(files, func(a, b file) int { return strings.Compare(a.name, b.name) })
	h := sha256.New()
	for _, f := range files {
		fmt.Fprintf(h, "%x  %s%s\n", sha256.Sum256(f.data), prefix, f.name)
	}
	return "h1:" + base64.StdEncoding.EncodeToString(h.Sum(nil))
}
