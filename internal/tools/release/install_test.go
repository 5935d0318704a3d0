//go:build unix

package main

import (
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"pinyon/internal/testkit/effort"
)

const lostWrite = `{"pinyon":"history","version":1,"model":"register"}
{"process":0,"f":"write","in":1,"invoke":0,"return":10,"outcome":"ok"}
{"process":1,"f":"read","out":null,"invoke":20,"return":30,"outcome":"ok"}
`

const userTest = `package user

import (
	"testing"

	%q
)

func count(t *testing.T, results ...int) {
	add := func(sum, n int) (int, int, bool) { return sum + n, sum + n, true }
	c := pinyon.Record(t, pinyon.Model[int, int, int]{Apply: add}).Client()
	for _, result := range results {
		c.Do(1, func() (int, error) { return result, nil })
	}
}

func TestCorrect(t *testing.T)    { count(t, 1, 2) }
func TestLostUpdate(t *testing.T) { count(t, 1, 1) }
`

// TestInstall releases a copy of this checkout and uses it in every way that
// docs/tutorial/installing.md and the package comment describe, without a network.
func TestInstall(t *testing.T) {
	if !effort.Thorough() {
		t.Skip("compiles Pinyon three times; it runs with PINYON_THOROUGH=1")
	}
	t.Setenv("GOPROXY", "off")
	if _, err := run(".", nil, "go", "mod", "download"); err != nil {
		t.Skip("dependencies are missing from the module cache; run go mod download:", err)
	}
	dependencies := "file://" + must(t, ".", "go", "env", "GOMODCACHE") + "/cache/download"
	t.Setenv("GOFLAGS", "-trimpath -modcacherw -ldflags=-s '-gcflags=all=-N -l -dwarf=false'")
	t.Setenv("GOGC", "400")
	t.Setenv("CGO_ENABLED", "0")
	t.Setenv("GOSUMDB", "off")
	t.Setenv("GOWORK", "off")
	t.Setenv("TMPDIR", t.TempDir())

	r := newRelease(t, checkout(t)...)
	r.targets = []string{runtime.GOOS + "/" + runtime.GOARCH}
	if err := r.make(); err != nil {
		t.Fatal(err)
	}
	t.Run("archive", func(t *testing.T) { useArchive(t, r) })

	// Both sources share the projects, so go.sum requires the same contents of them.
	hosted, replaced := t.TempDir(), t.TempDir()
	install := func(t *testing.T, proxy, direct string) {
		t.Setenv("GOPROXY", proxy)
		t.Setenv("GONOPROXY", direct)
		t.Setenv("GOMODCACHE", t.TempDir())
		t.Setenv("GOBIN", t.TempDir())
		must(t, t.TempDir(), "go", "install", testModule+"/cmd/pinyon@"+testVersion)
		useCommand(t, os.Getenv("GOBIN"))
		doTheJobs(t, os.Getenv("GOBIN"), archiveDir(r))
		useLibrary(t, hosted, testModule, testModule+"@latest", "")
		useLibrary(t, replaced, "pinyon", "pinyon", "replace pinyon => "+testModule+" "+r.sourceTag())
	}
	t.Run("proxy", func(t *testing.T) { install(t, "file://"+r.out+"/proxy,"+dependencies, "none") })
	t.Run("git", func(t *testing.T) {
		host(t, r)
		install(t, dependencies, testModule)
	})
}

// An adapter installs from the proxy and from git, with the same checksum,
// and builds in a checkout of the tag.
func TestAdapterModule(t *testing.T) {
	effort.Slow(t)
	r := newRelease(t, goMod, file{name: "LICENSE", data: []byte("free")},
		file{name: "a.go", data: []byte("package pinyon")},
		file{name: adaptersDir + "/pinyon-x/main.go", data: []byte(`package main; import _ "pinyon"; func main() {}`)})
	if err := r.make(); err != nil {
		t.Fatal(err)
	}
	host(t, r)
	t.Setenv("GOSUMDB", "off")
	t.Setenv("GOPROXY", "file://"+r.out+"/proxy")
	var builds []string
	for _, direct := range []string{"none", testModule} {
		bin := t.TempDir()
		t.Setenv("GONOPROXY", direct)
		t.Setenv("GOMODCACHE", t.TempDir())
		t.Setenv("GOBIN", bin)
		must(t, bin, "go", "install", "-modcacherw", testModule+"/kvstores/adapters/pinyon-x@"+testVersion)
		builds = append(builds, must(t, bin, "go", "version", "-m", "pinyon-x"))
	}
	contains(t, builds[0], "adapters\t"+testVersion+"\th1:")
	contains(t, builds[1], builds[0])

	must(t, r.repo, "git", "checkout", "--quiet", testVersion)
	must(t, r.repo, "go", "build", "-C", adaptersDir, "-modcacherw", "-o", os.DevNull, "./pinyon-x")
}

