package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/internal/testkit/effort"
)

const subject = "internal/tools/mutations/testdata/subject"

func subjectRow(name, old, new, test string) mutation {
	return mutation{Name: name, File: subject + "/subject.go", Old: old, New: new, Package: "./" + subject, Test: test}
}

func runRows(t *testing.T, limit time.Duration, ms ...mutation) (string, error) {
	root, err := moduleRoot()
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	err = (&runner{root: root, out: &out, workers: 2, limit: limit}).all(t.Context(), ms)
	return out.String(), err
}

func TestOutcomes(t *testing.T) {
	effort.Slow(t)
	var ms []mutation
	cases := []struct{ name, old, new, test, want string }{
		{"initialization", "== x", "!= x", "TestAll", "killed"},
		{"no result", "*= 2", "*= 3", "TestAll", "killed"},
		{"table", "3, 5}", "3, 7}", "TestAll", "killed"},
		{"constant", "limit = 3", "limit = 4", "TestAll", "killed"},
		{"no environment", "*= 2", "*= 3", "TestChild", "killed"},
		{"rare case", "*= 2", "*= 3", "TestThorough", "killed"},
		{"broken rare case", "*= 2", "*= 3", "TestBrokenIfThorough", "TestBrokenIfThorough FAILS UNMUTATED"},
		{"equivalent", "min(n, limit)", "min(limit, n)", "TestAll", "SURVIVED"},
		{"type error", "*= 2", `*= "2"`, "TestAll", "DOES NOT COMPILE"},
		{"syntax error", "*= 2", "*= (", "TestAll", "DOES NOT COMPILE"},
		{"broken test", "*= 2", "*= 3", "TestBroken", "TestBroken FAILS UNMUTATED"},
		{"missing test", "*= 2", "*= 3", "TestGone", "NO TEST"},
	}
	for _, c := range cases {
		ms = append(ms, subjectRow(c.name, c.old, c.new, c.test))
	}
	out, err := runRows(t, time.Hour, ms...)
	for _, c := range cases {
		if !regexp.MustCompile(c.name + " +" + c.want).MatchString(out) {
			t.Errorf("%s: want %s", c.name, c.want)
		}
	}
	if t.Failed() || err == nil || !strings.Contains(out, "6 killed, 6 failed, 0 not run") {
		t.Errorf("error %v after\n%s", err, out)
	}
}

func TestMutantsShareABuild(t *testing.T) {
	effort.Slow(t)
	var ms []mutation
	for _, old := range []string{"== x", "*= 2", "3, 5}", "2, 3,", "min(n, limit)"} {
		ms = append(ms, subjectRow(old, old, " "+old, "TestAll"))
	}
	r := &runner{root: "../../..", tmp: t.TempDir()}
	queue, err := r.queue(ms)
	if err != nil {
		t.Fatal(err)
	}
	s := (<-queue).suite
	if r.buildSuite(t.Context(), s); s.err != nil || len(s.mutants) != len(ms) {
		t.Fatalf("%d of %d mutants are in the suite: %v", len(s.mutants), len(ms), s.err)
	}
}

func TestOnlyLongRunsShareAnOverlay(t *testing.T) {
	here := subjectRow("here", "*= 2", "*= 3", "TestAll")
	elsewhere := here
	elsewhere.Package = "./other"
	for limit, want := range map[time.Duration]bool{0: true, longRun: true, time.Minute: false} {
		queue, err := (&runner{root: "../../..", limit: limit}).queue([]mutation{here, elsewhere})
		if err != nil {
			t.Fatal(err)
		}
		first, second := <-queue, <-queue
		if got := first.suite.overlay == second.suite.overlay; got != want {
			t.Errorf("limit %v: shared is %v, want %v", limit, got, want)
		}
	}
}

func TestRunningOutOfTimeIsAFailure(t *testing.T) {
	effort.Slow(t)
	out, err := runRows(t, time.Second, subjectRow("endless", "*= 2", "*= 3", "TestEndless"))
	if err == nil || !strings.HasPrefix(out, "1 selected: 0 killed, 0 failed, 1 not run") {
		t.Errorf("error %v after\n%s", err, out)
	}
}

func TestChanged(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("needs git:", err)
	}
	root := t.TempDir()
	git := func(args ...string) {
		if _, err := execute(t.Context(), root, []string{"GIT_CONFIG_GLOBAL=" + os.DevNull}, "git", append([]string{"-c", "user.name=a", "-c", "user.email=a@example.com"}, args...)...); err != nil {
			t.Fatal(err)
		}
	}
	write := func(file, text string) {
		path := filepath.Join(root, file)
		_ = os.MkdirAll(filepath.Dir(path), 0o755)
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	code := func(name, last string) string {
		return "func f() {\n\t" + name + "1()\n}\n\nfunc g() {\n\t" + name + "2()\n\t" + last + "\n}\n"
	}
	tableRow := func(name, replacement string) string {
		return fmt.Sprintf("- {rule: %s, file: same.go, old: %[1]s(), new: '%s', test: TestP}\n", name, replacement)
	}
	git("init")
	write("p/same.go", code("same", "return"))
	write(tableDir+"/p.yaml", tableRow("same1", "")+tableRow("same3", "before()"))
	for _, name := range []string{"old", "committed", "edited"} {
		write(name+".go", code(name, "return"))
	}
	git("add", ".")
	git("commit", "-m", "base")
	git("mv", "old.go", "renamed.go")
	write("committed.go", code("committed", "more()"))
	write(tableDir+"/p.yaml", tableRow("same1", "")+tableRow("same2", "")+tableRow("same3", ""))
	git("add", ".")
	git("commit", "-m", "next")
	write("edited.go", code("edited", "more()"))
	write("untracked.go", code("untracked", ""))
	var ms []mutation
	for _, row := range []string{"p/same same1", "p/same same2", "p/same same3", "renamed old1", "committed committed1", "committed committed2", "edited edited1", "edited edited2", "untracked untracked1"} {
		file, name, _ := strings.Cut(row, " ")
		ms = append(ms, mutation{Name: name, File: file + ".go", Old: name + "()", Package: "./p", Test: "TestP"})
	}
	if _, err := changed(root, "nowhere", ms); err == nil {
		t.Error("an unknown commit is accepted")
	}
	ms, err := changed(root, "HEAD~", ms)
	var got []string
	for _, m := range ms {
		got = append(got, m.Name)
	}
	if want := strings.Fields("same2 same3 untracked1 edited2 committed2 edited1 committed1 old1"); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
}
