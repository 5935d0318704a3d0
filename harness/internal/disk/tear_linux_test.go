package disk

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"pinyon/internal/testkit/effort"
)

// In a child process, the test binary mounts the disk and changes one file at random.
func init() {
	if os.Args[0] != "scribble" {
		return
	}
	if Mount(3) == nil {
		scribble(os.Args[1], ok(strconv.Atoi(os.Args[2])))
	}
	syscall.Exit(0)
}

// runChild runs the test binary on the disk, in the role args[0].
func runChild(t *testing.T, d *Disk, args ...string) {
	t.Helper()
	if err := startChild(t, d, args...).Wait(); err != nil {
		t.Fatalf("%q: %v", args, err)
	}
}

func startChild(t *testing.T, d *Disk, args ...string) *exec.Cmd {
	t.Helper()
	cmd := &exec.Cmd{Path: "/proc/self/exe", Args: args}
	if err := d.Start(cmd); err != nil && !mayMount() {
		t.Skipf("%s: %v", cannotMount, err)
	} else if err != nil {
		t.Fatal(err)
	}
	return cmd
}

// fileModel is the reference for a torn file. It keeps two whole copies.
type fileModel struct {
	latest []byte // with all changes
	old    []byte // with all changes but the unsynced writes
}

func resized(b []byte, size int) []byte {
	return append(slices.Clone(b), make([]byte, size)...)[:size]
}

// scribble creates and changes the file "new" in dir, renames it to "file", and returns the model of the result.
func scribble(dir string, seed int) (m fileModel) {
	r := rand.New(rand.NewPCG(uint64(seed), 0))
	file := ok(os.Create(filepath.Join(dir, "new")))
	defer file.Close()
	for i := range 12 {
		at := r.IntN(3 * blockSize)
		length := 1 + r.IntN(blockSize)
		grow := func(b []byte) []byte { return resized(b, max(len(b), at+length)) }
		switch choice := r.IntN(10); {
		case i == 5 && seed%4 > 0, choice == 0:
			check(file.Sync())
			m.old = slices.Clone(m.latest)
		case choice == 1:
			at++ // closing a file that was truncated to nothing would flush it
			check(file.Truncate(int64(at)))
			m.latest = resized(m.latest, at)
			m.old = withLatestBlocks(resized(m.old, at), m.latest, int64(at), int64(at+1))
		case choice == 2:
			check(syscall.Fallocate(int(file.Fd()), 0, int64(at), int64(length)))
			m.latest = grow(m.latest)
			m.old = grow(m.old)
		case choice == 3:
			const punch = unix.FALLOC_FL_PUNCH_HOLE | unix.FALLOC_FL_KEEP_SIZE
			check(syscall.Fallocate(int(file.Fd()), punch, int64(at), int64(length)))
			clear(m.latest[min(at, len(m.latest)):min(at+length, len(m.latest))])
			m.old = withLatestBlocks(m.old, m.latest, int64(at), int64(at+length))
		default:
			data := bytes.Repeat([]byte{byte(i + 1)}, length)
			ok(file.WriteAt(data, int64(at)))
			m.latest = grow(m.latest)
			copy(m.latest[at:], data)
		}
	}
	check(os.Rename(file.Name(), filepath.Join(dir, "file")))
	return m
}

// survivors compares a torn file with the model. It returns a letter for each unsynced sector: k if it was kept, and l
// if it was lost.
func (m fileModel) survivors(got []byte) (string, error) {
	if len(got) < len(m.old) || len(got) > len(m.latest) ||
		len(got) != len(m.old) && len(got) != len(m.latest) && len(got)%sectorSize != 0 {
		return "", fmt.Errorf("size %d; it was %d and became %d", len(got), len(m.old), len(m.latest))
	}
	got = resized(got, len(m.latest))
	old := resized(m.old, len(m.latest))
	letters := ""
	for at := 0; at < len(got); at += sectorSize {
		end := min(at+sectorSize, len(got))
		isOld := bytes.Equal(got[at:end], old[at:end])
		isLatest := bytes.Equal(got[at:end], m.latest[at:end])
		switch {
		case isOld && isLatest:
		case isOld:
			letters += "l"
		case isLatest:
			letters += "k"
		default:
			return "", fmt.Errorf("the sector at %d is neither old nor new", at)
		}
	}
	return letters, nil
}