// host makes git find the released repository under testModule.
func host(t *testing.T, r release) {
	dir := t.TempDir()
	must(t, dir, "git", "clone", "--bare", r.repo, "You/pinyon.git")
	must(t, dir, "git", "config", "--file", os.Getenv("GIT_CONFIG_GLOBAL"), "url.file://"+dir+"/.insteadOf", "https://git.example/")
}

// checkout reads the files of this repository, including uncommitted changes.
func checkout(t *testing.T) (files []file) {
	names, err := run("../../..", nil, "git", "ls-files", "-z", "--cached", "--others", "--exclude-standard")
	if err != nil {
		t.Skip("needs a git clone of Pinyon:", err)
	}
	for name := range strings.SplitSeq(strings.TrimSuffix(names, "\x00"), "\x00") {
		if data, err := os.ReadFile("../../../" + name); err == nil {
			files = append(files, file{name: name, data: data})
		}
	}
	return files
}

// archiveDir is the directory into which useArchive unpacks the archive for this system.
func archiveDir(r release) string {
	return filepath.Join(r.out, fmt.Sprintf("pinyon_%s_%s_%s", testVersion, runtime.GOOS, runtime.GOARCH))
}

func useArchive(t *testing.T, r release) {
	dir := archiveDir(r)
	name := filepath.Base(dir)
	data, err := os.ReadFile(filepath.Join(r.out, name+".tar.gz"))
	if err != nil {
		t.Fatal(err)
	}
	contains(t, must(t, r.out, "cat", "SHA256SUMS"), fmt.Sprintf("%x  %s.tar.gz", sha256.Sum256(data), name))
	must(t, r.out, "tar", "xzf", name+".tar.gz")
	useCommand(t, dir)
	doTheJobs(t, dir, dir)
	contains(t, must(t, dir, "./pinyon", "version"), must(t, r.repo, "git", "rev-parse", "--short=12", testVersion))
	contains(t, must(t, dir, "cat", "completions/_pinyon"), "#compdef pinyon")
}

func useCommand(t *testing.T, dir string) {
	contains(t, must(t, dir, "./pinyon", "version"), "pinyon "+testVersion+" (")
	write(t, dir, "good.jsonl", strings.Replace(lostWrite, "null", "1", 1))
	must(t, dir, "./pinyon", "check", "good.jsonl")
	write(t, dir, "bad.jsonl", lostWrite)
	_, err := run(dir, nil, "./pinyon", "check", "bad.jsonl", "--html", "page.html")
	contains(t, err, "exit status 1\n")
	contains(t, must(t, dir, "cat", "page.html"), "<script")
}

// doTheJobs has the command in the directory bin do the README's four jobs, and check a history with a model program.
// The directory examples has the example files of the manual.
func doTheJobs(t *testing.T, bin, examples string) {
	pinyon := func(args ...string) string {
		return must(t, examples, append([]string{filepath.Join(bin, "pinyon")}, args...)...)
	}
	violation := func(args ...string) string {
		return pinyon(append([]string{"check", "--expect", "violation"}, args...)...)
	}
	contains(t, violation("testdata/examples/orders.jsonl"), "key k0 is not linearizable")
	contains(t, violation("testdata/examples/replicas.jsonl", "--max-staleness", "200ms"), "the bound is 200 ms")
	const oracles = "testdata/oracles-docs/"
	contains(t, pinyon("bench", "hints", oracles+"stack.jsonl", "--oracle", oracles+"stack.yaml", "--budget", "1s"),
		"With hints, Pinyon")
	contains(t, violation(oracles+"seq.jsonl", "--oracle", oracles+"seq.yaml"), "with oracle my-store")
	t.Run("model program", func(t *testing.T) {
		if _, err := exec.LookPath("python3"); err != nil {
			t.Skip("the model is written in Python:", err)
		}
		const model = "python3 testdata/programs/permits.py"
		out := must(t, examples, filepath.Join(bin, "pinyon"), "check", "--expect", "violation",
			"testdata/programs/permits.jsonl", "--model-command", model)
		contains(t, out, "acquire cat = true")
	})
}

func useLibrary(t *testing.T, dir, importPath, get, replace string) {
	write(t, dir, "go.mod", "module user\n"+replace+"\n")
	write(t, dir, "user_test.go", fmt.Sprintf(userTest, importPath))
	must(t, dir, "go", "get", get)
	out, err := run(dir, nil, "go", "test", "-v", "-vet=off")
	contains(t, fmt.Sprint(out, err), "--- PASS: TestCorrect")
	contains(t, out, "--- FAIL: TestLostUpdate")
}
