package gen

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// Shape says what to make. The zero value of every field but Model, Clients
// and Ops is useful.
type Shape struct {
	// Model is register, cas-register, kv, queue, stack, priority-queue, set,
	// counter, mutex, owner-mutex or log; or multi-register, rw-register, list-append
	// or bank, where one object holds all Keys; or a name of own.Named.
	Model   string `json:"model"`
	Clients int    `json:"clients,omitempty"` // each issues an operation when its last returned
	Ops     int    `json:"ops,omitempty"`
	// Reads is the share of operations that only look: reads, peeks, gets.
	Reads float64 `json:"reads,omitempty"`
	// Values is how many values the writes choose from; 0: each has its own.
	Values int     `json:"values,omitempty"`
	Keys   int     `json:"keys,omitempty"`  // 0: one object without a key
	Crash  float64 `json:"crash,omitempty"` // share of writes and adds without an answer; half of them happened
	// Outages is how often the store stands still. Two calls of every client then time out, and
	// nearly all of those take effect in a row, in about the order in which they were made.
	Outages int `json:"outages,omitempty"`
	// Cas is the share of compare-and-sets among writes, FailedCas the share of
	// them that is refused.
	Cas       float64 `json:"cas,omitempty"`
	FailedCas float64 `json:"failed_cas,omitempty"`
	Full      float64 `json:"full,omitempty"`    // of a log, or a set that then only grows: the share of looks that read all of it
	Appends   float64 `json:"appends,omitempty"` // of kv: the share of writes that append; values are then strings
	Repeats   float64 `json:"repeats,omitempty"` // of a queue or stack: the share of adds that repeat the last element
	Ties      bool    `json:"ties,omitempty"`    // times on a coarse grid, so that many are equal
	Law       string  `json:"law,omitempty"`     // of durations: "" uniform, or "heavy": most short, a few very long
	// Stale spoils one answer in the second half: it was right once, and no
	// longer is. The history is then impossible.
	Stale bool `json:"stale,omitempty"`
	// Lost plants a lost update instead, where one object holds all keys.
	Lost bool `json:"lost,omitempty"`
	// Hint names a hint for the completed operations: their place in the order of execution.
	Hint string `json:"hint,omitempty"`
	// Slip makes the object err once, after nine tenths: "lost" drops an acknowledged update,
	// and "stale" repeats an old answer. Pending operations may happen to explain that.
	Slip string `json:"slip,omitempty"`
	// Isolation is "snapshot" or "read-committed" for an rw-register that is not serial. Its
	// keys may be Skewed, about as by Zipf's law.
	Isolation string `json:"isolation,omitempty"`
	Skewed    bool   `json:"skewed,omitempty"`
	// Scans makes every transaction of an rw-register scan about so many rows. Deletes is then
	// the share of its writes that delete, and Phantom plants write skew through a phantom.
	Scans   int     `json:"scans,omitempty"`
	Deletes float64 `json:"deletes,omitempty"`
	Phantom bool    `json:"phantom,omitempty"`
	// Lag is how many updates a register's read, or a snapshot, may be behind. No client goes back.
	Lag int `json:"lag,omitempty"`
	// Burst, if positive, makes another history: so many writes (or appends) at
	// once, then what Look says; see burst.
	Burst int    `json:"burst,omitempty"`
	Look  string `json:"look,omitempty"`
	Seed  uint64 `json:"seed,omitempty"`
}

// grid is the distance of instants in ns where times are coarse.
const grid = 500

// maker makes one history.
type maker struct {
	Shape
	rng    *rand.Rand
	h      *history.Records
	effect []int64           // the instant of each operation
	happen []int32           // the operations that took effect
	change []bool            // by operation: it changes the object
	at     map[string]object // by key
	named  int               // how many unique values the objects have asked for
}

