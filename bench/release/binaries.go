package main

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
)

// binaries writes an archive for each target, and their checksums.
func (r release) binaries(tree, bin string) error {
	if len(r.targets) == 0 {
		return nil
	}
	common, err := commonFiles(tree, bin)
	if err != nil {
		return err
	}
	sums := file{name: "SHA256SUMS"}
	for _, target := range r.targets {
		fmt.Fprintln(r.log, "building", target)
		goos, goarch, _ := strings.Cut(target, "/")
		program, err := build(tree, bin, goos, goarch)
		if err != nil {
			return err
		}
		data, err := os.ReadFile(program)
		if err != nil {
			return err
		}
		pack, suffix := tarred, ".tar.gz"
		if goos == "windows" {
			pack, suffix = zipped, ".zip"
		}
		name := fmt.Sprintf("pinyon_%s_%s_%s", r.version, goos, goarch)
		archive, err := pack(name, append([]file{{name: filepath.Base(program), data: data, executable: true}}, common...))
		if err != nil {
			return err
		}
		if err := writeFiles(r.out, file{name: name + suffix, data: archive}); err != nil {
			return err
		}
		sums.data = fmt.Appendf(sums.data, "%x  %s\n", sha256.Sum256(archive), name+suffix)
	}
	return writeFiles(r.out, sums)
}

// build compiles the command without cgo. Go records the clone's tag and commit in it.
func build(tree, bin, goos, goarch string) (program string, err error) {
	program = filepath.Join(bin, goos, goarch, "pinyon")
	if goos == "windows" {
		program += ".exe"
	}
	env := []string{"CGO_ENABLED=0", "GOWORK=off", "GOOS=" + goos, "GOARCH=" + goarch}
	_, err = run(tree, env, "go", "build", "-trimpath", "-buildvcs=true", "-ldflags=-s -w", "-o", program, "./cmd/pinyon")
	return program, err
}

// commonFiles returns what every archive holds besides the program.
func commonFiles(tree, bin string) (files []file, err error) {
	for _, name := range append(licenses(tree), "README.md") {
		data, err := os.ReadFile(filepath.Join(tree, name))
		if err != nil {
			return nil, err
		}
		files = append(files, file{name: name, data: data})
	}
	program, err := build(tree, bin, runtime.GOOS, runtime.GOARCH)
	if err != nil {
		return nil, err
	}
	for _, c := range []struct{ shell, name string }{
		{"bash", "pinyon.bash"}, {"zsh", "_pinyon"}, {"fish", "pinyon.fish"}, {"powershell", "pinyon.ps1"},
	} {
		script, err := run(tree, nil, program, "completion", c.shell)
		if err != nil {
			return nil, err
		}
		files = append(files, file{name: "completions/" + c.name, data: []byte(script + "\n")})
	}
	return files, nil
}

func licenses(tree string) []string {
	names, _ := fs.Glob(os.DirFS(tree), "LICENSE*") // the pattern is valid
	return names
}
