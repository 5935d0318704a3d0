package main

// This file makes the module of the store adapters installable. In the repository, its go.mod finds the main module
// by a replace directive that points at the enclosing directory, and go install rejects such directives.

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// pinAdapters makes the adapters' module in the clone at tree require this release of the main module. It computes
// the two lines for go.sum itself, because go cannot download a release that is not published yet.
func (r release) pinAdapters(tree string) {
	dir := filepath.Join(tree, adaptersDir)
	pinned := r.module + "@" + r.version
	orFail(run(dir, nil, "go", "mod", "edit",
		"-dropreplace", localModule, "-droprequire", localModule, "-require", pinned, "go.mod"))
	files := moduleFiles(tree)
	mod := orFail(os.ReadFile(filepath.Join(tree, "go.mod")))
	sums := orFail(os.OpenFile(filepath.Join(dir, "go.sum"), os.O_WRONLY|os.O_APPEND, 0))
	orFail(fmt.Fprintln(sums, r.module, r.version, checksum(pinned+"/", files...)))
	orFail(fmt.Fprintln(sums, r.module, r.version+"/go.mod", checksum("", file{name: "go.mod", data: mod})))
	check(sums.Close())
}

// checksum returns the hash that go.sum records for files, whose names all get the prefix; see
// go.dev/ref/mod#authenticating.
func checksum(prefix string, files ...file) string {
	slices.SortFunc(files, func(a, b file) int { return strings.Compare(a.name, b.name) })
	h := sha256.New()
	for _, f := range files {
		fmt.Fprintf(h, "%x  %s%s\n", sha256.Sum256(f.data), prefix, f.name)
	}
	return "h1:" + base64.StdEncoding.EncodeToString(h.Sum(nil))
}
