package workload

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"sync/atomic"

	"pinyon/engine/history"
	"pinyon/harness/adapter"
)

// Claim is the part of a store's claim that decides which operations are made.
type Claim struct {
	Name     string // of the store, for messages
	Workload string // the name of a built-in workload; with any other, the operations are made from their names
	Model    string
	Ops      []string      // the operations that the store answers
	Read     string        // the one that reads a key at the end; "": none does
	Initial  history.Value // the initial state of the object; Absent: the model's own

	Generates []string // the operations that the adapter makes, by way of Generate
	Generate  func(adapter.Draft) (Operation, error)
	// MayDiscard says that the adapter does not rely on each operation that it generates being performed.
	MayDiscard bool
}

// Settings are what the user chooses about a workload.
type Settings struct {
	Model  string // the model at which the run is checked; "": the claimed one
	Mix    Mix
	Keys   int
	Nodes  int
	Values int // how many different values are written; 0: every one is new
	Seed   uint64
}

// Operation is what a client asks for.
type Operation struct {
	F   string // its name
	Key history.Value
	In  history.Value // Absent: none
}

// Result is what the client learned.
type Result struct {
	Outcome history.Outcome
	Out     history.Value // Absent: none
	Error   string
	Hints   []history.Hint
	Never   bool // it failed, and this node will never answer otherwise
	Served  bool // it failed only because the store's answer cannot be checked, which is no sign of an outage
}

// Workload makes the operations of all clients: each client's from a source of
// its own, so that one seed asks for the same whatever the timing, but for
// what depends on values that a client saw.
type Workload struct {
	row    builtinWorkload
	Claim  Claim
	seed   uint64
	mix    Mix
	Keys   int // how many keys are in use at a time
	nodes  int
	values int          // how many values there are; 0: every one is new
	next   atomic.Int64 // the last new value
	length atomic.Int64 // of a log, as far as anybody knows
	first  atomic.Int64 // the lowest revision that a write returned; 0: none did
	taken  atomic.Int64 // final reads that found more
	added  atomic.Int64 // operations that were given a value
	Vocabulary
	// sums: add adds a number, not an element. All are 1, since to find out which pending
	// adds of distinct numbers took effect is a subset-sum problem.
	addsNumbers bool

	WriteStep string   // how a transaction writes; "": operations are no transactions
	pool      *keyPool // nil unless keys are retired
}

// New returns the workload of one run.
func New(claim Claim, c Settings) *Workload {
	e := ModelEntry(claim.Model)
	w := &Workload{row: workloadOf(claim), Claim: claim, mix: c.Mix, Keys: c.Keys, nodes: c.Nodes, values: c.Values,
		seed: c.Seed, Vocabulary: VocabularyOf(e), WriteStep: e.Traits.Workload.WriteStep}
	_, w.addsNumbers = VocabularyOf(ModelEntry(cmp.Or(c.Model, claim.Model)))["increment"]
	if w.row.retiresKeys {
		w.pool = newKeyPool(c.Keys)
	}
	return w
}

func (w *Workload) answers(f string) bool { return slices.Contains(w.Claim.Ops, f) }

// KeysUsed is the number of keys that get a final read, including retired ones. The load
// must have ended.
func (w *Workload) KeysUsed() int {
	switch {
	case w.row.finalReadOf != "":
		return 1
	case w.pool != nil:
		return w.pool.used
	}
	return w.Keys
}

// Wrote reports whether an operation that succeeded asked for a change, and was not
// turned down.
func (w *Workload) Wrote(op Operation, r Result) bool {
	if w.WriteStep != "" {
		return writingSteps(op) != nil
	}
	role := w.Role(op.F)
	return role != Reads && role != LooksUp && r.Out != history.False && (role != Takes || isElement(r.Out))
}

// Generator makes the operations of one client, or the final reads at one node.
type Generator struct {
	*Workload
	script script
	client string
	number int // of the client, from 0
	rng    *rand.Rand
	seen   map[history.Value]history.Value // the value last seen, by key

	awaitsResult bool               // the latest operation is the adapter's, and Observe has yet to see it
	previous     *adapter.Completed // for the next draft
}

// Generator returns the generator of a client, given its number from 0 and its name.
func (w *Workload) Generator(number int, client string) *Generator {
	g := &Generator{Workload: w, client: client, number: number, seen: map[history.Value]history.Value{}}
	g.rng = rand.New(rand.NewPCG(w.seed, uint64(number)+1))
	if g.script = (basicScript{g}); w.row.script != nil {
		g.script = w.row.script(g)
	}
	return g
}

