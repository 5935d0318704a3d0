package main

import (
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The suffix .git tells Go the version control system, so it does not ask the host.
const testModule, testVersion = "git.example/You/pinyon.git", "v0.3.0"

func must(t *testing.T, dir string, argv ...string) string {
	t.Helper()
	out, err := run(dir, nil, argv...)
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return out
}

func write(t *testing.T, dir, name, text string) {
	t.Helper()
	writeFiles(dir, file{name: name, data: []byte(text)})
}

func contains(t *testing.T, got any, want string) {
	t.Helper()
	if !strings.Contains(fmt.Sprint(got), want) {
		t.Errorf("want %q in:\n%v", want, got)
	}
}

// newRelease commits files to a temporary repository. From here on git has a
// temporary configuration and can reach only local files.
func newRelease(t *testing.T, files ...file) release {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("needs git:", err)
	}
	for name := range strings.FieldsSeq(must(t, ".", "git", "rev-parse", "--local-env-vars")) {
		t.Setenv(name, "") // in a git hook, these point to the real repository
		os.Unsetenv(name)
	}
	dir := t.TempDir()
	write(t, dir, "config", "[user]\nname=Test\nemail=test@git.example\n[protocol]\nallow=never\n[protocol \"file\"]\nallow=always\n")
	t.Setenv("GIT_CONFIG_GLOBAL", filepath.Join(dir, "config"))
	t.Setenv("GIT_CONFIG_NOSYSTEM", "1")
	r := release{version: testVersion, module: testModule, repo: t.TempDir(), out: filepath.Join(dir, "dist"), log: new(strings.Builder)}
	writeFiles(r.repo, append([]file{adaptersMod, {name: adaptersDir + "/go.sum"}}, files...)...)
	must(t, r.repo, "git", "init")
	must(t, r.repo, "git", "add", "--force", ".")
	must(t, r.repo, "git", "commit", "--message", "Start")
	return r
}

var (
	goMod       = file{name: "go.mod", data: []byte("module pinyon\n")}
	adaptersMod = file{name: adaptersDir + "/go.mod", data: []byte("module pinyon/kvstores/adapters\nrequire pinyon v0.0.0\nreplace pinyon => ../..\n")}
)

// Somebody with only an archive can follow the README, and run the commands of the manual.
func TestArchiveHasWhatTheReadmeNames(t *testing.T) {
	packed := map[string]string{}
	for _, f := range documents("../../..") {
		packed[f.name] = string(f.data)
	}
	names := regexp.MustCompile(`\b(testdata|docs)/[\w/-]+\.\w+`).FindAllString(packed["README.md"], -1)
	if len(names) == 0 {
		t.Error("the README is missing, or names no files")
	}
	for _, name := range names {
		if packed[name] == "" {
			t.Errorf("the README names %s, which an archive lacks", name)
		}
	}
	data := regexp.MustCompile(`\b(bench/)?testdata/[\w/-]+\.\w+`)
	// pinyon levels prints neighbors.txt.
	packed["docs/reference/neighbors.txt"] = string(orFail(os.ReadFile("../../../docs/reference/neighbors.txt")))
	for page, text := range packed {
		for _, name := range data.FindAllString(text, -1) {
			if strings.HasPrefix(page, "docs/") && packed[name] == "" {
				t.Errorf("%s names %s, which an archive lacks", page, name)
			}
		}
	}
}

func TestArchiveHasNoDeadLinks(t *testing.T) {
	files, links := documents("../../.."), 0
	for _, page := range files {
		if !strings.HasSuffix(page.name, ".md") {
			continue
		}
		for _, link := range regexp.MustCompile(`\]\(([A-Za-z.][\w./-]+)[#)]`).FindAllSubmatch(page.data, -1) {
			target := path.Join(path.Dir(page.name), string(link[1]))
			if links++; !slices.ContainsFunc(files, func(f file) bool { return strings.HasPrefix(f.name+"/", target+"/") }) {
				t.Errorf("%s links to %s, which an archive lacks", page.name, target)
			}
		}
	}
	if links < 100 {
		t.Errorf("found only %d links", links)
	}
}

func TestTags(t *testing.T) {
	const source = "package a\n\nimport (\n\t\"%s\"\n\tm \"%[1]s/models\"\n\t\"pinyons\"\n)\n\nconst field, prefix = \"pinyon\", \"pinyon/\""
	r := newRelease(t, goMod, file{name: "a.go", data: fmt.Appendf(nil, source, "pinyon")})
	head := must(t, r.repo, "git", "rev-parse", "HEAD")
	if err := r.make(); err != nil {
		t.Fatal(err)
	}
	contains(t, r.log, "no LICENSE")
	contains(t, must(t, r.repo, "git", "show", testVersion+":a.go"), fmt.Sprintf(source, testModule))
	for _, revision := range []string{"HEAD", testVersion + "-src", testVersion + "^"} {
		contains(t, must(t, r.repo, "git", "rev-parse", revision), head)
	}
	r.out += "2"
	contains(t, r.make(), "v0.3.0 already exists")

	r = newRelease(t, goMod, file{name: "LICENSE"})
	if err := r.make(); err != nil || strings.Contains(fmt.Sprint(r.log), "warning") {
		t.Errorf("with a license: %v\n%s", err, r.log)
	}
}

func TestFailureLeavesNothing(t *testing.T) {
	for want, change := range map[string]func(*release){
		"invalid version":     func(r *release) { r.version = "v2.0.0" },
		"invalid module path": func(r *release) { r.module = "https://git.example/pinyon" },
		"invalid target":      func(r *release) { r.targets = []string{"linux"} },
		"already exists":      func(r *release) { r.out = r.repo },
		"uncommitted changes": func(r *release) { write(t, r.repo, "README.md", "new") },
		"go build":            func(r *release) { r.targets = []string{"linux/amd64"} },
	} {
		r := newRelease(t, goMod, file{name: "README.md"})
		out := r.out
		change(&r)
		contains(t, r.make(), want)
		if _, err := os.Stat(out); err == nil || must(t, r.repo, "git", "tag") != "" {
			t.Errorf("%s: files or tags remain", want)
		}
	}
}
