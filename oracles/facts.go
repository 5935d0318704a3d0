package oracles

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// unique says that a store gives out each value of the hints once: two
// acknowledged writes with the same one are a finding; within a key, unless
// allKeys.
func unique(allKeys bool, names ...string) func(*history.View, *order.Rules) error {
	return uniqueBut(allKeys, nil, names...)
}

// uniqueBut is unique without the operations of some names, to which the store
// gives no value of their own.
//
//go:noinline
func uniqueBut(allKeys bool, except []string, names ...string) func(*history.View, *order.Rules) error {
	return func(v *history.View, r *order.Rules) error {
		if v.Read == nil {
			return ErrCannotTell
		}
		if allDiffer(v, allKeys, names) {
			return nil
		}
		type value struct {
			key  int32
			num  int64  // of one hint that is an integer
			text string // of anything else
		}
		first := make(map[value]int32, v.N/2)
		for i := range int32(v.N) {
			if v.Read[i] || v.Info[i] || slices.Contains(except, v.FName[v.F[i]]) {
				continue
			}
			at := value{}
			n, number := v.Hints[names[0]].Int(i)
			if at.num = n; !number || len(names) > 1 {
				values, ok := hintTexts(v, i, names)
				if !ok {
					continue
				}
				at = value{text: strings.Join(values, "\x00") + "\x00"}
			}
			if !allKeys {
				at.key = v.Key[i]
			}
			if j, twice := first[at]; !twice {
				first[at] = i
			} else if !v.Siblings(j, i) { // the parts of one write, such as of a clear of all keys, share its hints
				values, _ := hintTexts(v, i, names)
				r.AddFinding(fmt.Sprintf("both writes were acknowledged with %s, which must be unique", pairsText(names, values)), j, i)
			}
		}
		return nil
	}
}

// hintTexts are the values of some hints of an operation that has all of them.
func hintTexts(v *history.View, i int32, names []string) (texts []string, ok bool) {
	for _, name := range names {
		text, ok := v.Hints[name].Text(i)
		if !ok {
			return nil, false
		}
		texts = append(texts, text)
	}
	return texts, true
}

func pairsText(names, values []string) string {
	var parts []string
	for k, n := range names {
		parts = append(parts, n+" "+values[k])
	}
	return strings.Join(parts, " and ")
}

// readsFrom says that the hint read of a read is the hint write of the write
// that it saw. The write comes before the read. It is a finding
//
//   - where the read returned what none of the writes so named wrote, and
//   - where grows (the hint orders the writes, so a value from before them has a
//     smaller one), and every write of what was returned was acknowledged with
//     another hint.
//
// Values are compared for the plain writes and reads of registers, by the
// names put, write, set and get, read.
type readsFrom struct {
	read, write string
	grows       bool
}

// writers are the writes of one key.
type writers struct {
	all   []int32
	named []int32                   // the acknowledged ones that have the hint, by it
	hints []int64                   // theirs
	near  int                       // where the last read found its write
	loose map[history.Value]bool    // what the others write
	wrote map[history.Value][]int32 // plain or cas, by what they wrote; see byValue
	plain bool                      // all of them are in wrote
}

//go:noinline
func (f *readsFrom) order(allKeys bool) func(*history.View, *order.Rules) error {
	return func(v *history.View, r *order.Rules) error {
		if v.Read == nil {
			return ErrCannotTell
		}
		hint := v.Hints[f.read]
		if hint == nil {
			return nil // no read names a write
		}
		keys, pairs := f.writers(v), make([][2]int32, 0, v.N/2)
		for i := range int32(v.N) {
			m, ok := hint.Int(i)
			if !ok || !v.Read[i] || v.Info[i] {
				continue
			}
			w := &keys[v.Key[i]]
			named := w.with(m)
			if len(named) == 1 {
				pairs = append(pairs, [2]int32{named[0], i})
			}
			f.contradiction(v, r, i, m, w, named)
		}
		edges, err := order.NewEdges(v.N, pairs, func(a, b int32) string {
			n, _ := hint.Int(b)
			return fmt.Sprintf("%s %d names the write with that %s", f.read, n, f.write)
		})
		if err != nil {
			return err
		}
		if len(pairs) > 0 {
			r.AddHard("reads_from", edges)
		}
		return nil
	}
}

