//go:build unix

package fsadapter

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"pinyon/harness/adapter"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestNoPathLeadsOut(t *testing.T) {
	outside := t.TempDir()
	precious := filepath.Join(outside, "precious")
	testPath := filepath.Join(outside, "test")
	must(t, os.WriteFile(precious, []byte("kept"), 0o644))
	must(t, os.Mkdir(testPath, 0o755))
	must(t, os.Symlink(precious, testPath+"/file"))
	must(t, os.Symlink(outside, testPath+"/directory"))
	refuses := func(key string) {
		for _, operation := range []string{Save, Get, Open, Readdir} {
			op := adapter.Op{F: operation, Key: key, In: Arguments{Mode: "replace"}.JSON()}
			if r := newFiles(testPath).do(op); r.Outcome != "fail" {
				t.Errorf("%s %s: %+v", operation, key, r)
			}
		}
	}
	for _, key := range []string{"file", "directory", "directory/precious", "../precious", precious} {
		refuses(key)
	}
	remove := adapter.Op{F: removeTestDirectory}
	newFiles(testPath).do(remove)
	must(t, os.Symlink(outside, testPath)) // now the test directory itself is a link
	refuses("precious")
	newFiles(testPath).do(remove)
	if text, err := os.ReadFile(precious); string(text) != "kept" {
		t.Errorf("the file outside has %q: %v", text, err)
	}
}

// A mount point without its file system must not look like a store that has lost its files.
func TestMissingTestDirectoryIsNoAnswer(t *testing.T) {
	f := newFiles(filepath.Join(t.TempDir(), "gone"))
	for _, operation := range []string{Get, Lookup, "put", "add", "read"} {
		r := f.do(adapter.Op{F: operation, Key: "k0"})
		if r.Outcome != "fail" || !strings.Contains(r.Error, "the test directory is lost") {
			t.Errorf("%s: %+v", operation, r)
		}
	}
}

func TestOnlyRefusalsRuleOutAnEffect(t *testing.T) {
	for errno, pending := range map[unix.Errno]bool{
		unix.EIO: true, unix.EINTR: true, unix.ESTALE: true, unix.ENOTCONN: true, unix.ENOSPC: true,
		unix.ENOENT: true, // as when NFS sends a rename again
		unix.EROFS:  false, unix.EACCES: false, unix.ENOSYS: false,
	} {
		f := newFiles("")
		if err := f.change("rename", errno); f.mayHaveChanged != pending || !HasErrno(err.Error(), unix.ErrnoName(errno)) {
			t.Errorf("%v: pending is %v", err, f.mayHaveChanged)
		}
	}
}

func TestTornBodies(t *testing.T) {
	whole := body("7", 5000)
	if value, _ := valueOf(whole).(json.RawMessage); string(value) != "7" || len(whole) != 5000 {
		t.Errorf("%d bytes with the value %s", len(whole), value)
	}
	mixed := slices.Concat(whole[:1000], body("8", 5000)[1000:2000], whole[2000:])
	for _, torn := range [][]byte{nil, whole[:4096], slices.Concat(whole, []byte{0}), mixed} {
		if got := valueOf(torn); got != fmt.Sprintf("torn: %d bytes", len(torn)) {
			t.Errorf("%d bytes are read as %s", len(torn), got)
		}
	}
}

func TestAnElementNeedsItsContents(t *testing.T) {
	f := newFiles(t.TempDir())
	wantElements := func(want string) {
		t.Helper()
		if r := f.do(adapter.Op{F: "read", Key: "k0"}); fmt.Sprintf("%s", r.Out) != want {
			t.Errorf("got %s (%s), want %s", r.Out, r.Error, want)
		}
	}
	wantElements("[]")
	must(t, f.add("k0", "1"))
	must(t, f.add("k0", "2"))
	wantElements("[1 2]")
	must(t, os.Truncate(filepath.Join(f.testPath, "k0", elementPrefix+"1"), 0))
	wantElements("[2]")
}

func TestUnreadableElementIsNamed(t *testing.T) {
	f := newFiles(t.TempDir())
	must(t, os.MkdirAll(filepath.Join(f.testPath, "k0", elementPrefix+"1"), 0o755))
	if r := f.do(adapter.Op{F: "read", Key: "k0"}); r.Outcome != "fail" || !strings.Contains(r.Error, "k0/element-1") {
		t.Errorf("%+v", r)
	}
}

func TestRefusedAppendIsNotPending(t *testing.T) {
	f := newFiles(t.TempDir())
	must(t, f.put("log", "0"))
	for mode, want := range map[string]string{"read": "fail", "append": "ok"} {
		f.do(adapter.Op{F: Open, Key: "log", In: Arguments{Mode: mode}.JSON()})
		if r := f.do(adapter.Op{F: Append}); r.Outcome != want || f.file != noFile {
			t.Errorf("in the mode %s: %+v, and the descriptor is %d", mode, r, f.file)
		}
	}
}

func TestWaitExtendsTheTimeToRecover(t *testing.T) {
	for wait, want := range map[string]int64{"1s": 0, defaultWait: 70_000, "6m": 360_000, "48h": 86_400_000} {
		var claim adapter.Claim
		must(t, Store().Configure(adapter.Config{Options: map[string]string{WaitOption: wait}}, &claim))
		if claim.RecoverMS != want {
			t.Errorf("wait=%s gives %d ms, want %d", wait, claim.RecoverMS, want)
		}
	}
}
