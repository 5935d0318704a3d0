package disk

import (
	"bytes"
	"fmt"
	"maps"
	"math/bits"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// directoryFrom returns a new directory in which a shell script has run.
func directoryFrom(t *testing.T, script string) string {
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = t.TempDir()
	check(cmd.Run())
	return cmd.Dir
}

func TestDamageAimsAtData(t *testing.T) {
	sparse := make([]byte, 3*chunkSize)
	copy(sparse[10:], "ab")
	copy(sparse[2*chunkSize+5:], "cd")
	dir := directoryFrom(t, "touch empty; truncate -s 100 zeros")
	path := filepath.Join(dir, "wal")
	hit := map[int]bool{}
	for random := range int64(30) {
		s := Selection{Dir: dir, Random: random}
		check(os.WriteFile(path, sparse, 0o644))
		effect := ok(FlipBit(s))
		flipped := ok(os.ReadFile(path))
		at := 0
		for flipped[at] == sparse[at] {
			at++
		}
		hit[at] = true
		change := flipped[at] ^ sparse[at]
		want := fmt.Sprintf("flipped bit %d of byte %d of wal", bits.TrailingZeros8(change), at)
		if effect != want || sparse[at] == 0 || bits.OnesCount8(change) != 1 ||
			!bytes.Equal(flipped[at+1:], sparse[at+1:]) {
			t.Fatalf("%q changed byte %d from %d to %d", effect, at, sparse[at], flipped[at])
		}

		check(os.WriteFile(path, sparse, 0o644))
		effect = ok(Truncate(s))
		if size := ok(os.Stat(path)).Size(); size != int64(at) { // the same number makes the same choice
			t.Fatalf("%q left %d bytes, want %d", effect, size, at)
		}

		check(os.WriteFile(path, sparse, 0o644))
		if effect = ok(Delete(s)); !strings.HasPrefix(effect, "deleted wal") || len(describe(dir)) != 2 {
			t.Fatalf("%q left %v", effect, describe(dir))
		}
	}
	if len(hit) != 4 {
		t.Errorf("hit the bytes %v, want all four that hold data", hit)
	}
}

func TestDamageChoosesFiles(t *testing.T) {
	for want, s := range map[string]Selection{
		"a.log b.log conf d/c.db": {},
		"a.log b.log":             {Preferred: []string{"*.log"}},
		"a.log b.log d/c.db":      {Preferred: []string{"*.none"}, Spared: []string{"conf"}},
		"d/c.db":                  {Preferred: []string{"*.log"}, Pattern: "d/*"},
		"":                        {Pattern: "*.none"},
	} {
		s.Dir = directoryFrom(t, "mkdir d; for f in a.log b.log conf d/c.db; do echo some data >$f; done")
		hit := map[string]bool{}
		for s.Random = range 30 {
			if words := strings.Fields(ok(FlipBit(s))); len(words) > 0 {
				hit[words[len(words)-1]] = true
			}
		}
		for _, name := range strings.Fields(want) {
			hit[name] = !hit[name]
		}
		for name, wrong := range hit {
			if wrong {
				t.Errorf("%+v should hit exactly %q, but differs on %s", s, want, name)
			}
		}
	}
}

// A pattern's chance depends on how often it is listed, and not on how many files it matches.
func TestDamageWeighsPatterns(t *testing.T) {
	s := Selection{Preferred: []string{"*.db", "*.db", "*.db", "*.log"}}
	s.Dir = directoryFrom(t, "for f in a.log b.log c.log d.db; do echo some data >$f; done")
	hits := 0
	for s.Random = range 200 {
		if strings.HasSuffix(ok(FlipBit(s)), "d.db") {
			hits++
		}
	}
	if hits < 125 || hits > 175 {
		t.Errorf("d.db was damaged %d times of 200, want about 150", hits)
	}
}

func TestDamageStaysInside(t *testing.T) {
	dir := directoryFrom(t, `mkdir data other; echo 1 >other/a; echo 2 >other/b; mkfifo data/pipe
		ln -s ../other/a data/soft; ln -s "$PWD/other" data/directory; ln other/b data/hard; ln -s other linked`)
	other := filepath.Join(dir, "other")
	s := Selection{Dir: filepath.Join(dir, "data")}
	backup := ok(BackUp(s))
	for _, name := range []string{"a", "b"} {
		check(os.WriteFile(filepath.Join(other, name), []byte("changed"), 0o644))
	}
	before := describe(other)
	if effects := ok(FlipBit(s)) + ok(Truncate(s)) + ok(Delete(s)) + ok(backup.RollBack(0)); effects != "" {
		t.Error(effects)
	}
	if effect, err := FlipBit(Selection{Dir: filepath.Join(dir, "linked")}); err == nil {
		t.Errorf("a data directory that is a symbolic link was accepted: %s", effect)
	}
	if after := describe(other); !maps.Equal(after, before) {
		t.Errorf("the other directory changed from %v to %v", before, after)
	}
	// A file whose links are all inside may be damaged.
	if ok(FlipBit(Selection{Dir: directoryFrom(t, "echo 1 >a; ln a b")})) == "" {
		t.Error("a file with two names inside was not damaged")
	}
}

func TestRollBackRestoresAChangedFile(t *testing.T) {
	dir := directoryFrom(t, "echo 1 >same; echo 2 >wal; truncate -s 200000 wal; echo 3 >>wal")
	before := describe(dir)
	for random := range int64(5) {
		backup := ok(BackUp(Selection{Dir: dir, Random: random}))
		if effect := ok(backup.RollBack(time.Second)); effect != "" {
			t.Errorf("nothing had changed, but: %s", effect)
		}
		file := ok(os.OpenFile(filepath.Join(dir, "wal"), os.O_WRONLY, 0))
		ok(file.WriteAt([]byte("later"), random*70000))
		check(file.Close())
		effect := ok(backup.RollBack(time.Second))
		if effect != "rolled wal back by 1.0 s" || !maps.Equal(describe(dir), before) {
			t.Errorf("%q left %v, want %v", effect, describe(dir), before)
		}
	}
}
