package main

// This file makes the Go modules of a release: it gives them their hosted paths, commits and tags the result, and
// writes each tag to a directory that go can use as a module proxy.

import (
	"bytes"
	"fmt"
	"go/format"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const (
	localModule = "pinyon"            // the module path on the main branch
	adaptersDir = "kvstores/adapters" // the nested module that is released with it
)

// publishModules makes the three tags in the clone at tree, and writes them to the proxy. It leaves the commit
// with the hosted paths checked out.
func (r release) publishModules(tree string) {
	date := orFail(run(tree, nil, "git", "log", "-1", "--no-show-signature", "--format=%cI")) // of the current commit
	r.tagAndPublish(tree, ".", r.sourceTag(), date)
	r.rehostModule(tree, ".")
	r.rehostModule(tree, adaptersDir)
	r.pinAdapters(tree)
	var env []string // a fixed author and date, so that one commit always yields the same release
	for _, role := range []string{"GIT_AUTHOR", "GIT_COMMITTER"} {
		env = append(env, role+"_NAME=Pinyon release", role+"_EMAIL=release@pinyon.invalid", role+"_DATE="+date)
	}
	orFail(run(tree, env, "git", "commit", "--all", "--no-gpg-sign", "--message", "Release "+r.module+" "+r.version))
	r.tagAndPublish(tree, ".", r.version, date)
	r.tagAndPublish(tree, adaptersDir, r.version, date)
}

// rehostModule gives the module in the clone's directory dir its hosted path.
func (r release) rehostModule(tree, dir string) {
	files := moduleFiles(filepath.Join(tree, dir))
	for i, f := range files {
		files[i].data = rehost(f, r.module, dir)
	}
	writeFiles(filepath.Join(tree, dir), files...)
}

// tagAndPublish tags the clone's commit as a version of the module in dir, and writes the four files by which a
// proxy serves that version; see "go help goproxy".
func (r release) tagAndPublish(tree, dir, version, date string) {
	orFail(run(tree, nil, "git", "update-ref", path.Join("refs/tags", dir, version), "HEAD"))
	mod := orFail(os.ReadFile(filepath.Join(tree, dir, "go.mod")))
	files := moduleFiles(filepath.Join(tree, dir))
	// Go adds the repository's license to a nested module, and the checksums must agree.
	license, err := os.ReadFile(filepath.Join(tree, "LICENSE"))
	if err == nil && !slices.ContainsFunc(files, func(f file) bool { return f.name == "LICENSE" }) {
		files = append(files, file{name: "LICENSE", data: license})
	}
	module := path.Join(r.module, dir)
	archive := zipArchive(module+"@"+version, files)
	// A proxy writes each capital letter of a path as ! and the small letter.
	escaped := strings.ToLower(regexp.MustCompile(`[A-Z]`).ReplaceAllString(module, "!$0"))
	writeFiles(filepath.Join(r.out, "proxy", escaped, "@v"),
		file{name: "list", data: []byte(r.version + "\n")}, // never the -src version
		file{name: version + ".info", data: fmt.Appendf(nil, `{"Version":%q,"Time":%q}`, version, date)},
		file{name: version + ".mod", data: mod},
		file{name: version + ".zip", data: archive})
}

// moduleFiles reads what Go counts as the module in the directory tree: regular files outside nested modules.
func moduleFiles(tree string) (files []file) {
	root := os.DirFS(tree)
	check(fs.WalkDir(root, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil || name == ".":
			return err
		case d.IsDir():
			if _, err := fs.Stat(root, name+"/go.mod"); err == nil || name == ".git" {
				return fs.SkipDir
			}
		case d.Type().IsRegular():
			files = append(files, file{name: name, data: orFail(fs.ReadFile(root, name))})
		}
		return nil
	}))
	return files
}

// rehost returns the contents of f, a file of the module in dir, as they must be if the main module has
// the path module. In Go files only imports change, because "pinyon" and "pinyon/" also appear in strings of the
// file formats.
func rehost(f file, module, dir string) []byte {
	if f.name == "go.mod" {
		local := path.Join(localModule, dir)
		line := []byte("module " + local + "\n")
		if !bytes.Contains(f.data, line) {
			check(fmt.Errorf("go.mod does not declare module %s; release from the main branch", local))
		}
		return bytes.Replace(f.data, line, []byte("module "+path.Join(module, dir)+"\n"), 1)
	}
	if path.Ext(f.name) != ".go" {
		return f.data
	}
	parsed := orFail(parser.ParseFile(token.NewFileSet(), f.name, f.data, parser.ImportsOnly))
	data := f.data
	for _, spec := range slices.Backward(parsed.Imports) { // backward, so that an edit does not move later ones
		if imported, _ := strconv.Unquote(spec.Path.Value); strings.HasPrefix(imported+"/", localModule+"/") {
			at := int(spec.Path.Pos()-parsed.FileStart) + len(`"`)
			data = slices.Concat(data[:at], []byte(module), data[at+len(localModule):])
		}
	}
	// The new paths may sort differently.
	return orFail(format.Source(data))
}