// writers returns the writes by key.
func (f *readsFrom) writers(v *history.View) []writers {
	keys, hint, at := make([]writers, len(v.KeyName)), v.Hints[f.write], make([]int64, v.N)
	for k, ops := range v.Keys() {
		w := &keys[k]
		w.all, w.named = ops[:0], make([]int32, 0, len(ops)/2)
		for _, i := range ops {
			// A successful cas from a value to itself is read-only, yet a read may name it.
			rewrites := v.Read[i] && v.In != nil && v.Out != nil && v.Out.At(int(i)) != history.False && samePair(v.In.At(int(i)))
			if v.Read[i] && !rewrites || slices.Contains(readNames, v.FName[v.F[i]]) { // a read without an answer is no write
				continue
			}
			w.all = append(w.all, i)
			if n, ok := hint.Int(i); ok && !v.Info[i] && !rewrites {
				w.named, at[i] = append(w.named, i), n
			} else if value, known := written(v, i); known {
				if w.loose == nil {
					w.loose = map[history.Value]bool{}
				}
				w.loose[value] = true
			}
		}
		order.SortBy(w.named, at)
		w.hints = make([]int64, len(w.named))
		for j, i := range w.named {
			w.hints[j] = at[i]
		}
	}
	return keys
}

// with returns the acknowledged writes whose hint is m.
func (w *writers) with(m int64) []int32 {
	w.near = algo.CountLess(w.hints, w.near, m)
	end := w.near
	for end < len(w.hints) && w.hints[end] == m {
		end++
	}
	return w.named[w.near:end]
}

// byValue returns the writes of a value, unless it is unknown what some write stores. Few
// histories need that table.
func (w *writers) byValue(v *history.View, value history.Value) []int32 {
	if w.wrote == nil {
		w.wrote, w.plain = map[history.Value][]int32{}, true
		for _, i := range w.all {
			if stored, known := written(v, i); known && !v.Read[i] {
				w.wrote[stored] = append(w.wrote[stored], i)
			} else {
				w.plain = false
			}
		}
	}
	if !w.plain {
		return nil
	}
	return w.wrote[value]
}

// written returns the value that a plain write or a cas stores if it takes effect.
func written(v *history.View, i int32) (_ history.Value, known bool) {
	if plainWrite(v, i) {
		return v.In.At(int(i)), true
	}
	if v.In != nil && v.FName[v.F[i]] == "cas" {
		if pair, _ := v.In.At(int(i)).Elems(); len(pair) == 2 {
			return pair[1], true
		}
	}
	return history.Absent, false
}

func samePair(in history.Value) bool {
	pair, _ := in.Elems()
	return len(pair) == 2 && pair[0] == pair[1]
}

// readNames are the plain reads of registers.
var readNames = []string{"get", "read"}

func plainWrite(v *history.View, i int32) bool {
	return v.In != nil && v.In.At(int(i)) != history.Absent && slices.Contains([]string{"put", "write", "set"}, v.FName[v.F[i]])
}

func plainRead(v *history.View, i int32) bool {
	if v.In != nil && v.In.At(int(i)).Kind() == history.KindObject {
		return false // a query, such as etcd's range, returns more than the value
	}
	return v.Out != nil && v.Out.At(int(i)) != history.Absent && slices.Contains(readNames, v.FName[v.F[i]])
}

// contradiction looks for a finding about read i, whose hint m names some of the writes w.
func (f *readsFrom) contradiction(v *history.View, r *order.Rules, i int32, m int64, w *writers, named []int32) {
	if !plainRead(v, i) {
		return
	}
	saw := v.Out.At(int(i))
	if len(named) > 0 {
		right := func(x int32) bool { return !plainWrite(v, x) || v.In.At(int(x)) == saw }
		if !slices.ContainsFunc(named, right) {
			addWrongValue(r, named[0], i, fmt.Sprintf(
				"the read's %s %d names the write with %s %d, but it returned a different value", f.read, m, f.write, m))
		}
		return
	}
	if !f.grows || len(w.hints) == 0 || m < w.hints[0] || w.loose[saw] {
		return
	}
	wrote := w.byValue(v, saw)
	if len(wrote) == 0 {
		return
	}
	n, _ := v.Hints[f.write].Int(wrote[0])
	addWrongValue(r, wrote[0], i,
		fmt.Sprintf("the read returned the value written with %s %d, but its %s is %d", f.write, n, f.read, m))
}

// addWrongValue adds the finding that the hints of a write and a read disagree with their values.
func addWrongValue(r *order.Rules, write, read int32, words string) {
	r.Findings = append(r.Findings, order.Finding{Ops: []int32{write, read}, Words: words, AgainstValues: true})
}
