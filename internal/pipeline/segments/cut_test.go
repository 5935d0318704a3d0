package segments_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/internal/pipeline/segments"
	"pinyon/internal/testkit/effort"
)

// shape is a kind of correct store. Its reads may lag by so many versions or nanoseconds.
type shape struct {
	model, ops     string
	versions, time int
	hints, expires bool
}

const expiry = 30 // ns

func (s shape) options() (o pinyon.Options) {
	if s.versions > 0 {
		o.MaxStaleness = fmt.Sprint(s.versions)
	} else if s.time > 0 {
		o.MaxStaleness = fmt.Sprint(s.time, "ns")
	}
	return o
}

// request is an operation on its way, and then the version that it wrote.
type request struct {
	history.Ended
	f            string
	called       int64
	from, value  int64
	applied, ack bool
}

// store simulates one key.
type store struct {
	shape
	*rand.Rand
	*history.Recorder
	text     strings.Builder
	now, ids int64
	log      []*request
	late     []*request // timed out, and may still take effect
}

func simulate(s shape, seed uint64) *store {
	st := &store{shape: s, Rand: rand.New(rand.NewPCG(seed, 1)), log: []*request{{}}}
	header := &history.Header{Model: s.model, Initial: history.Int(0), ClockError: history.ClockError{All: int64(seed % 2)}}
	if s.hints {
		header.Oracles = []string{"applied-index"}
	}
	st.Recorder, _ = history.NewRecorder(&st.text, header)
	busy, process := make([]*request, 3), []int{0, 1, 2}
	for st.ids < 24 || slices.ContainsFunc(busy, func(r *request) bool { return r != nil }) {
		st.now += int64(st.IntN(2))
		switch c, names := st.IntN(3), strings.Fields(s.ops); {
		case len(st.late) > 0 && st.IntN(10) == 0:
			if r := st.late[0]; !s.expires || st.now-r.called < expiry {
				st.apply(r)
			}
			st.late = st.late[1:]
		case busy[c] == nil && st.ids < 24:
			busy[c] = st.call(process[c], names[st.IntN(len(names))])
		case busy[c] == nil:
		case st.IntN(12) == 0 && (!s.expires || st.now-busy[c].called < expiry):
			if st.end(busy[c], history.Info); !busy[c].applied {
				st.late = append(st.late, busy[c])
			}
			busy[c], process[c] = nil, process[c]+3
		case busy[c].applied:
			st.end(busy[c], history.OK)
			busy[c] = nil
		default:
			st.apply(busy[c])
		}
	}
	return st
}

func (st *store) call(process int, f string) *request {
	st.ids++
	r := &request{Ended: history.Ended{ID: st.ids}, f: f, called: st.now, from: st.log[len(st.log)-1].value, value: st.ids}
	in := map[string]history.Value{"write": history.Int(r.value), "add": history.Int(1), "cas": history.Array(history.Int(r.from), history.Int(r.value))}
	st.Call(history.Called{ID: r.ID, Process: process, F: f, In: in[f], Time: st.now})
	return r
}

func (st *store) apply(r *request) {
	at := len(st.log) - 1
	switch r.applied = true; r.f {
	case "read":
		for missed := 0; at > 0 && st.versions+st.time > 0 && st.IntN(8) > 0; at-- {
			if w := st.log[at]; w.ack && w.Time <= r.called {
				if missed++; st.time == 0 && missed > st.versions || st.time > 0 && r.called-w.Time > int64(st.time) {
					break
				}
			}
		}
		r.Out, r.Hints = history.Int(st.log[at].value), []history.Hint{{Name: "applied", Value: history.Int(int64(at))}}
		return
	case "add":
		r.value = st.log[at].value + 1
	case "cas":
		if r.Out = history.Bool(r.from == st.log[at].value); r.Out == history.False {
			return
		}
	}
	st.log, r.Hints = append(st.log, r), []history.Hint{{Name: "index", Value: history.Int(int64(at + 1))}}
}

func (st *store) end(r *request, outcome history.Outcome) {
	r.Time, r.Outcome, r.ack = st.now, outcome, outcome == history.OK
	e := r.Ended
	if !st.hints || !r.ack {
		e.Hints = nil
	}
	st.End(e)
}

// spoil appends some updates, one at a time, and a read that goes back to before the last three.
func (st *store) spoil() {
	do := func(f string, out history.Value) *request {
		st.now += 50
		r := st.call(1000, f)
		if st.apply(r); out != history.Absent {
			r.Out, r.Hints = out, nil
		}
		st.now++
		st.end(r, history.OK)
		return r
	}
	update, old := strings.Fields(st.ops)[1], history.Absent
	for i := range 7 {
		if r := do(update, history.Absent); i == 3 {
			old = history.Int(r.value)
			do("read", old)
		}
	}
	do("read", old)
}

// afterCut returns the result for a history of which so many lines were dropped, in two steps.
func afterCut(t *testing.T, dir string, st *store, cut int) *pinyon.Result {
	lines := strings.SplitAfter(st.text.String(), "\n")
	must(t, os.RemoveAll(dir), os.Mkdir(dir, 0o755))
	w := &segments.Writer{Dir: dir, Size: 1 << 30, IsRead: func(f string) bool { return f == "read" }}
	if st.expires {
		w.Expires = expiry * time.Nanosecond
	}
	defer w.Close()
	for i, part := range [][]string{lines[:1+cut/2], lines[1+cut/2 : 1+cut], lines[1+cut:]} {
		_, err := w.Write([]byte(strings.Join(part, "")))
		if must(t, err); i < 2 && cut > 0 {
			must(t, w.DropAll())
		}
	}
	r, err := pinyon.CheckFile(t.Context(), dir, st.options())
	must(t, err)
	if notice := fmt.Sprintf("the first %d lines were dropped", cut); cut > 0 != strings.Contains(r.String(), notice) {
		t.Fatalf("cut %d: the notice is wrong:\n%s", cut, r)
	}
	return r
}

// What is left of a correct history passes, wherever it was cut; a later violation is still found.
func TestEveryCut(t *testing.T) {
	effort.Slow(t)
	const register = "read write read write read cas"
	for _, s := range []shape{
		{model: "cas-register", ops: register}, {model: "cas-register", ops: register, hints: true, expires: true}, {model: "counter", ops: "read add"},
		{model: "register", ops: "read write read", time: 8}, {model: "register", ops: "read write read read", time: 4, expires: true},
		{model: "cas-register", ops: register, versions: 2, hints: true}, {model: "register", ops: "read write", versions: 1, expires: true},
	} {
		t.Run(fmt.Sprint(s), func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			for seed := range uint64(effort.Cases(2, 100)) {
				st := simulate(s, seed)
				lines := strings.Count(st.text.String(), "\n")
				for cut := range lines {
					if r := afterCut(t, dir, st, cut); r.Kind != pinyon.Consistent && (cut == 0 || r.Kind != pinyon.Vacuous) {
						t.Fatalf("seed %d, cut %d: %s\n%s", seed, cut, r, &st.text)
					}
				}
				st.spoil()
				for cut := int(seed % 8); cut < lines; cut += 8 {
					if r := afterCut(t, dir, st, cut); r.Kind != pinyon.Violation {
						t.Fatalf("seed %d, cut %d, spoiled: %s\n%s", seed, cut, r, &st.text)
					}
				}
			}
		})
	}
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	for _, err := range errs {
		if err != nil {
			t.Fatal(err)
		}
	}
}
