package harness

import (
	"errors"
	"io/fs"
	"testing"

	"pinyon/internal/testkit/effort"
)

func TestRecordKeepsYAMLFiles(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	c := Config{Target: fixtureOf(t, "kvraft", ""), Ops: 30, Level: "../testdata/levels/cached-reads.yaml",
		Oracles: []string{"raft", "../testdata/oracles/raft.yaml"}}
	v, err := checkFile(t, recorded(t, c).History)
	must(t, err)
	if v.Level != "raft-raft-cached-reads" || c.Oracles[1] == "raft.yaml" {
		t.Errorf("checked against %s; the caller's oracles are now %v", v.Level, c.Oracles)
	}

	c.Dir, c.Level = t.TempDir(), "missing.yaml"
	if sum, err := Record(t.Context(), c); sum != nil || !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("with a missing level: summary %v, error %v", sum, err)
	}
}
