package probe

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"pinyon/engine/history"
	"pinyon/harness"
)

// toySQL answers as a SQL adapter does. Writers lock their rows, and the rest depends on the mode:
//
//	dirty      reads see what is not committed
//	committed  reads see the latest commits
//	innodb     reads see a snapshot, and writes the latest commits
//	snapshot   also, a write fails if its row has changed since the snapshot
//	serial     one transaction runs at a time
type toySQL struct {
	description string
	modes       map[string]string // by isolation level
	loaded      string            // the mode of whole transactions on lists, if it is another
	slow        func(op harness.Operation) time.Duration
	refuses     func(step history.Value) (err string)

	mutex   sync.Mutex
	freed   sync.Cond
	commits []map[string]history.Value // the whole table after each
	locks   map[string]*toySession
}

type toySession struct {
	*toySQL
	mode      string
	lists     bool
	impatient bool // it fails rather than wait for a row
	snapshot  int
	writes    map[string]history.Value
}

func (db *toySQL) open(context.Context, string) (harness.Client, error) {
	db.mutex.Lock()
	defer db.mutex.Unlock()
	if db.locks == nil {
		db.freed.L, db.locks, db.commits = &db.mutex, map[string]*toySession{}, []map[string]history.Value{{}}
	}
	return &toySession{toySQL: db}, nil
}

func field(object history.Value, name string) history.Value {
	members, _ := object.Members()
	for _, m := range members {
		if m.Key == history.String(name) {
			return m.Value
		}
	}
	return history.Absent
}

var serializationFailure = harness.Result{Outcome: history.Fail, Error: "could not serialize (SQLSTATE 40001)"}

func (s *toySession) Close() {}

func (s *toySession) Do(ctx context.Context, op harness.Operation) (r harness.Result) {
	if time.Sleep(time.Millisecond); s.slow != nil {
		time.Sleep(s.slow(op))
	}
	if s.impatient = s.impatient || op.F == "transact"; op.F == "transact" {
		s.Do(ctx, harness.Operation{F: "begin", In: op.In})
		if s.lists {
			s.mode = cmp.Or(s.loaded, s.mode)
		}
		steps, _ := field(op.In, "steps").Elems()
		for i, step := range steps {
			if r = s.Do(ctx, harness.Operation{F: "step", In: step}); r.Outcome != history.OK {
				return r
			}
			steps[i] = r.Out
		}
		s.Do(ctx, harness.Operation{F: "commit"})
		return harness.Result{Outcome: history.OK, Out: history.Array(steps...)}
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	switch r.Outcome = history.OK; op.F {
	case "describe":
		r.Out, _ = history.ParseValue(s.description)
	case "begin":
		s.mode, s.lists = s.modes[field(op.In, "isolation").Label()], field(op.In, "model").Label() == "list-append"
		for s.mode == "serial" && len(s.locks) > 0 {
			s.freed.Wait()
		}
		s.locks[fmt.Sprintf("%p", s)], s.snapshot, s.writes = s, len(s.commits)-1, map[string]history.Value{}
	case "step":
		if r = s.step(op.In); r.Outcome != history.OK {
			s.end()
		}
	case "commit":
		s.commits = append(s.commits, s.over(len(s.commits)-1))
		s.end()
	case "rollback":
		s.end()
	}
	return r
}

func (s *toySession) end() {
	maps.DeleteFunc(s.locks, func(_ string, holder *toySession) bool { return holder == s })
	s.impatient = false
	s.freed.Broadcast()
}

// over returns the table after a commit, with the transaction's own writes.
func (s *toySession) over(commit int) map[string]history.Value {
	table := maps.Clone(s.commits[commit])
	maps.Copy(table, s.writes)
	maps.DeleteFunc(table, func(_ string, v history.Value) bool { return v == history.Null })
	return table
}

func (s *toySession) visible() map[string]history.Value {
	if s.mode == "innodb" || s.mode == "snapshot" {
		return s.over(s.snapshot)
	}
	table := s.over(len(s.commits) - 1)
	for key, holder := range s.locks {
		if v, ok := holder.writes[key]; ok && s.mode == "dirty" && v != history.Null {
			table[key] = v
		}
	}
	return table
}

func (s *toySession) step(step history.Value) harness.Result {
	parts, _ := step.Elems()
	f, key, result := parts[0].Label(), parts[1].Label(), parts[2]
	switch table := s.visible(); {
	case s.refuses != nil && s.refuses(step) != "":
		return harness.Result{Outcome: history.Fail, Error: s.refuses(step)}
	case f == "scan":
		var rows []history.Value
		divisor := int64(1)
		fmt.Sscanf(field(parts[1], "where").Label(), `"value %% %d`, &divisor)
		for _, key := range slices.Sorted(maps.Keys(table)) {
			if n, _ := table[key].Int64(); strings.HasPrefix(key, field(parts[1], "prefix").Label()) && n%divisor == 0 {
				rows = append(rows, history.Array(history.String(key), table[key]))
			}
		}
		result = history.Array(rows...)
	case f == "r" && table[key] != history.Absent:
		result = table[key]
	case f == "r" && s.lists:
		result = history.Array()
	case f != "r":
		for s.locks[key] != nil && s.locks[key] != s {
			if s.impatient {
				return serializationFailure
			}
			s.freed.Wait()
		}
		s.locks[key] = s
		if s.mode == "snapshot" && slices.ContainsFunc(s.commits[s.snapshot:], func(t map[string]history.Value) bool { return t[key] != s.commits[s.snapshot][key] }) {
			return serializationFailure
		}
		switch latest := s.over(len(s.commits) - 1)[key]; {
		case f == "append":
			list, _ := latest.Elems()
			s.writes[key] = history.Array(append(list, result)...)
		case f == "delete":
			if result = history.Bool(latest != history.Absent); result == history.True {
				s.writes[key] = history.Null
			}
		default:
			s.writes[key] = result
		}
	}
	return harness.Result{Outcome: history.OK, Out: history.Array(parts[0], parts[1], result)}
}
