package harness

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"pinyon/engine/history"
	"pinyon/engine/phrase"
)

// Mix says how often each operation is asked for, in parts of their sum.
type Mix []Share

// Share is one operation's part.
type Share struct {
	F     string
	Parts int
}

// ParseMix reads "get=50,put=30,cas=20".
func ParseMix(text string) (Mix, error) {
	var m Mix
	for _, part := range strings.Split(text, ",") {
		f, n, ok := strings.Cut(strings.TrimSpace(part), "=")
		parts, err := strconv.Atoi(n)
		if !ok || f == "" || err != nil || parts < 0 || parts > 1e6 {
			return nil, fmt.Errorf("invalid mix %q: expected OPERATION=WEIGHT, e.g. get=50,put=50", part)
		}
		m = append(m, Share{f, parts})
	}
	if m.sum() == 0 {
		return nil, fmt.Errorf("mix %q needs a positive weight", text)
	}
	return m, nil
}

// String is the text that ParseMix reads.
func (m Mix) String() string {
	return phrase.Join(m, ",", func(s Share) string { return fmt.Sprintf("%s=%d", s.F, s.Parts) })
}

func (m Mix) sum() (n int) {
	for _, s := range m {
		n += s.Parts
	}
	return n
}

// fits says which operation of the mix the store does not answer.
func (m Mix) fits(c Claim) error {
	for _, s := range m {
		if s.Parts > 0 && !slices.Contains(c.Ops, s.F) {
			return fmt.Errorf("%s does not support %q; it supports %s", c.Name, s.F, strings.Join(c.Ops, ", "))
		}
	}
	return nil
}

// DefaultMix suits the claim's model and operations.
func DefaultMix(c Claim) Mix {
	switch w := entryOf(c.Model).Traits.Workload; {
	case c.Mix != nil:
		return c.Mix
	case w.Positions:
		return Mix{{"append", 50}, {"get", 50}}
	case w.WriteStep != "" && slices.Contains(c.Ops, "read"):
		return Mix{{"txn", 75}, {"read", 25}}
	case w.WriteStep != "":
		return Mix{{"txn", 100}}
	case len(c.Ops) > 0 && !(slices.Contains(c.Ops, "get") && slices.Contains(c.Ops, "put")):
		return evenMix(c.Ops)
	case slices.Contains(c.Ops, "cas"):
		return Mix{{"get", 50}, {"put", 35}, {"cas", 15}}
	}
	return Mix{{"get", 50}, {"put", 50}}
}

// evenMix has equal parts of all operations but those that are meant for the end.
func evenMix(ops []string) (m Mix) {
	for _, f := range ops {
		if f != "drain" && f != "final-read" || len(ops) == 1 {
			m = append(m, Share{f, 1})
		}
	}
	return m
}

// workload makes the operations of all clients: each client's from a source of
// its own, so that one seed asks for the same whatever the timing, but for
// what depends on values that a client saw.
type workload struct {
	mix    Mix
	keys   int
	values int          // how many values there are; 0: every one is new
	log    bool         // the object is a log: values are appended, positions asked for
	next   atomic.Int64 // the last new value
	length atomic.Int64 // of a log, as far as anybody knows
	taken  atomic.Int64 // elements that final reads have taken from queues
	added  atomic.Int64 // operations that were given a value
	vocabulary
	// sums: add adds a number, not an element. All are 1, since to find out which pending
	// adds of distinct numbers took effect is a subset-sum problem.
	sums bool

	writeStep string   // how a transaction writes
	pool      *keyPool // nil unless operations are transactions
}

func newWorkload(model string, c *Config) *workload {
	e := entryOf(model)
	w := &workload{mix: c.Mix, keys: c.Keys, values: c.Values, log: e.Traits.Workload.Positions, writeStep: e.Traits.Workload.WriteStep}
	w.vocabulary = vocabularyOf(e)
	_, w.sums = vocabularyOf(entryOf(cmp.Or(c.Model, model)))["increment"]
	if w.writeStep != "" {
		w.pool = newKeyPool(c.Keys)
	}
	return w
}

// keysUsed is the number of keys, including retired ones. The load must have ended.
func (w *workload) keysUsed() int {
	if w.pool != nil {
		return w.pool.used
	}
	return w.keys
}