// key draws a key to read or write.
func (g *Generator) key(write bool) history.Value {
	slot := g.rng.IntN(g.Keys)
	if g.pool != nil {
		return g.pool.pick(slot, write)
	}
	return KeyName(slot)
}

func (g *Generator) value() history.Value {
	g.added.Add(1)
	if g.values > 0 {
		return history.Int(g.rng.Int64N(int64(g.values)))
	}
	return history.Int(g.next.Add(1))
}

// element returns one of the values that were written last.
func (g *Generator) element() history.Value {
	if g.values > 0 {
		return g.value()
	}
	return history.Int(max(1, g.next.Load()-g.rng.Int64N(int64(4*g.Keys))))
}

// Next makes the next operation. Only an adapter can fail to.
func (g *Generator) Next() (Operation, error) { return g.Make(g.pick()) }

// Make is Next for an operation named f, whatever the mix. It may make another that has to come first.
func (g *Generator) Make(f string) (Operation, error) {
	if slices.Contains(g.Claim.Generates, f) {
		return g.generated(f, g.key(true))
	}
	return g.script.nextOperation(f), nil
}

// CanPrefer reports false if Prefer always returns the operation that it is given.
func (g *Generator) CanPrefer() bool {
	return g.Claim.MayDiscard && len(g.Claim.Generates) > 0 && g.pool == nil
}

// Prefer looks for an operation that isWanted accepts, to perform in place of op, which Next has just made. Failing that,
// it returns any. It tries only those that the adapter generates, since a script relies on what it has made.
func (g *Generator) Prefer(op Operation, isWanted func(Operation) bool) (Operation, error) {
	const maxKeys = 16
	if !g.awaitsResult || !g.CanPrefer() {
		return op, nil
	}
	firstKey := g.rng.IntN(g.Keys)
	for _, i := range g.rng.Perm(len(g.mix)) { // a rare operation gets the same chance as a frequent one
		share := g.mix[i]
		if share.Parts == 0 || !slices.Contains(g.Claim.Generates, share.F) {
			continue
		}
		for offset := range min(g.Keys, maxKeys) {
			other, err := g.generated(share.F, KeyName((firstKey+offset)%g.Keys))
			if err != nil || isWanted(other) {
				return other, err
			}
		}
	}
	return g.Next() // an adapter expects the result of the operation that it generated last
}

// LastRead makes the next operation of a key's final read.
func (g *Generator) LastRead(f string, key int) (Operation, error) {
	if slices.Contains(g.Claim.Generates, f) {
		return g.generated(f, KeyName(key))
	}
	return g.script.finalRead(f, KeyName(key)), nil
}

// Observe lets the generator learn from the result of an operation, whatever its outcome.
func (g *Generator) Observe(op Operation, r Result) {
	g.script.observe(op, r)
	if g.awaitsResult && r.Outcome == history.OK {
		key, _ := op.Key.Str()
		made := adapter.Generated{F: op.F, Key: key, In: op.In.AppendText(nil)}
		g.previous = &adapter.Completed{Generated: made, Out: r.Out.AppendText(nil)}
	}
	g.awaitsResult = false
}

// NeedsSameConnection reports whether the client must not move to another node before op, which Next has just made.
func (g *Generator) NeedsSameConnection(op Operation) bool { return g.script.needsSameConnection(op) }

// Client returns the name and the number of the generator's client.
func (g *Generator) Client() (name string, number int) { return g.client, g.number }

// Progress says how far a successful operation has brought a final read. It must be called before Observe.
func (g *Generator) Progress(op Operation, r Result) Progress { return g.script.progress(op, r) }

// ScriptedRead is the claim's final read of a key as the script makes it, even if the adapter would make its own.
func (g *Generator) ScriptedRead(key history.Value) Operation {
	return g.script.finalRead(g.Claim.Read, key)
}

func (g *Generator) generated(f string, key history.Value) (Operation, error) {
	value, _ := g.value().Int64()
	draft := adapter.Draft{Client: g.client, F: f, Key: key.Label(), Value: value, Random: int64(g.rng.Int32())}
	draft.Previous = g.previous
	g.previous = nil
	g.awaitsResult = true
	return g.Claim.Generate(draft)
}

func (g *Generator) pick() string {
	n := g.rng.IntN(g.mix.sum())
	for _, s := range g.mix {
		if n -= s.Parts; n < 0 {
			return s.F
		}
	}
	return ""
}
