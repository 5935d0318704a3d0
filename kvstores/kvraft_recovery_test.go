//go:build unix

package kvstores

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"pinyon/internal/testkit/effort"
)

// crashSite is a one-node kvraft cluster whose log a test edits after kill -9.
// With no peers to recover from, the node knows only what its log holds.
type crashSite struct {
	*process
	client *person
}

// crashed returns a node that was killed after it acknowledged x = 1.
func crashed(t *testing.T) crashSite {
	p := &process{Store: "kvraft", ID: "n1", Dir: t.TempDir(), Nodes: []string{"n1"}, t: t}
	p.Peers = map[string]string{"n1": forwarder(t, &p.target)}
	t.Cleanup(p.kill)
	s := crashSite{p, personOf(t, []*process{p}, "p")}
	s.start()
	s.expect("put", "x", "1", "")
	s.kill()
	return s
}

// expect retries an idempotent operation until it succeeds, and checks its output.
func (s crashSite) expect(f, key, in, want string) {
	s.t.Helper()
	eventually(s.t, f+" "+key, func() error {
		if r := s.client.say("n1", time.Minute, f, key, in); r.Outcome != OK || string(r.Out) != want {
			return fmt.Errorf("%+v", r)
		}
		return nil
	})
}

// edit rewrites the log. change gets its records without the zeros after them.
func (s crashSite) edit(change func(log []byte) []byte) {
	path := filepath.Join(s.Dir, "wal")
	text, err := os.ReadFile(path)
	if err == nil {
		end, _ := walFraming.read(text, func([]byte) error { return nil })
		err = os.WriteFile(path, change(text[:end]), 0o644)
	}
	if err != nil {
		s.t.Fatal(err)
	}
}

// A snapshot that a kill separated from its hard state is recovered, and so is
// what the node writes after it before the next kill.
func TestKilledRaftRecoversItsSnapshot(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	for name, padding := range map[string]int{"small": 0, "above 64 MiB": maxBody} {
		t.Run(name, func(t *testing.T) {
			s := crashed(t)
			s.edit(func(log []byte) []byte {
				state := raftState{Index: 100, Term: 9, Data: Machine{"x": json.RawMessage("7")}, Clients: map[string]result{}}
				// Concatenated protobufs merge, so the state at the end of the record
				// replaces the padding. Parsing that much JSON would be slow.
				body := encode(&raftpb.Snapshot{Data: bytes.Repeat([]byte("?"), padding)}, new(error))
				body = append(body, encode(&raftpb.Snapshot{Data: marshal(&state), Metadata: &raftpb.SnapshotMetadata{
					Index: &state.Index, Term: &state.Term, ConfState: &raftpb.ConfState{Voters: []uint64{1}}}}, new(error))...)
				return appendRecord(log, walRecord{snapshotRecord, body})
			})
			s.start()
			s.expect("put", "y", "2", "")
			s.kill()
			s.start()
			s.expect("get", "x", "", "7")
			s.expect("get", "y", "", "2")
		})
	}
}

func TestKilledRaftRejectsADamagedLength(t *testing.T) {
	t.Parallel()
	s := crashed(t)
	s.edit(func(log []byte) []byte { log[0] ^= 0x40; return log })
	n, err := kvraft().New(Config{ID: s.ID, Nodes: s.Nodes, Peers: NewPeers(s.ID, nil), Dir: s.Dir, Clock: new(Clock)})
	if err == nil {
		n.Close()
	}
	if !strings.Contains(fmt.Sprint(err), "length of the record at byte 0") {
		t.Errorf("restart: %v, want an error about the length", err)
	}
}
