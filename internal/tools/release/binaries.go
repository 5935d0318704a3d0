package main

// This file builds the archives that users download: one for each platform, with the pinyon program, the manual,
// the example files that the manual mentions, and completion scripts for shells.

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
)

// writeArchives writes an archive for each target into r.out, and a file of their checksums. bin is a scratch
// directory for the compiled programs.
func (r release) writeArchives(tree, bin string) {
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
		pack := tarGzArchive
		suffix := ".tar.gz"
		if goos == "windows" {
			pack = zipArchive
			suffix = ".zip"
		}
		name := fmt.Sprintf("pinyon_%s_%s_%s", r.version, goos, goarch)
		executable := file{name: filepath.Base(program), data: data, executable: true}
		archive := pack(name, append([]file{executable}, common...))
		writeFiles(r.out, file{name: name + suffix, data: archive})
		sums.data = fmt.Appendf(sums.data, "%x  %s\n", sha256.Sum256(archive), name+suffix)
	}
	writeFiles(r.out, sums)
}

// build compiles pinyon for one platform into bin, and returns the program's path. Without cgo the program is
// static. Go records the clone's tag and commit in it.
func build(tree, bin, goos, goarch string) (program string) {
	program = filepath.Join(bin, goos, goarch, "pinyon")
	if goos == "windows" {
		program += ".exe"
	}
	env := []string{"CGO_ENABLED=0", "GOWORK=off", "GOOS=" + goos, "GOARCH=" + goarch}
	orFail(run(tree, env, "go", "build", "-trimpath", "-buildvcs=true", "-ldflags=-s -w",
		"-o", program, "./cmd/pinyon"))
	return program
}

// commonFiles returns what every archive holds besides the program.
func commonFiles(tree, bin string) (files []file) {
	files = documents(tree)
	// The program writes its own completion scripts, so it must be built for this machine too.
	program := build(tree, bin, runtime.GOOS, runtime.GOARCH)
	for _, c := range []struct{ shell, name string }{
		{shell: "bash", name: "pinyon.bash"},
		{shell: "zsh", name: "_pinyon"},
		{shell: "fish", name: "pinyon.fish"},
		{shell: "powershell", name: "pinyon.ps1"},
	} {
		script := orFail(run(tree, nil, program, "completion", c.shell))
		files = append(files, file{name: "completions/" + c.name, data: []byte(script + "\n")})
	}
	return files
}

// documents returns the licenses, the manual, the example programs that record histories, and every file that the
// manual or the command pinyon levels mentions.
func documents(tree string) (files []file) {
	names := licenses(tree)
	for _, pattern := range []string{
		"README.md", "CHANGELOG.md", "CONTRIBUTING.md", "docs/*.md", "docs/*/*.md", "docs/*/*.svg", "docs/*/*.png",
		"testdata/examples/*.*", "testdata/oracles-docs/*.*", "docs/examples/*.*", "docs/examples/*/*.*",
	} {
		names = append(names, orFail(fs.Glob(os.DirFS(tree), pattern))...)
	}
	pages := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !strings.HasSuffix(name, ".md") })
	// pinyon levels prints neighbors.txt.
	pages = append(pages, orFail(fs.Glob(os.DirFS(tree), "docs/reference/neighbors.txt"))...)
	names = append(names, namedFiles(os.DirFS(tree), pages)...)
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		files = append(files, file{name: name, data: orFail(os.ReadFile(filepath.Join(tree, name)))})
	}
	return files
}

// namedPath matches the mention of a path in a page: a file, directory or shell pattern under testdata, or a
// Markdown link to a file or directory.
var namedPath = regexp.MustCompile(`\b(bench/)?testdata/[\w./?*-]*[\w*]|\]\([\w./-]+`)

// namedFiles lists the files under the paths that the pages mention.
func namedFiles(tree fs.FS, pages []string) (names []string) {
	add := func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			names = append(names, name)
		}
		return err
	}
	for _, page := range pages {
		for _, pattern := range namedPath.FindAllString(string(orFail(fs.ReadFile(tree, page))), -1) {
			if link, isLink := strings.CutPrefix(pattern, "]("); isLink {
				pattern = path.Join(path.Dir(page), link)
			}
			for _, root := range orFail(fs.Glob(tree, pattern)) {
				check(fs.WalkDir(tree, root, add))
			}
		}
	}
	return names
}

// licenses returns the names of the license files at the top of the clone.
func licenses(tree string) []string {
	names, _ := fs.Glob(os.DirFS(tree), "LICENSE*") // the pattern is valid
	return names
}