// History makes the history of s. An error says what is wrong with s.
func (s Shape) History() (*history.Raw, error) {
	m := &maker{Shape: s, rng: rand.New(rand.NewPCG(s.Seed, 0x70696e796f6e)), h: &history.Records{}}
	m.h.Header.Model = s.Model
	if _, ok := objects[s.Model]; !ok {
		return nil, fmt.Errorf("gen: no histories of the model %q are made", s.Model)
	}
	if !slices.Contains([]string{"", "lost", "stale"}, s.Slip) || !slices.Contains([]string{"", "snapshot", "read-committed"}, s.Isolation) || s.Lag < 0 {
		return nil, fmt.Errorf("gen: slip must be lost or stale, isolation snapshot or read-committed, and lag not negative")
	}
	if min(s.Values, s.Keys, s.Burst, s.Scans, s.Outages) < 0 || max(s.Clients, s.Keys, s.Burst) > 1_000_000 || s.Ops > 50_000_000 {
		return nil, fmt.Errorf("gen: clients, keys and burst must be from 0 to a million, ops at most 50 million, and values, scans and outages not negative")
	}
	if shares := []float64{s.Reads, s.Crash, s.Cas, s.FailedCas, s.Full, s.Appends, s.Repeats, s.Deletes}; slices.Min(shares) < 0 || slices.Max(shares) > 1 {
		return nil, fmt.Errorf("gen: a share, such as reads or crash, must be from 0 to 1")
	}
	if s.Model == "register" || s.Model == "cas-register" {
		m.h.Header.Initial = history.Int(0)
	}
	if s.Model == "bank" {
		m.h.Header.Initial = jsonObject()
	}
	if s.Burst > 0 {
		if err := m.burst(); err != nil {
			return nil, err
		}
		return history.Pack(m.h), nil
	}
	if s.Clients < 1 || s.Ops < 1 {
		return nil, fmt.Errorf("gen: clients and operations must be positive, got %d and %d", s.Clients, s.Ops)
	}
	m.h.Ops = make([]history.Op[history.Value, history.Value], s.Ops)
	if s.Model == "mutex" || s.Model == "owner-mutex" {
		if s.Slip != "" || s.Outages > 0 {
			return nil, fmt.Errorf("gen: no lock with a slip or an outage is made")
		}
		m.locks()
	} else {
		m.intervals()
		m.perform()
	}
	if (s.Stale || s.Lost) && !m.spoil() || s.Slip == "stale" && !m.repeatAnswer() {
		return nil, fmt.Errorf("gen: no answer of this %s history can be made stale; take more operations", s.Model)
	}
	if s.Phantom && (s.Model != "rw-register" || !m.plantPhantom()) {
		return nil, fmt.Errorf("gen: a phantom takes two concurrent transactions of an rw-register")
	}
	slices.SortStableFunc(m.h.Ops, func(a, b call) int { return cmp.Compare(a.Invoke, b.Invoke) })
	return history.Pack(m.h), nil
}

// intervals gives the operations their clients and times, in closed loops.
func (m *maker) intervals() {
	n := len(m.h.Ops)
	m.effect, m.happen, m.change = make([]int64, n), make([]int32, 0, n), make([]bool, n)
	free, process, next := make([]int64, m.Clients), algo.Identity(m.Clients), int32(m.Clients)
	for i := range m.h.Ops {
		c := earliest(free)
		op := &m.h.Ops[i]
		op.Process = int(process[c])
		op.Invoke = free[c] + m.pause()
		op.Return = op.Invoke + m.duration()
		free[c] = op.Return
		m.effect[i] = op.Invoke + m.rng.Int64N(op.Return-op.Invoke+1)
		m.change[i] = m.rng.Float64() >= m.Reads
		if m.Keys > 0 && !m.wholeStore() {
			op.Key = history.String(fmt.Sprintf("k%d", m.rng.IntN(m.Keys))).Label()
		}
		switch {
		case m.isInOutage(i):
			op.Outcome, process[c] = history.Info, next
			next++
			free[c] = op.Invoke + outageTimeout
			if !m.change[i] || m.rng.Float64() < lostInOutage {
				continue
			}
			m.effect[i] = op.Invoke + outageTimeout/2 + m.rng.Int64N(outageJitter)
		case m.change[i] && m.rng.Float64() < m.Crash:
			op.Outcome, process[c] = history.Info, next
			next++
			if m.rng.IntN(2) == 0 {
				continue // it never happened
			}
			m.effect[i] += m.rng.Int64N(5000)
		}
		m.happen = append(m.happen, int32(i))
	}
	slices.SortFunc(m.happen, func(a, b int32) int {
		return cmp.Or(cmp.Compare(m.effect[a], m.effect[b]), cmp.Compare(a, b))
	})
}