// lastRead is the final read of a key.
func (w *workload) lastRead(f string, key int) Operation {
	switch {
	case w.pool != nil:
		return Operation{F: f, In: history.Array(readStep(keyName(key)))}
	case w.log:
		return Operation{F: f, Key: keyName(key), In: history.Int(0)}
	}
	return Operation{F: f, Key: keyName(key)}
}

// mayHoldMore reports whether a final read took one element, and should be repeated. A
// broken queue may never be empty.
func (w *workload) mayHoldMore(f string, r Result) bool {
	return w.role(f) == takes && isElement(r.Out) && w.taken.Add(1) <= 10*w.added.Load()
}

// isElement tells an element from the answers of an empty queue, and from a log's batch.
func isElement(v history.Value) bool {
	if text, ok := v.Str(); ok {
		return !strings.EqualFold(text, "empty")
	}
	_, ok := v.Int64()
	return ok
}

// wrote reports whether an operation that succeeded asked for a change, and was not
// turned down.
func (w *workload) wrote(op Operation, r Result) bool {
	if w.pool != nil {
		steps, _ := op.In.Elems()
		return slices.ContainsFunc(steps, func(step history.Value) bool {
			parts, _ := step.Elems()
			return parts[0] != history.String("r")
		})
	}
	role := w.role(op.F)
	return role != reads && role != looksUp && r.Out != history.False && (role != takes || isElement(r.Out))
}

// generator makes the operations of one client.
type generator struct {
	*workload
	rng  *rand.Rand
	seen map[string]history.Value // the value last seen, by key
}

func (w *workload) generator(seed, client uint64) *generator {
	return &generator{w, rand.New(rand.NewPCG(seed, client+1)), map[string]history.Value{}}
}

// keyName is the name of a key: k0, k1, ...
func keyName(i int) history.Value { return history.String("k" + strconv.Itoa(i)) }

func (g *generator) value() history.Value {
	g.added.Add(1)
	if g.values > 0 {
		return history.Int(g.rng.Int64N(int64(g.values)))
	}
	return history.Int(g.next.Add(1))
}

// element returns one of the values that were written last.
func (g *generator) element() history.Value {
	if g.values > 0 {
		return g.value()
	}
	return history.Int(max(1, g.next.Load()-g.rng.Int64N(int64(4*g.keys))))
}

// operation makes the next one.
func (g *generator) operation() Operation { return g.operationOf(g.pick()) }

// operationOf makes a call of f. A compare-and-set names the value that the client
// last saw under the key.
func (g *generator) operationOf(f string) Operation {
	if g.pool != nil {
		return g.transaction(f)
	}
	op := Operation{F: f, Key: keyName(g.rng.IntN(g.keys))}
	if g.log {
		return g.logOperation(op)
	}
	switch name, role := g.name(f), g.role(f); {
	case name == "cas" || f == "cas":
		from := g.seen[op.Key.Label()]
		if from == history.Absent { // never read, or read without an output
			from = history.Null
		}
		op.In = history.Array(from, g.value())
	case name == "append" || f == "append":
		op.In = history.String(g.value().Text() + " ")
	case g.sums && (name == "add" || name == "add-and-get"):
		op.In = history.Int(1)
	case role == writes:
		op.In = g.value()
	case (role == looksUp || role == removes) && g.vocabulary[f].In != "":
		op.In = g.element()
	}
	return op
}

// logOperation asks near the end of the log, where order is still open.
func (g *generator) logOperation(op Operation) Operation {
	switch g.name(op.F) {
	case "append":
		op.In = g.value()
	case "get", "read":
		length := g.length.Load()
		op.In = history.Int(max(0, length+2-g.rng.Int64N(8)))
	}
	return op
}

func (g *generator) pick() string {
	n := g.rng.IntN(g.mix.sum())
	for _, s := range g.mix {
		if n -= s.Parts; n < 0 {
			return s.F
		}
	}
	return ""
}

// saw keeps what an answer tells of a value.
func (g *generator) saw(op Operation, r Result) {
	if r.Outcome != history.OK {
		return
	}
	if g.log {
		if g.name(op.F) == "append" {
			g.length.Add(1)
		}
		return
	}
	key := op.Key.Label()
	switch name := g.name(op.F); {
	case g.role(op.F) == reads || name == "add":
		g.seen[key] = r.Out
	case g.role(op.F) == writes && name != "append":
		g.seen[key] = op.In
	case name == "cas" || op.F == "cas":
		if pair, ok := op.In.Elems(); ok && r.Out == history.True {
			g.seen[key] = pair[1]
		}
	}
}
