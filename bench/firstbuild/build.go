package main

// This file performs and times one first build: it makes a user's module that depends on a
// version of Pinyon, and builds the module's test with a cache that holds only the standard library.

import (
	"embed"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// userTests holds the small tests whose builds are measured, as testdata/NAME_test.go.
//
//go:embed testdata
var userTests embed.FS

// A builder performs first builds.
type builder struct {
	scratch  string // a directory for temporary files
	stdCache string // a build cache that holds only the standard library; each build gets a copy
}

// cost is what one build took. All times are CPU times.
type cost struct {
	total      time.Duration
	again      time.Duration            // of a second build, with the cache of the first and a changed test
	byPackage  map[string]time.Duration // of compiling; the linker and vet have one entry each
	binarySize int64                    // in bytes
}

// firstBuild builds the named test against a version of Pinyon, which is a source tree in the directory v.dir.
func (b builder) firstBuild(test string, v version) (cost, error) {
	dir, err := os.MkdirTemp(b.scratch, "build")
	if err != nil {
		return cost{}, err
	}
	defer os.RemoveAll(dir)
	module := filepath.Join(dir, "user")
	if err := b.writeModule(module, test, v); err != nil {
		return cost{}, err
	}
	if err := b.cacheStandardLibrary(module); err != nil {
		return cost{}, err
	}
	cache := filepath.Join(dir, "cache")
	if err := os.CopyFS(cache, os.DirFS(b.stdCache)); err != nil {
		return cost{}, err
	}

	binary := filepath.Join(dir, "user.test")
	actions := filepath.Join(dir, "actions.json")
	build := goCommand(module, cache, "test", "-c", "-o", binary, "-debug-actiongraph", actions)
	if err := build.Run(); err != nil {
		return cost{}, fmt.Errorf("building %s with %s: %w", test, v.name, err)
	}
	info, err := os.Stat(binary)
	if err != nil {
		return cost{}, err
	}
	times, err := readPackageTimes(actions)
	if err != nil {
		return cost{}, err
	}
	again, err := buildAgain(module, cache)
	return cost{total: cpuTime(build), again: again, byPackage: times, binarySize: info.Size()}, err
}

// buildAgain adds a file to the module's test, and returns the CPU time of building the test with a kept cache.
func buildAgain(module, cache string) (time.Duration, error) {
	if err := writeFiles(module, map[string][]byte{"more_test.go": []byte("package user\n")}); err != nil {
		return 0, err
	}
	build := goCommand(module, cache, "test", "-c", "-o", "again.test")
	if err := build.Run(); err != nil {
		return 0, err
	}
	return cpuTime(build), nil
}

// cpuTime returns the CPU time of a command that has ended, including that of its child processes.
func cpuTime(cmd *exec.Cmd) time.Duration {
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}

// writeModule creates in dir a module with the named test, whose imports of Pinyon lead to v.
func (b builder) writeModule(dir, test string, v version) error {
	source, err := userTests.ReadFile("testdata/" + test + "_test.go")
	if err != nil {
		return fmt.Errorf("there is no test %q; use porcupine or pinyon", test)
	}
	files := map[string][]byte{"user_test.go": source}
	for _, name := range []string{"go.mod", "go.sum"} { // so that the module has Pinyon's dependencies
		files[name], err = os.ReadFile(filepath.Join(v.dir, name))
		if err != nil {
			return err
		}
	}
	if err := writeFiles(dir, files); err != nil {
		return err
	}
	return goCommand(dir, b.stdCache, "mod", "edit",
		"-module=example.com/user", "-require=pinyon@v0.0.0", "-replace=pinyon="+v.dir).Run()
}

// cacheStandardLibrary adds to b.stdCache the standard packages that the module's test needs. It
// builds a test that imports nothing else, because "go build" would not cache the results of vet.
func (b builder) cacheStandardLibrary(module string) error {
	list := goCommand(module, b.stdCache, "list", "-test", "-deps", "-f", "{{if .Standard}}{{.ImportPath}}{{end}}")
	packages, err := list.Output()
	if err != nil {
		return err
	}
	source := "package std\n"
	for path := range strings.FieldsSeq(string(packages)) {
		if !strings.Contains(path, "internal") && !strings.HasPrefix(path, "vendor/") {
			source += fmt.Sprintf("import _ %q\n", path)
		}
	}
	dir := filepath.Join(b.scratch, "warm")
	files := map[string][]byte{"go.mod": []byte("module example.com/std\n"), "std_test.go": []byte(source)}
	if err := writeFiles(dir, files); err != nil {
		return err
	}
	return goCommand(dir, b.stdCache, "test", "-c", "-o", "std.test").Run()
}

// goCommand returns a go command that runs in dir with a build cache, and with Go's default
// settings in place of any that the user has for the compiler or the garbage collector.
func goCommand(dir, cache string, args ...string) *exec.Cmd {
	cmd := exec.Command("go", args...)
	cmd.Dir = dir
	cmd.Stderr = os.Stderr
	// An empty GOFLAGS would not override the one that "go env -w" has stored.
	cmd.Env = append(cmd.Environ(), "GOCACHE="+cache, "GOFLAGS=-buildvcs=false", "GOWORK=off", "GOGC=", "GOMEMLIMIT=")
	return cmd
}

// readPackageTimes sums up the file that "go test -debug-actiongraph" has written.
func readPackageTimes(path string) (map[string]time.Duration, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var actions []struct {
		Mode, Package   string
		CmdUser, CmdSys time.Duration // zero if the action ran no program, as for a cached package
	}
	if err := json.Unmarshal(data, &actions); err != nil {
		return nil, err
	}
	times := map[string]time.Duration{}
	for _, a := range actions {
		name := a.Package
		// Any mode but "build" is something other than compiling, such as "link" or "vet".
		if a.Mode != "build" {
			name = "(" + a.Mode + ")"
		}
		if spent := a.CmdUser + a.CmdSys; spent > 0 {
			times[name] += spent
		}
	}
	return times, nil
}

// exportCommit writes the files of a commit of the current repository to dir.
func exportCommit(commit, dir string) error {
	archive := dir + ".tar"
	if err := os.Mkdir(dir, 0o777); err != nil {
		return err
	}
	for _, args := range [][]string{{"git", "archive", "-o", archive, commit}, {"tar", "-xf", archive, "-C", dir}} {
		if output, err := exec.Command(args[0], args[1:]...).CombinedOutput(); err != nil {
			return fmt.Errorf("%s: %w: %s", args[0], err, output)
		}
	}
	return nil
}

// writeFiles creates dir if necessary, and writes into it the files, which are given by name.
func writeFiles(dir string, files map[string][]byte) error {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	for name, data := range files {
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o666); err != nil {
			return err
		}
	}
	return nil
}
