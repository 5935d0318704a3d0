package main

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

// localModule is the module path on the main branch.
const localModule = "pinyon"

// modules tags both forms of the module in the clone at tree and writes them to
// the proxy. It leaves the hosted form checked out.
func (r release) modules(tree string) error {
	date, err := run(tree, nil, "git", "log", "-1", "--no-show-signature", "--format=%cI")
	if err != nil {
		return err
	}
	files, err := moduleFiles(tree)
	if err != nil {
		return err
	}
	if err := r.tag(tree, r.sourceTag(), date, files); err != nil {
		return err
	}
	for i, f := range files {
		if files[i].data, err = rehost(f, r.module); err != nil {
			return err
		}
	}
	if err := writeFiles(tree, files...); err != nil {
		return err
	}
	var env []string // fixed, so that one commit always yields the same release
	for _, role := range []string{"GIT_AUTHOR", "GIT_COMMITTER"} {
		env = append(env, role+"_NAME=Pinyon release", role+"_EMAIL=release@pinyon.invalid", role+"_DATE="+date)
	}
	if _, err := run(tree, env, "git", "commit", "--all", "--no-gpg-sign", "--message", "Release "+r.module+" "+r.version); err != nil {
		return err
	}
	return r.tag(tree, r.version, date, files)
}

// tag tags the clone's commit and adds it to the proxy; see "go help goproxy".
func (r release) tag(tree, version, date string, files []file) error {
	if _, err := run(tree, nil, "git", "update-ref", "refs/tags/"+version, "HEAD"); err != nil {
		return err
	}
	mod, err := os.ReadFile(filepath.Join(tree, "go.mod"))
	if err != nil {
		return err
	}
	archive, err := zipped(r.module+"@"+version, files)
	if err != nil {
		return err
	}
	escaped := strings.ToLower(regexp.MustCompile(`[A-Z]`).ReplaceAllString(r.module, "!$0"))
	return writeFiles(filepath.Join(r.out, "proxy", escaped, "@v"),
		file{name: "list", data: []byte(r.version + "\n")},
		file{name: version + ".info", data: fmt.Appendf(nil, `{"Version":%q,"Time":%q}`, version, date)},
		file{name: version + ".mod", data: mod},
		file{name: version + ".zip", data: archive})
}

// moduleFiles reads what Go counts as the module: regular files outside nested modules.
func moduleFiles(tree string) (files []file, err error) {
	root := os.DirFS(tree)
	err = fs.WalkDir(root, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil || name == ".":
			return err
		case d.IsDir():
			if _, err := fs.Stat(root, name+"/go.mod"); err == nil || name == ".git" {
				return fs.SkipDir
			}
		case d.Type().IsRegular():
			data, err := fs.ReadFile(root, name)
			files = append(files, file{name: name, data: data})
			return err
		}
		return nil
	})
	return files, err
}

// rehost returns the contents of f under another module path. In Go files only
// imports change: "pinyon" and "pinyon/" are also strings in the file formats.
func rehost(f file, module string) ([]byte, error) {
	if f.name == "go.mod" {
		line := []byte("module " + localModule + "\n")
		if !bytes.Contains(f.data, line) {
			return nil, fmt.Errorf("go.mod does not declare module %s; release from the main branch", localModule)
		}
		return bytes.Replace(f.data, line, []byte("module "+module+"\n"), 1), nil
	}
	if path.Ext(f.name) != ".go" {
		return f.data, nil
	}
	parsed, err := parser.ParseFile(token.NewFileSet(), f.name, f.data, parser.ImportsOnly)
	if err != nil {
		return nil, err
	}
	data := f.data
	for _, spec := range slices.Backward(parsed.Imports) {
		if imported, _ := strconv.Unquote(spec.Path.Value); strings.HasPrefix(imported+"/", localModule+"/") {
			at := int(spec.Path.Pos()-parsed.FileStart) + len(`"`)
			data = slices.Concat(data[:at], []byte(module), data[at+len(localModule):])
		}
	}
	return format.Source(data)
}
