//go:build unix

package output

import (
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const (
	ownBaseline = "case,verdict,engine,states\n"
	ownSchedule = `{"pinyon":"schedule","version":1}`
	ownJUnit    = `<?xml version="1.0" encoding="UTF-8"?>
<testsuites tests="1" failures="0" errors="0">
  <testsuite name="a.jsonl" tests="1" failures="0" errors="0" skipped="0">
    <testcase classname="a.jsonl" name="linearizable"></testcase>`
)

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// enter changes to a new directory that has the given files.
func enter(t *testing.T, files map[string]string) {
	t.Chdir(t.TempDir())
	for name, text := range files {
		must(t, os.MkdirAll(filepath.Dir(name), 0o777), os.WriteFile(name, []byte(text), 0o640))
	}
}

// wantFiles checks that the working directory has these files, and no others.
func wantFiles(t *testing.T, want map[string]string) {
	t.Helper()
	got := map[string]string{}
	must(t, filepath.WalkDir(".", func(path string, _ os.DirEntry, err error) error {
		if text, err := os.ReadFile(path); err == nil {
			got[path] = string(text)
		}
		return err
	}))
	if !maps.Equal(got, want) {
		t.Errorf("the files are %q, want %q", got, want)
	}
}

func wantRefusal(t *testing.T, err error, says string) {
	t.Helper()
	if _, ok := errors.AsType[*Refusal](err); !ok || !strings.Contains(err.Error(), says) {
		t.Errorf("the error is %v, want a refusal that says %q", err, says)
	}
}

func TestOnlyOwnFilesAreReplaced(t *testing.T) {
	header := func(source string) string { return `{"pinyon":"history","version":1,"source":"` + source + "\"}\n" }
	for _, c := range []struct {
		kind     Kind
		text     string
		isTheirs bool
	}{
		{JUnit, "", false},
		{JUnit, ownJUnit, false},
		{JUnit, strings.Replace(ownJUnit, `classname="a.jsonl"`, `classname="a"`, 1), false},
		{JUnit, strings.Replace(ownJUnit, `classname="a.jsonl"`, `classname="tests.cart"`, 1), true},
		{JUnit, strings.Replace(ownJUnit, `errors="0">`, `errors="0" time="0.1">`, 1), true},
		{JUnit, "notes\n" + ownJUnit, true},
		{HTML, `<!doctype html><html lang="en"><head><meta charset="utf-8"><meta name="generator" content="Hugo">`, true},
		{HTML, ownJUnit, true},
		{Proof, `{"version": 1, "digest": "sha256:1"}`, true},
		{Counterexample, header(Counterexample.Mark(`a \"test\"`)), false},
		{Counterexample, header(Converted.Mark(Counterexample.Mark(""))), true},
		{Counterexample, header("my counterexample"), true},
		{Counterexample, header("") + header(Counterexample.Mark("")), true},
		{Converted, "{:type :invoke, :f :read}\n", true},
		{SweepSettings, `{"duration":"4s","editor":"vi"}`, true},
		{SweepPlan, `{"cases":[{"name":"login"}]}`, true},
		{SweepResults, `{"store":"Berlin","sales":3}`, true},
		{SlurmScript, "#!/bin/sh\ncd /work || exit\nexec pinyon sweep --shard=auto --out=sweep\n", false},
		{SlurmScript, "#!/bin/sh\ncd /work\nexec train\n", true},
		{New, "\n", true},
	} {
		enter(t, map[string]string{"file": c.text})
		checkErr := Check(nil, File{Path: "file", Kind: c.kind})
		writeErr := WriteBytes("file", c.kind, []byte("new"))
		if c.isTheirs {
			wantRefusal(t, checkErr, "is not "+c.kind.name)
			wantRefusal(t, writeErr, "is not "+c.kind.name)
			wantFiles(t, map[string]string{"file": c.text})
		} else {
			must(t, checkErr, writeErr)
			wantFiles(t, map[string]string{"file": "new"})
		}
	}
}

func TestMarkKeepsTheSource(t *testing.T) {
	for _, source := range []string{"", "pinyon run: s3", "a, b, "} {
		if got := Unmarked(Converted.Mark(Counterexample.Mark(source))); got != source {
			t.Errorf("%q became %q", source, got)
		}
	}
}

func TestEverySpellingIsTheSameFile(t *testing.T) {
	enter(t, map[string]string{"a/b/other": "", "a/input": ownBaseline})
	must(t, os.Symlink("a/b", "deep"), os.Symlink("a/input", "soft"), os.Link("a/input", "hard"))
	absolute, _ := filepath.Abs("a/input")
	for _, path := range []string{"a/input", "./a//input", absolute, "deep/../input", "soft", "hard"} {
		wantRefusal(t, Check([]string{"a/input"}, File{Path: path, Kind: BenchBaseline}), "is an input")
	}
	wantRefusal(t, Check([]string{"a/later"}, File{Path: "deep/../later", Kind: New}), "is an input")
	wantRefusal(t, Check(nil, File{"--a", "a/new", New}, File{"--b", "deep/../new", New}), "--a writes the same file")
	must(t, Check(nil, File{"--a", "new", New}, File{"--b", "deep/../new", New}))
	must(t, Check([]string{os.DevNull}, File{"--a", os.DevNull, New}, File{"--b", os.DevNull, New}))
}

func TestPathsThatCannotBeWritten(t *testing.T) {
	enter(t, map[string]string{"dir/file": ""})
	must(t, os.Symlink("nothing", "link"))
	for path, says := range map[string]string{
		"dir":        "name a file",
		"link":       "leads to no file",
		"missing/x":  "there is no directory missing",
		"dir/file/x": "not a directory; choose another directory",
	} {
		wantRefusal(t, Check(nil, File{Path: path, Kind: New}), says)
	}
	if os.Geteuid() != 0 {
		must(t, os.Chmod("dir/file", 0o444))
		wantRefusal(t, Check(nil, File{Path: "dir/file", Kind: New}), "permission denied; choose another name")
	}
}

func TestFailedWriteLeavesTheOldFile(t *testing.T) {
	enter(t, map[string]string{"file": ownBaseline})
	full := errors.New("no space left on device")
	for _, kind := range []Kind{BenchBaseline, InRun} {
		err := Write("file", kind, func(w io.Writer) error {
			_, _ = w.Write(make([]byte, 1<<20))
			return full
		})
		if !errors.Is(err, full) {
			t.Errorf("the error is %v", err)
		}
		wantFiles(t, map[string]string{"file": ownBaseline})
	}
}

func TestLinksAndModes(t *testing.T) {
	enter(t, map[string]string{"file": ""})
	must(t, os.Symlink("file", "link"))
	for _, c := range []struct {
		kind Kind
		mode os.FileMode
	}{{BenchBaseline, 0o640}, {BenchBaseline.Private(), 0o600}} {
		must(t, WriteBytes("link", c.kind, []byte(ownBaseline)))
		wantFiles(t, map[string]string{"file": ownBaseline, "link": ownBaseline})
		if info, _ := os.Stat("file"); info.Mode() != c.mode {
			t.Errorf("the mode is %v, want %v", info.Mode(), c.mode)
		}
	}
	must(t, WriteBytes("link", InRun, []byte("new")))
	wantFiles(t, map[string]string{"file": ownBaseline, "link": "new"})
}

func TestRunDirKeepsWhatTheUserAdded(t *testing.T) {
	added := map[string]string{"run[1]/notes.txt": "mine", "run[1]/level.yaml": "mine",
		"run[1]/data-backup-2/log": "mine", "run[1]/node-n1-annotated.log": "mine"}
	files := map[string]string{"run[1]/schedule.jsonl": ownSchedule, "run[1]/history.jsonl": "old", "run[1]/data-n1/log": "old",
		"run[1]/node-n1.log": "old"}
	maps.Copy(files, added)
	enter(t, files)
	discard, err := MakeRunDir("run[1]")
	must(t, err)
	wantFiles(t, added)
	must(t, os.WriteFile("run[1]/by-the-store", nil, 0o666), discard())
	wantFiles(t, added)
}

func TestForeignDirIsNoRunDir(t *testing.T) {
	files := map[string]string{
		"notes/notes.txt": "mine", "history/history.jsonl": "mine", "schedule/schedule.jsonl": "mine",
		"flags/run.yaml": "mine", "file": "mine", "run/schedule.jsonl": ownSchedule, "early/level.yaml": "a copy",
	}
	enter(t, files)
	must(t, os.Symlink("run", "link"))
	for _, dir := range []string{"notes", "history", "schedule", "flags", "file", "link"} {
		_, err := MakeRunDir(dir)
		wantRefusal(t, err, "is not the directory of a run; move it away")
	}
	must(t, CheckRunDir("early"), CheckRecording("notes"), CheckRecording("run"))
	wantRefusal(t, CheckRecording("history"), "is not the directory of a run")
	wantFiles(t, files)
}

func TestAnOutputWithALongHeaderIsReplaced(t *testing.T) {
	t.Chdir(t.TempDir())
	header := `{"pinyon":"history","version":1,"initial":"` + strings.Repeat("x", usualHeader) +
		`","source":"saved by pinyon as a converted history"}` + "\n"
	for range 2 {
		if err := Write("file", Converted, func(w io.Writer) error { _, err := io.WriteString(w, header); return err }); err != nil {
			t.Fatal(err)
		}
	}
}

func TestAJUnitClassHasNoDot(t *testing.T) {
	for suite, want := range map[string]string{
		"a.jsonl": "a", "v1.2/a.b.edn.gz": "v1_2/a_b", "../run": "__/run", "log.1": "log_1",
		"runs/.hidden": "runs/_hidden", "my.yaml under halves": "my_yaml under halves",
	} {
		if got := JUnitClass(suite); got != want {
			t.Errorf("%s: got %s, want %s", suite, got, want)
		}
	}
}
