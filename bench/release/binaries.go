package main

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
)

// binaries writes an archive for each target, and their checksums.
func (r release) binaries(tree, bin string) {
	if len(r.targets) == 0 {
		return
	}
	common := commonFiles(tree, bin)
	sums := file{name: "SHA256SUMS"}
	for _, target := range r.targets {
		fmt.Fprintln(r.log, "building", target)
		goos, goarch, _ := strings.Cut(target, "/")
		program := build(tree, bin, goos, goarch)
		data := orFail(os.ReadFile(program))
		pack, suffix := tarred, ".tar.gz"
		if goos == "windows" {
			pack, suffix = zipped, ".zip"
		}
		name := fmt.Sprintf("pinyon_%s_%s_%s", r.version, goos, goarch)
		archive := pack(name, append([]file{{name: filepath.Base(program), data: data, executable: true}}, common...))
		check(writeFiles(r.out, file{name: name + suffix, data: archive}))
		sums.data = fmt.Appendf(sums.data, "%x  %s\n", sha256.Sum256(archive), name+suffix)
	}
	check(writeFiles(r.out, sums))
}

// build compiles the command without cgo. Go records the clone's tag and commit in it.
func build(tree, bin, goos, goarch string) (program string) {
	program = filepath.Join(bin, goos, goarch, "pinyon")
	if goos == "windows" {
		program += ".exe"
	}
	env := []string{"CGO_ENABLED=0", "GOWORK=off", "GOOS=" + goos, "GOARCH=" + goarch}
	orFail(run(tree, env, "go", "build", "-trimpath", "-buildvcs=true", "-ldflags=-s -w", "-o", program, "./cmd/pinyon"))
	return program
}

// commonFiles returns what every archive holds besides the program.
func commonFiles(tree, bin string) (files []file) {
	files = documents(tree)
	program := build(tree, bin, runtime.GOOS, runtime.GOARCH)
	for _, c := range []struct{ shell, name string }{
		{"bash", "pinyon.bash"}, {"zsh", "_pinyon"}, {"fish", "pinyon.fish"}, {"powershell", "pinyon.ps1"},
	} {
		script := orFail(run(tree, nil, program, "completion", c.shell))
		files = append(files, file{name: "completions/" + c.name, data: []byte(script + "\n")})
	}
	return files
}

// documents returns the licenses, the manual, its recorders, and the files that it and
// pinyon levels name.
func documents(tree string) (files []file) {
	names := licenses(tree)
	for _, pattern := range []string{"README.md", "CHANGELOG.md", "docs/*.md", "docs/*.svg", "docs/*/*.svg", "docs/*/*.png",
		"testdata/examples/*.*", "testdata/oracles-docs/*.*", "testdata/recorders/*/*.*"} {
		names = append(names, orFail(fs.Glob(os.DirFS(tree), pattern))...)
	}
	pages := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !strings.HasSuffix(name, ".md") })
	pages = append(pages, orFail(fs.Glob(os.DirFS(tree), "docs/neighbors.txt"))...)
	names = append(names, namedFiles(os.DirFS(tree), pages)...)
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		files = append(files, file{name: name, data: orFail(os.ReadFile(filepath.Join(tree, name)))})
	}
	return files
}

// namedPath matches a file, a folder or a shell pattern under testdata, or a link out of docs.
var namedPath = regexp.MustCompile(`\btestdata/[\w./?*-]*[\w*]|\]\(\.\./[\w./-]+`)

// namedFiles lists the files under the paths that the pages mention.
func namedFiles(tree fs.FS, pages []string) (data []string) {
	add := func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			data = append(data, name)
		}
		return err
	}
	for _, page := range pages {
		for _, pattern := range namedPath.FindAllString(string(orFail(fs.ReadFile(tree, page))), -1) {
			for _, root := range orFail(fs.Glob(tree, strings.TrimPrefix(pattern, "](../"))) {
				check(fs.WalkDir(tree, root, add))
			}
		}
	}
	return data
}

func licenses(tree string) []string {
	names, _ := fs.Glob(os.DirFS(tree), "LICENSE*") // the pattern is valid
	return names
}