// In an outage, a client gives up after outageTimeout ns. Calls that are less than outageJitter ns
// apart may overtake each other, and the share lostInOutage never arrives.
const (
	outageTimeout = 1_000_000
	outageJitter  = 300
	lostInOutage  = 0.05
)

// isInOutage reports whether operation i is called while the store stands still. The outages
// divide the history into equal parts.
func (m *maker) isInOutage(i int) bool {
	part := max(1, len(m.h.Ops)/(m.Outages+1))
	return i >= part && i/part <= m.Outages && i%part < 2*m.Clients
}

// earliest is the position of the smallest of times.
func earliest(times []int64) int { return slices.Index(times, slices.Min(times)) }

// pause is the time from one answer to the next call of a client. It is never
// zero: what the order of one client says, its times say too.
func (m *maker) pause() int64 {
	if m.Ties {
		return grid * (1 + m.rng.Int64N(2))
	}
	return 1 + m.rng.Int64N(50)
}

func (m *maker) duration() int64 {
	d := 1000 + m.rng.Int64N(1000)
	if m.Law == "heavy" { // Pareto, with a mean near that of the uniform law
		d = min(100_000, int64(500/math.Pow(1-m.rng.Float64(), 1/1.5)))
	}
	if m.Ties {
		d = max(grid, d/grid*grid)
	}
	return d
}

// perform performs what happened, each on the object of its key, and then
// names what never did.
func (m *maker) perform() {
	m.at = map[string]object{}
	did := make([]bool, len(m.h.Ops))
	loses := m.Slip == "lost"
	for place, i := range m.happen {
		lost := loses && m.late(i) && m.change[i] && m.h.Ops[i].Outcome == history.OK
		m.step(i, !lost)
		did[i], loses = true, loses && !lost
		if op := &m.h.Ops[i]; m.Hint != "" && op.Outcome != history.Info {
			op.Hints = []history.Hint{{Name: m.Hint, Value: history.Int(int64(place))}}
		}
	}
	for i := range m.h.Ops {
		if !did[i] {
			m.step(int32(i), false)
		}
	}
}

// late reports whether operation i is in the last tenth.
func (m *maker) late(i int32) bool { return int(i) >= len(m.h.Ops)/10*9 }

// step lets operation i take effect, or only names it.
func (m *maker) step(i int32, happens bool) {
	op := &m.h.Ops[i]
	switch {
	case m.at[op.Key] != nil:
	case (m.Isolation != "" || m.Scans > 0) && m.Model == "rw-register":
		m.at[op.Key] = &snapshotStore{versions: map[int][]version{}, newestSeen: map[int]int{}}
	default:
		m.at[op.Key] = objects[m.Model]()
	}
	if o := m.at[op.Key]; m.change[i] {
		o.change(m, i, op, happens)
	} else {
		o.look(m, op)
	}
	if op.Outcome == history.Info {
		op.Out = history.Absent
	}
}

// value is what operation i writes.
func (m *maker) value(i int32) history.Value {
	if m.Values > 0 {
		return history.Int(1 + m.rng.Int64N(int64(m.Values)))
	}
	return history.Int(int64(i) + 1)
}
