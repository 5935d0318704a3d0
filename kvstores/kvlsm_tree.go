package kvstores

// This file has the files of a node of kvlsm: a log-structured merge tree with two levels. A write goes to the log,
// and a compaction merges the log into the table. A delete is a write of null, called a tombstone, which hides the
// value in the table until then.

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"
)

// trimmingLog is the line that a node prints when it begins to trim its log.
const trimmingLog = "trimming the log"

// rewriteTime stands for the time that a real store, with its much larger files, needs to write one anew.
const rewriteTime = 40 * time.Millisecond

// tree is the keys of one node. It is not safe for concurrent use.
type tree struct {
	Config
	tableFile, logFile *journal

	hasTable bool    // false for a new node, until it has copied its keys
	table    Machine // the values at the last compaction
	recent   Machine // the values and tombstones since then
	// midway is called while a file is being written anew. Tests use it to see what a kill would leave.
	midway func()
}

// treeRecord is a record of the table or the log.
type treeRecord struct {
	Header  bool            `json:"header,omitempty"` // begins the table, so that an empty table differs from none
	Key     string          `json:"key,omitempty"`
	ValueV1 json.RawMessage `json:"value,omitempty"`
	ValueV2 json.RawMessage `json:"v,omitempty"` // version 2 has shortened the name
}

func openTree(c Config) (*tree, error) {
	t := &tree{Config: c, table: Machine{}, recent: Machine{}, midway: func() { time.Sleep(rewriteTime) }}
	into := func(level Machine) func([]byte) error {
		return applying(func(r treeRecord) {
			if r.Header {
				t.hasTable = true
			} else {
				level[r.Key] = t.valueOf(r)
			}
		})
	}
	var err error
	if t.tableFile, err = openJournal(c.Dir, "table", into(t.table)); err != nil {
		return nil, err
	}
	// A log that was not trimmed repeats writes that the table has. That is harmless, since the last write wins.
	if t.logFile, err = openJournal(c.Dir, "log", into(t.recent)); err != nil {
		return nil, errors.Join(err, t.close())
	}
	return t, nil
}

func (t *tree) isVersion2() bool { return t.Option("version", "1") == "2" }

// valueOf returns the value in a record of either version.
func (t *tree) valueOf(r treeRecord) json.RawMessage {
	if t.Bug == "misread-old-format" && t.isVersion2() {
		r.ValueV1 = nil
	}
	switch {
	case r.ValueV2 != nil:
		return r.ValueV2
	case r.ValueV1 != nil:
		return r.ValueV1
	}
	return null
}

// record returns a record in the node's own version.
func (t *tree) record(key string, value json.RawMessage) treeRecord {
	if t.isVersion2() {
		return treeRecord{Key: key, ValueV2: value}
	}
	return treeRecord{Key: key, ValueV1: value}
}

func (t *tree) records(level Machine) (records []any) {
	for key, value := range level {
		records = append(records, t.record(key, value))
	}
	return records
}

func (t *tree) get(key string) json.RawMessage {
	if value, ok := t.recent[key]; ok {
		return value
	}
	return t.table.Get(key)
}

// set returns once the value is on disk.
func (t *tree) set(key string, value json.RawMessage) error {
	if err := t.logFile.note(t.record(key, value)); err != nil {
		return err
	}
	t.recent[key] = value
	if t.logFile.full(len(t.recent)) { // nobody asks for compactions
		return t.logFile.rewrite(t.records(t.recent))
	}
	return nil
}

// merged returns the current values of all keys. A tombstone ends there, together with the value that it hides.
func (t *tree) merged(dropTombstones bool) Machine {
	all := t.table.Clone()
	for key, value := range t.recent {
		if !same(value, null) {
			all[key] = value
		} else if !dropTombstones {
			delete(all, key)
		}
	}
	return all
}

// writeTable replaces the table, atomically.
func (t *tree) writeTable(table Machine) error {
	if err := t.tableFile.rewrite(append([]any{treeRecord{Header: true}}, t.records(table)...)); err != nil {
		return err
	}
	t.table = table
	t.hasTable = true
	return nil
}

// compact merges the recent writes into the table. They stay in the log until it is trimmed.
func (t *tree) compact() error {
	if t.Bug == "empty-log-first" {
		if err := t.logFile.rewrite(nil); err != nil {
			return err
		}
	}
	t.midway()
	if err := t.writeTable(t.merged(t.Bug == "drop-tombstones")); err != nil {
		return err
	}
	t.recent = Machine{}
	return nil
}

// trim replaces the log by one that has only the writes since the last compaction.
func (t *tree) trim() error {
	if t.Bug == "trim-log-in-place" {
		if err := t.logFile.rewrite(nil); err != nil {
			return err
		}
	}
	fmt.Fprintln(t.Log, trimmingLog)
	t.midway()
	return t.logFile.rewrite(t.records(t.recent))
}

func (t *tree) close() error { return errors.Join(t.tableFile.close(), t.logFile.close()) }
