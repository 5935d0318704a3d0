package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"sync"

	"github.com/hashicorp/raft"
)

// command is an entry of the log.
type command struct {
	Op     string `json:"op"` // get, put, cas or add
	Key    string `json:"key"`
	Value  int64  `json:"value"`
	Expect *int64 `json:"expect"` // of a cas; nil if the key must be absent
}

// result is the answer to a command.
type result struct {
	Value *int64 `json:"value"` // before the command; nil if the key was absent
	Wrote bool   `json:"wrote"`

	// Term and Index identify the command's own log entry. A get has an entry too, and that is the last one applied
	// when the value is read. So snapshots need not keep a term, and the node's current term plays no part.
	Term  uint64 `json:"term"`
	Index uint64 `json:"index"`
}

// contents is all that a snapshot holds.
type contents struct {
	Values  map[string]int64
	Applied uint64 // the index of the last command
	// Digest covers every command so far, so replicas that have diverged differ even after their keys are overwritten.
	Digest uint32
}

// machine is the replicated state. It implements raft.FSM.
type machine struct {
	mutex sync.Mutex
	contents
}

func newMachine() *machine { return &machine{contents: contents{Values: map[string]int64{}}} }

// Apply carries out a committed command, and returns its result.
func (m *machine) Apply(entry *raft.Log) any {
	var c command
	if err := json.Unmarshal(entry.Data, &c); err != nil {
		panic(fmt.Sprintf("entry %d is damaged: %v", entry.Index, err))
	}
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.Applied = entry.Index
	m.Digest = crc32.Update(m.Digest, crc32.IEEETable, entry.Data)

	r := result{Term: entry.Term, Index: entry.Index}
	asExpected := c.Expect == nil
	if old, present := m.Values[c.Key]; present {
		r.Value = &old
		asExpected = c.Expect != nil && *c.Expect == old
	}
	if c.Op == "add" { // to the key's running checksum, which checksum-model.yaml describes
		c.Value = (3*m.Values[c.Key] + c.Value) % 1_000_003
	}
	r.Wrote = c.Op == "put" || c.Op == "add" || c.Op == "cas" && asExpected
	if r.Wrote {
		m.Values[c.Key] = c.Value
	}
	return r
}

// state returns the applied index and the digest at that index, as in "1042 9f3c07aa".
func (m *machine) state() string {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return fmt.Sprintf("%d %08x", m.Applied, m.Digest)
}

// Snapshot returns a copy of the state.
func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	encoded, err := json.Marshal(m.contents)
	return snapshot(encoded), err
}

// Restore replaces the state by that of a snapshot.
func (m *machine) Restore(from io.ReadCloser) error {
	var restored contents
	if err := json.NewDecoder(from).Decode(&restored); err != nil {
		return err
	}
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.contents = restored
	return nil
}

// snapshot is the contents as JSON. It implements raft.FSMSnapshot.
type snapshot []byte

// Persist saves the snapshot.
func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(s); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

// Release has nothing to free.
func (snapshot) Release() {}