// checkOrdered applies the rules of ext4's data=ordered: a new block arrives whole or not at all, and the size never
// covers appended data that has not arrived.
func (m fileModel) checkOrdered(got []byte) error {
	if len(got) > len(m.old) && !bytes.Equal(got[len(m.old):], m.latest[len(m.old):len(got)]) {
		return fmt.Errorf("the data after the durable size %d is not what was appended", len(m.old))
	}
	if len(got) != len(m.old) && len(got) != len(m.latest) && len(got)%blockSize != 0 {
		return fmt.Errorf("the size %d is in the middle of a block", len(got))
	}
	for at := 0; at < len(m.old); at += blockSize {
		end := min(at+blockSize, len(m.old))
		old := m.old[at:end]
		isNew := bytes.Equal(old, zeroBlock[:len(old)])
		if isNew && !bytes.Equal(got[at:end], old) && !bytes.Equal(got[at:end], m.latest[at:end]) {
			return fmt.Errorf("the new block at %d is torn", at)
		}
	}
	return nil
}

func TestTearAgainstReference(t *testing.T) {
	effort.Slow(t)
	t.Run("ext4", func(t *testing.T) { testTear(t, false) })
	t.Run("strict", func(t *testing.T) { testTear(t, true) })
}

func testTear(t *testing.T, strict bool) {
	tear := func(seed int, how Tearing) ([]byte, []Loss) {
		d := ok(New(t.TempDir()))
		d.Strict = strict
		runChild(t, d, "scribble", d.dir, fmt.Sprint(seed))
		files := ok(d.Tear(how, int64(seed)))
		torn := ok(os.ReadFile(filepath.Join(d.dir, "file")))
		if lost := ok(d.PowerOff()); len(lost) > 0 || !bytes.Equal(torn, ok(os.ReadFile(filepath.Join(d.dir, "file")))) {
			t.Errorf("seed %d: what survived was not durable", seed)
		}
		check(d.Close())
		return torn, files
	}
	reordered := 0
	for seed := range 2 * *seeds {
		how := Tearing(seed / 4 % 2)
		got, files := tear(seed, how)
		model := scribble(t.TempDir(), seed)
		letters, err := model.survivors(got)
		if err == nil && !strict {
			err = model.checkOrdered(got)
		}
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		kept := bytes.Count([]byte(letters), []byte("k"))
		overtaken := bytes.Contains([]byte(letters), []byte("lk"))
		pieces := len(letters) // at least so many could be kept or lost separately
		if !strict {
			pieces = (len(letters)*sectorSize + blockSize - 1) / blockSize
		}
		if how == Torn && (overtaken || pieces > 1 && (kept == 0 || kept == len(letters))) {
			t.Errorf("seed %d: the sectors of a torn file are %s", seed, letters)
		}
		if overtaken {
			reordered++
		}
		report := fmt.Sprintf("kept %d of %d unsynced sector", kept, len(letters))
		if len(files) != min(len(letters), 1) ||
			len(files) == 1 && (files[0].Path != "file" || !strings.HasPrefix(files[0].What, report)) {
			t.Errorf("seed %d: reported %+v, but the sectors are %s", seed, files, letters)
		}
		if seed < 8 {
			if again, _ := tear(seed, how); !bytes.Equal(got, again) {
				t.Errorf("seed %d: a repetition tore the file differently", seed)
			}
		}
	}
	// Only on a strict disk can appended data overtake earlier data, so by default that is rarer.
	if strict && reordered < *seeds/3 || reordered == 0 {
		t.Errorf("only %d files had a later sector without an earlier one", reordered)
	}
}
