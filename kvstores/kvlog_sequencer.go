package kvstores

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
)

// sequencer is a node's own log of what was sent to it in the current view and
// is not final yet. It is durable: a node that comes back after a kill still
// has what it took, and still knows which views it has sealed.
type sequencer struct {
	log    *wal
	view   logView
	sealed int64 // views up to this take no more
	next   int64 // the place of the next record
	tail   []logRecord
	place  map[string]int64 // of the records of the view, by ID
	broken error            // the log could not be written: nothing is taken any more
}

// The kinds of records of a sequencer's log.
const (
	takenRecord byte = iota + 1 // an appendQuestion, with its record's place
	sealRecord                  // the number of a view
)

// open reads the log back. What it holds of which view is known again once the
// node has applied the entries that name the view.
func (s *sequencer) open(dir string) error {
	s.place = map[string]int64{}
	if dir != "" {
		dir = filepath.Join(dir, "sequencer")
	}
	var records []walRecord
	var err error
	if s.log, records, err = openWAL(dir, 0); err != nil {
		return err
	}
	for _, r := range records {
		switch r.kind {
		case sealRecord:
			err = errors.Join(err, json.Unmarshal(r.body, &s.sealed))
		case takenRecord:
			var t appendQuestion
			if err = errors.Join(err, json.Unmarshal(r.body, &t)); t.View != s.view.Number {
				s.view, s.tail, s.place = logView{Number: t.View}, nil, map[string]int64{}
			}
			s.tail, s.place[t.Record.ID], s.next = append(s.tail, t.Record), t.Record.Index, t.Record.Index+1
		}
	}
	return err
}

// begin starts with a view; records of earlier ones are final or void by now.
// After a restart the node goes through old views again: what it read back
// belongs to a later one, and stays.
func (s *sequencer) begin(v logView) {
	switch {
	case v.Number < s.view.Number:
		return
	case v.Number > s.view.Number:
		s.tail, s.place, s.next = nil, map[string]int64{}, v.Base
		// Of the log, only the seal is still needed.
		s.broken = errors.Join(s.broken, s.log.replace([]walRecord{{sealRecord, marshal(s.sealed)}}))
	}
	s.view = v
}

// forget drops what has become final.
func (s *sequencer) forget(final map[string]int64) {
	s.tail = slices.DeleteFunc(s.tail, func(r logRecord) bool { _, known := final[r.ID]; return known })
}

// take puts a record at the end, if the node sequences in its view. A record
// that is there keeps its place.
func (n *logNode) take(q appendQuestion) appendAnswer {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	s := &n.seq
	if q.View != n.view.Number || s.view.Number != q.View || s.sealed >= q.View || s.broken != nil {
		return appendAnswer{}
	}
	if at, known := s.place[q.Record.ID]; known {
		return appendAnswer{true, at}
	}
	// What an earlier view made final is not taken again. What this one did, because
	// the leader and most others were quicker, still gets its place in this log.
	if view, known := n.finalIn[q.Record.ID]; known && (n.keyed || view != q.View) {
		return appendAnswer{}
	}
	q.Record.Index = s.next
	s.log.add(takenRecord, marshal(q))
	if s.broken = s.log.sync(); s.broken != nil {
		return appendAnswer{}
	}
	s.next++
	s.tail, s.place[q.Record.ID] = append(s.tail, q.Record), q.Record.Index
	return appendAnswer{true, q.Record.Index}
}

// sealAnswer is what a sequencer has left of a sealed view.
type sealAnswer struct {
	Sealed bool        `json:"sealed"`
	Held   bool        `json:"held"` // it was in the view, and Tail is what it has
	Tail   []logRecord `json:"tail"`
}

// seal ends a view at this node: it takes nothing more in it.
func (n *logNode) seal(view int64) sealAnswer {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	s := &n.seq
	if n.view.Number > view || s.broken != nil {
		return sealAnswer{}
	}
	if s.sealed < view {
		s.sealed = view
		s.log.add(sealRecord, marshal(view))
		if s.broken = s.log.sync(); s.broken != nil {
			return sealAnswer{}
		}
	}
	return sealAnswer{Sealed: true, Held: s.view.Number == view, Tail: slices.Clone(s.tail)}
}

// Peer answers the other nodes.
func (n *logNode) Peer(ctx context.Context, from, kind string, body []byte) ([]byte, error) {
	switch kind {
	case "append":
		return served(body, func(q appendQuestion) (appendAnswer, error) { return n.take(q), nil })
	case "seal":
		return served(body, func(view int64) (sealAnswer, error) { return n.seal(view), nil })
	case "flush":
		return served(body, func(q flushQuestion) (bool, error) { return n.flushHere(ctx, q), nil })
	case "here":
		return marshal(n.lastSealed()), nil
	case "raft":
		return n.raft.Peer(ctx, from, kind, body)
	}
	return nil, fmt.Errorf("unknown message kind %q", kind)
}
