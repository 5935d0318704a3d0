package kvstores

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
)

// mirrorImage returns a state with four keys, and a file that holds it. Its pages are rotated by the version, as the
// order of a map might do.
func mirrorImage(bug string, version int) (Machine, []byte) {
	m := &mirror{bug: bug}
	state := Machine{}
	text := m.encodePage(page{version: uint64(version), count: 5})
	for i := range 4 {
		key := fmt.Sprint("k", (i+version)%4)
		state[key] = marshal(version)
		text = append(text, m.encodePage(page{version: uint64(version), count: 5, key: key, value: state[key]})...)
	}
	return state, text
}

// Each fault exposes the bugs that are meant for it and no other, and the correct mirror survives them all.
func TestMirrorBugsNeedTheirFaults(t *testing.T) {
	exposes := map[string][]string{
		"flip-bit":    {"no-checksum"},
		"truncate":    {"accept-short-file"},
		"delete-file": {"missing-file-means-new"},
		"roll-back":   {"trust-last-file"},
		"torn":        {"assume-atomic-write"},
		"reordered":   {"assume-atomic-write", "assume-ordered-write"},
	}
	for _, bug := range append(mapped(filesBugs(), func(b Bug) string { return b.Name }), "") {
		_, older := mirrorImage(bug, 1)
		state, whole := mirrorImage(bug, 2)
		_, next := mirrorImage(bug, 3)
		flipped := bytes.Clone(whole)
		flipped[pageSize+pageHeaderSize] ^= 1
		for fault, last := range map[string][]byte{ // what the fault leaves of the last file
			"flip-bit":    flipped,
			"truncate":    whole[:3*pageSize+10],
			"delete-file": nil,
			"roll-back":   older,
			"torn":        slices.Concat(next[:2*pageSize], whole[2*pageSize:]),
			"reordered":   slices.Concat(next[:2*pageSize], whole[2*pageSize:3*pageSize], next[3*pageSize:]),
		} {
			dir := t.TempDir()
			for i, text := range [][]byte{whole, whole, last} {
				if text == nil {
					continue
				}
				if err := os.WriteFile(filepath.Join(dir, fmt.Sprint("copy-", i+1)), text, 0o644); err != nil {
					t.Fatal(err)
				}
			}
			m, err := openMirror(dir, bug)
			if err != nil {
				t.Fatalf("%q after %s: %v", bug, fault, err)
			}
			got, err := m.load()
			if wrong := !reflect.DeepEqual(got, state); err != nil || wrong != slices.Contains(exposes[fault], bug) {
				t.Errorf("%q after %s: loaded %s, %v", bug, fault, got, err)
			}
			_ = m.close()
		}
	}
}
