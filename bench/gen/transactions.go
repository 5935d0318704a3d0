package gen

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
)

// wholeStore reports whether one object holds all keys.
func (s Shape) wholeStore() bool {
	return slices.Contains([]string{"multi-register", "rw-register", "list-append", "bank"}, s.Model)
}

// maxAppends is the number of appends after which a list is replaced by a new one.
const maxAppends = 32

var readStep = history.String("r")

// store is registers or lists under transactions of one to four steps.
type store struct {
	lists   bool
	held    map[int][]history.Value // by key: all that was written
	retired map[int]int             // by slot: how many lists it has had
	written int32
}

func newStore(lists bool) object {
	return &store{lists: lists, held: map[int][]history.Value{}, retired: map[int]int{}}
}

func (s *store) change(m *maker, _ int32, op *call, happens bool) { s.transact(m, op, true, happens) }

func (s *store) look(m *maker, op *call) { s.transact(m, op, false, true) }

func (s *store) transact(m *maker, op *call, writes, happens bool) {
	var in, out []history.Value
	slots, verb := max(1, m.Keys), history.String("w")
	if s.lists {
		verb = history.String("append")
	}
	for range 1 + m.rng.IntN(4) {
		slot := m.rng.IntN(slots)
		k := slot + slots*s.retired[slot]
		key := history.Int(int64(k))
		if !writes || m.rng.IntN(2) == 0 {
			in, out = append(in, history.Array(readStep, key, history.Null)), append(out, history.Array(readStep, key, s.read(k)))
			continue
		}
		v := m.value(s.written)
		s.written++
		in, out = append(in, history.Array(verb, key, v)), append(out, history.Array(verb, key, v))
		if happens {
			s.held[k] = append(s.held[k], v)
		}
		if s.lists && len(s.held[k]) == maxAppends {
			s.retired[slot]++
		}
	}
	op.F, op.In, op.Out = "txn", history.Array(in...), history.Array(out...)
}

func (s *store) read(k int) history.Value {
	switch held := s.held[k]; {
	case s.lists:
		return history.Array(held...)
	case len(held) > 0:
		return held[len(held)-1]
	}
	return history.Null
}

// opening is a completed transaction whose first step is its only read of a key.
type opening struct {
	*call
	key, saw history.Value
	writes   bool // that key
}

func openingOf(op *call) (o opening, ok bool) {
	steps, _ := op.Out.Elems()
	for i, step := range steps {
		switch part, _ := step.Elems(); {
		case i == 0:
			o, ok = opening{call: op, key: part[1], saw: part[2]}, part[0] == readStep
		case part[1] == o.key:
			o.writes, ok = true, ok && part[0] != readStep
		}
	}
	return o, ok
}

// spoilTransaction makes a transaction of the second half read what an earlier one
// read and then overwrote. If it writes the key too, that is a lost update.
func (m *maker) spoilTransaction() bool {
	if m.Values > 0 && m.Model != "list-append" { // another write may explain it
		return false
	}
	overwriter := map[history.Value]opening{}
	for i := range m.h.Ops {
		o, ok := openingOf(&m.h.Ops[i])
		if !ok {
			continue
		}
		if w, ok := overwriter[o.key]; ok && i >= len(m.h.Ops)/2 && o.writes == m.Lost && (m.Lost || w.Return < o.Invoke) {
			steps, _ := o.Out.Elems()
			steps[0] = history.Array(readStep, o.key, w.saw)
			o.Out = history.Array(steps...)
			return true
		}
		if o.writes {
			overwriter[o.key] = o
		}
	}
	return false
}

// bank is accounts that start at 0.
type bank struct{ balance map[int64]int64 }

func (s Shape) accounts() int64 { return int64(max(2, s.Keys)) }

func field(name string, n int64) history.Member {
	return history.Member{Key: history.String(name), Value: history.Int(n)}
}

func (b *bank) change(m *maker, _ int32, op *call, happens bool) {
	from, amount := m.rng.Int64N(m.accounts()), 1+m.rng.Int64N(int64(cmp.Or(m.Values, 5)))
	to := (from + 1 + m.rng.Int64N(m.accounts()-1)) % m.accounts()
	op.F, op.In, op.Out = "transfer", record(field("from", from), field("to", to), field("amount", amount)), history.True
	if happens {
		b.balance[from] -= amount
		b.balance[to] += amount
	}
}

func (b *bank) look(m *maker, op *call) {
	var balances []history.Member
	for account := range m.accounts() {
		balances = append(balances, field(history.Int(account).Text(), b.balance[account]))
	}
	op.F, op.Out = "read", record(balances...)
}

func record(fields ...history.Member) history.Value {
	v, _ := history.Object(fields...) // the names differ
	return v
}

// integers are the fields of an object.
func integers(v history.Value) map[string]int64 {
	fields, _ := v.Members()
	byName := map[string]int64{}
	for _, f := range fields {
		name, _ := f.Key.Str()
		byName[name], _ = f.Value.Int64()
	}
	return byName
}

// staleBalances is the latest earlier read in which an account holds less than it
// can during op. For a lost update, it is the result of op with one unit missing.
func (m *maker) staleBalances(op *call) (history.Value, bool) {
	if m.Lost {
		balances, _ := op.Out.Members()
		n, _ := balances[0].Value.Int64()
		balances[0].Value = history.Int(n - 1)
		return record(balances...), true
	}
	least := map[string]int64{}
	for _, w := range m.h.Ops {
		if t := integers(w.In); w.F == "transfer" && w.Invoke <= op.Return {
			least[history.Int(t["from"]).Text()] -= t["amount"]
			if w.Outcome == history.OK && w.Return < op.Invoke {
				least[history.Int(t["to"]).Text()] += t["amount"]
			}
		}
	}
	for _, r := range slices.Backward(m.h.Ops) {
		if r.F != "read" || r.Return >= op.Invoke {
			continue
		}
		for account, n := range integers(r.Out) {
			if n < least[account] {
				return r.Out, true
			}
		}
	}
	return history.Absent, false
}

// additions makes Burst additions of even amounts up to two million, every second
// one pending, and then a read. If Stale, it finds an odd sum.
func (m *maker) additions() {
	sum := int64(0)
	for i := range m.Burst {
		by := 2 + 2*m.rng.Int64N(1_000_000)
		op := call{Process: i, F: "add", In: history.Int(by), Invoke: int64(i), Return: int64(100_000 + i)}
		if i%2 == 1 {
			op.Outcome = history.Info
		}
		if i%2 == 0 || m.rng.IntN(2) == 0 {
			sum += by
		}
		m.h.Ops = append(m.h.Ops, op)
	}
	if m.Stale {
		sum--
	}
	m.h.Ops = append(m.h.Ops, call{Process: m.Burst, F: "read", Out: history.Int(sum), Invoke: 200_000, Return: 200_010})
}
