package target

// This file finds the two programs that a real store needs: its server and its adapter. If one is missing, the
// error says how to install it.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"pinyon/cmd/internal/cli"
	"pinyon/harness/adapter"
	"pinyon/kvstores/catalog"
)

// adaptersDir is the subdirectory of Pinyon's repository that holds the adapters' module.
const adaptersDir = "kvstores/adapters"

// builtAdapters maps the source directory of each adapter that this process has built to the path of its program. A
// sweep of swarm resolves its store for every run, and must neither pay for a build nor change adapters meanwhile.
var builtAdapters sync.Map

// locatePrograms returns the path of the store's adapter, and sets config.Server unless the user gave --server.
// The error says how to install everything that is missing, so that the user learns it all at once.
func locatePrograms(
	ctx context.Context, console *cli.Console, store catalog.Store, config *adapter.Config,
) (string, error) {
	config.Server = cmp.Or(config.Server, findServer(store))
	if config.Server != "" {
		return findAdapter(ctx, console, store)
	}
	err := fmt.Errorf("the %s server was not found; name it with --server PATH, or install it:\n  %s", store.Name,
		strings.Join(store.Install, "\nor:\n  "))
	// FindModuleSource returns "" if there is no clone to build from. With a clone the adapter is not missing, and
	// building it now would only delay the error.
	if FindModuleSource(adaptersDir) == "" {
		_, adapterErr := findAdapter(ctx, console, store)
		err = errors.Join(err, adapterErr)
	}
	return "", err
}

// findAdapter returns the path of the adapter of a real store, pinyon-NAME. It builds the adapter if there is a
// clone, so that it matches the source at hand, and otherwise looks for an installed one.
func findAdapter(ctx context.Context, console *cli.Console, store catalog.Store) (string, error) {
	name := "pinyon-" + store.Name
	if source := FindModuleSource(adaptersDir); source != "" {
		key := filepath.Join(source, name)
		if program, ok := builtAdapters.Load(key); ok {
			return program.(string), nil
		}
		// The program is kept in the user's cache directory. The function is called only before its first build.
		program, err := BuildCached(ctx, source, "./"+name, name, func() {
			console.Say("building %s from %s; the first build can take a minute", name, source)
		})
		if err == nil {
			builtAdapters.Store(key, program)
		}
		return program, err
	}
	if program := findProgram(name); program != "" {
		return program, nil
	}
	return "", fmt.Errorf("the %s adapter was not found; %s", store.Name,
		adapterInstallAdvice(modulePath(adaptersDir), cli.Version, name))
}

// adapterInstallAdvice says how to install the adapter called name that matches this version of Pinyon. module
// is the path of the adapters' module.
func adapterInstallAdvice(module, version, name string) string {
	// Go can download only a release, which has a version, and a host name in its module path.
	if !strings.Contains(module, ".") || version == "dev" {
		return fmt.Sprintf("to build it, run pinyon inside a clone of its repository, with go on PATH, "+
			"or install it from the clone:\n  go install -C %s ./%s", adaptersDir, name)
	}
	return fmt.Sprintf("install it with Go:\n  go install %s/%s@%s", module, name, version)
}

// findServer returns the path of a store's server, or "" if it is not installed. store.Servers lists the places
// to try, in order: names of programs, and absolute glob patterns.
func findServer(store catalog.Store) string {
	for _, place := range store.Servers {
		if rest, ok := strings.CutPrefix(place, "~/"); ok {
			place = "$HOME/" + rest
		}
		if !strings.Contains(place, "/") {
			if found := findProgram(place); found != "" {
				return found
			}
		} else if found, _ := filepath.Glob(os.ExpandEnv(place)); found != nil {
			// The matches differ in a version number. Take the newest: comparing lengths first puts 9 before 15.
			return slices.MaxFunc(found, func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) })
		}
	}
	return ""
}

// resolveServerFlag returns the absolute path of the server that --server names. The value may be a directory
// that has the server in it or in its bin, a file, or a program on PATH.
func resolveServerFlag(given string, store catalog.Store) (string, error) {
	for _, place := range store.Servers {
		for _, sub := range []string{"", "bin"} {
			if inside := filepath.Join(given, sub, path.Base(place)); cli.IsFile(inside) {
				return filepath.Abs(inside)
			}
		}
	}
	if found := findProgram(given); found != "" && !cli.IsFile(given) {
		return found, nil
	}
	if _, err := os.Stat(given); err != nil {
		return "", cli.Usagef("--server %s: no such file, directory or program on PATH", given)
	}
	if !cli.IsFile(given) && len(store.Servers) > 0 {
		return "", cli.Usagef("--server %s: this directory has no %s; name the file itself", given,
			path.Base(store.Servers[0]))
	}
	return filepath.Abs(given)
}

// findProgram returns the absolute path of a program, or "". It looks on PATH, next to this program, and where
// "go install" puts programs.
func findProgram(name string) string {
	self, _ := os.Executable()
	home, _ := os.UserHomeDir()
	gopath := filepath.SplitList(cmp.Or(os.Getenv("GOPATH"), filepath.Join(home, "go")))[0]
	// Joined to the directory "", the name stays bare, and so is looked up on PATH.
	for _, dir := range []string{"", filepath.Dir(self), cmp.Or(os.Getenv("GOBIN"), filepath.Join(gopath, "bin"))} {
		if found, err := exec.LookPath(filepath.Join(dir, name)); err == nil && filepath.IsAbs(found) {
			return found
		}
	}
	return ""
}
