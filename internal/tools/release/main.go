package main

// This file is the command. It checks the arguments and the repository, and runs the steps of a release in a
// temporary clone. It also has the helpers with which all steps run programs and give up.

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// allTargets are the platforms for which a release has archives, unless -targets names others.
const allTargets = "linux/amd64,linux/arm64,darwin/amd64,darwin/arm64,windows/amd64,windows/arm64"

var (
	// A version has no suffix, because Go would rank a prerelease such as v1.0.0-rc1 below the tag v1.0.0-rc1-src.
	// It is below v2, because Go would reject a -src tag of v2 or later, whose module path has no major version.
	validVersion = regexp.MustCompile(`^v[01](\.(0|[1-9]\d*)){2}$`)
	validModule  = regexp.MustCompile(`^[a-z0-9][a-z0-9-]*(\.[a-z0-9-]+)+(/[\w~-]+(\.[\w~-]+)*)+$`)
	validTarget  = regexp.MustCompile(`^[a-z0-9]+/[a-z0-9]+$`)
)

// release is one release that is to be made.
type release struct {
	version string    // such as v0.3.0
	module  string    // the hosted module path, such as github.com/you/pinyon
	targets []string  // OS/ARCH
	repo    string    // the directory of the repository
	out     string    // the directory to create for the archives and the proxy
	log     io.Writer // for progress and warnings
}

func main() {
	out := flag.String("out", "", "`directory` to create (default dist/VERSION)")
	targets := flag.String("targets", allTargets, "`platforms` to build for; empty for none")
	flag.Usage = func() {
		fmt.Fprintln(os.Stderr, "usage: go run ./internal/tools/release [flags] VERSION MODULE-PATH")
		flag.PrintDefaults()
	}
	flag.Parse()
	if flag.NArg() != 2 {
		flag.Usage()
		os.Exit(2)
	}
	r := release{version: flag.Arg(0), module: flag.Arg(1), repo: ".", out: *out, log: os.Stderr}
	r.targets = strings.Fields(strings.ReplaceAll(*targets, ",", " "))
	r.out = cmp.Or(r.out, filepath.Join("dist", r.version))
	if err := r.make(); err != nil {
		fmt.Fprintln(os.Stderr, "release:", err)
		os.Exit(1)
	}
}

// sourceTag names the commit as it is, with the module path "pinyon".
func (r release) sourceTag() string { return r.version + "-src" }

// tags lists the tags of a release. Go requires the tag of a nested module to start with its directory.
func (r release) tags() []string {
	return []string{r.version, r.sourceTag(), adaptersDir + "/" + r.version}
}

// validate checks the arguments, that all changes are committed, and that the release overwrites nothing.
func (r release) validate() error {
	if !validVersion.MatchString(r.version) {
		return fmt.Errorf("invalid version %q; want v0.MINOR.PATCH or v1.MINOR.PATCH", r.version)
	}
	if !validModule.MatchString(r.module) {
		return fmt.Errorf("invalid module path %q; want HOST/PATH, e.g. github.com/you/pinyon", r.module)
	}
	for _, target := range r.targets {
		if !validTarget.MatchString(target) {
			return fmt.Errorf("invalid target %q; want OS/ARCH, e.g. linux/amd64", target)
		}
	}
	if _, err := os.Lstat(r.out); !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("%s already exists; remove it or choose another -out", r.out)
	}
	if changed, err := run(r.repo, nil, "git", "status", "--short", "--untracked-files=no"); err != nil {
		return err
	} else if changed != "" {
		return fmt.Errorf("uncommitted changes; commit or stash them:\n%s", changed)
	}
	tags, err := run(r.repo, nil, append([]string{"git", "tag", "--list"}, r.tags()...)...)
	if err == nil && tags != "" {
		return fmt.Errorf("tag %s already exists; choose a new version", strings.Fields(tags)[0])
	}
	return err
}

// make makes the release. It works in a temporary clone and fetches the tags from there last, so a
// failed release leaves neither tags nor files.
func (r release) make() (err error) {
	if err := r.validate(); err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "pinyon-release-")
	if err != nil {
		return err
	}
	defer func() {
		os.RemoveAll(scratch)
		if p := recover(); p != nil {
			f, ok := p.(failure)
			if !ok {
				panic(p)
			}
			err = f.error
		}
		if err != nil {
			os.RemoveAll(r.out)
		}
	}()
	tree := filepath.Join(scratch, "tree")
	// Converted line endings would change the checksums of the modules.
	_, err = run(r.repo, nil, "git", "clone", "--quiet", "--no-tags", "--config=core.autocrlf=false", ".", tree)
	if err != nil {
		return fmt.Errorf("%w\nrun release at the root of the repository", err)
	}
	if len(licenses(tree)) == 0 {
		fmt.Fprintln(r.log, "warning: no LICENSE file; without one, others have no right to use this release")
	}
	r.publishModules(tree) // makes the tags in the clone, and writes the proxy
	r.writeArchives(tree, filepath.Join(scratch, "bin"))
	orFail(run(r.repo, nil, "git", "fetch", "--quiet", "--atomic", "--no-tags", tree, "refs/tags/*:refs/tags/*"))
	fmt.Fprintf(r.log, "wrote %s and three tags; publish them with\n\tgit push origin %s\n",
		r.out, strings.Join(r.tags(), " "))
	return nil
}

// run runs the command argv in dir, with env added to the environment. It returns the standard output without the
// final newline. An error includes the standard error.
func run(dir string, env []string, argv ...string) (string, error) {
	var stderr strings.Builder
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Dir = dir
	cmd.Stderr = &stderr
	cmd.Env = append(cmd.Environ(), env...)
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("%s: %w\n%s", strings.Join(argv, " "), err, strings.TrimSpace(stderr.String()))
	}
	return strings.TrimSuffix(string(out), "\n"), err
}

// failure is the panic that ends a release at its first error, so that the many steps need no error handling.
// Only release.make recovers it.
type failure struct{ error }

// check ends the release if err is not nil.
func check(err error) {
	if err != nil {
		panic(failure{err})
	}
}

// orFail returns v, or ends the release if err is not nil.
func orFail[T any](v T, err error) T {
	check(err)
	return v
}
