package rule

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"math"
	"math/big"
	"math/rand/v2"
	"slices"
	"testing"

	"pinyon/engine/history"
	"pinyon/internal/testkit/effort"
)

var arithmeticRuns = flag.Int("rule.n", effort.Cases(4000, 40_000), "random rules with arithmetic and objects")

// exactOp is an operation as plain maps; a nil clock is missing.
type exactOp struct {
	ints  map[string]int64
	clock map[string]int64
}

// exact writes random rules together with their meaning, which it computes without bounds.
type exact struct {
	*rand.Rand
	ops    [2]exactOp // a and b
	name   string     // the value of the variable s
	failed bool       // a result did not fit, or a divisor was 0
	loops  bool       // s may be used
}

var entryNamesOfTests = []string{"n1", "n2", "7"}

func (g *exact) value() int64 {
	if g.IntN(25) == 0 {
		return []int64{math.MinInt64, math.MaxInt64, 1 << 32, -1 << 32}[g.IntN(4)]
	}
	return int64(g.IntN(5)) - 1
}

// term is an integer operand about the operation that side picks; nil is missing.
func (g *exact) term(depth int, side func() int) (string, func() *big.Int) {
	of := side()
	if depth == 0 || g.IntN(3) == 0 {
		return g.leaf(of, side())
	}
	lt, l := g.term(depth-1, side)
	rt, r := g.term(depth-1, side)
	if n := g.value(); g.IntN(3) == 0 && n != 0 {
		rt, r = fmt.Sprint(n), func() *big.Int { return big.NewInt(n) }
	}
	op := "++--*/%"[g.IntN(7)]
	if op == '-' && g.IntN(4) == 0 {
		lt, l, rt, r = "", func() *big.Int { return new(big.Int) }, lt, l
	}
	apply := map[byte]func(z, x, y *big.Int) *big.Int{'+': (*big.Int).Add, '-': (*big.Int).Sub, '*': (*big.Int).Mul, '/': (*big.Int).Quo, '%': (*big.Int).Rem}[op]
	return fmt.Sprintf("(%s %c %s)", lt, op, rt), func() *big.Int {
		x, y := l(), r()
		if x == nil || y == nil {
			return nil
		}
		if y.Sign() == 0 && (op == '/' || op == '%') || !apply(new(big.Int), x, y).IsInt64() {
			g.failed = true
			return nil
		}
		return apply(new(big.Int), x, y)
	}
}

func (g *exact) leaf(of, picker int) (string, func() *big.Int) {
	entry := func(index string, name func() (string, bool)) (string, func() *big.Int) {
		return fmt.Sprintf("%c.vc[%s]", "ab"[of], index), func() *big.Int {
			if k, ok := name(); ok && g.ops[of].clock != nil {
				return big.NewInt(g.ops[of].clock[k])
			}
			return nil
		}
	}
	switch k := g.IntN(8); {
	case g.loops && k < 5:
		return entry("s", func() (string, bool) { return g.name, true })
	case k == 5:
		return entry(`"n1"`, func() (string, bool) { return "n1", true })
	case k == 6:
		return entry(fmt.Sprintf("%c.x + 6", "ab"[picker]), func() (string, bool) {
			n, ok := g.ops[picker].ints["x"]
			g.failed = g.failed || n == math.MaxInt64
			return fmt.Sprint(n + 6), ok && n != math.MaxInt64
		})
	}
	field := []string{"x", "y"}[g.IntN(2)]
	return fmt.Sprintf("%c.%s", "ab"[of], field), func() *big.Int {
		if n, ok := g.ops[of].ints[field]; ok {
			return big.NewInt(n)
		}
		return nil
	}
}

// comparison compares two terms or two clocks. Unless mixed, each side is about one operation.
func (g *exact) comparison(mixed bool) (string, func() Tri) {
	op := []string{"<", "<=", ">", ">=", "==", "!="}[g.IntN(6)]
	holds := func(below, above bool) Tri {
		return triOf(map[string]bool{"<": below && !above, "<=": !above, ">": above && !below, ">=": !below, "==": !below && !above, "!=": below || above}[op])
	}
	left, right := g.IntN(2), g.IntN(2)
	if g.IntN(3) > 0 {
		right = 1 - left
	}
	if g.IntN(4) == 0 {
		return fmt.Sprintf("%c.vc %s %c.vc", "ab"[left], op, "ab"[right]), func() Tri {
			x, y := g.ops[left].clock, g.ops[right].clock
			if x == nil || y == nil {
				return Unknown
			}
			return holds(slices.ContainsFunc(entryNamesOfTests, func(k string) bool { return x[k] < y[k] }), slices.ContainsFunc(entryNamesOfTests, func(k string) bool { return x[k] > y[k] }))
		}
	}
	side := func(own int) func() int {
		if mixed {
			return func() int { return g.IntN(2) }
		}
		return func() int { return own }
	}
	lt, l := g.term(2, side(left))
	rt, r := g.term(1, side(right))
	return lt + " " + op + " " + rt, func() Tri {
		x, y := l(), r()
		if x == nil || y == nil {
			return Unknown
		}
		return holds(x.Cmp(y) < 0, x.Cmp(y) > 0)
	}
}

// rule is one or two comparisons, perhaps under a quantifier. g.failed is left set only by
// an instance that is not false anyway.
func (g *exact) rule(mixed bool) (string, func() Tri) {
	g.loops = g.IntN(2) == 0
	text, first := g.comparison(mixed)
	second := func() Tri { return True }
	if g.IntN(3) == 0 {
		var more string
		more, second = g.comparison(mixed)
		text += " && " + more
	}
	condition := func() Tri {
		before := g.failed
		t := min(first(), second())
		g.failed = before || g.failed && t != False
		return t
	}
	if !g.loops {
		return text, condition
	}
	of, mode := g.IntN(5)/4, []string{"all", "some", "at least 2 of", "at least majority of"}[g.IntN(4)]
	return fmt.Sprintf("%s s in %c.vc: %s", mode, "ab"[of], text), func() Tri {
		n, seen := len(g.ops[of].clock), map[Tri]int{}
		for g.name = range g.ops[of].clock {
			seen[condition()]++
		}
		switch want := map[string]int{"all": n, "some": 1, "at least 2 of": 2, "at least majority of": n/2 + 1}[mode]; {
		case n > 0 && seen[True] >= want:
			return True
		case n > 0 && n-seen[False] < want:
			return False
		}
		return Unknown
	}
}

func (g *exact) history(n int) (ops []exactOp, _ *history.View) {
	h := &history.Of[int, int]{}
	for range n {
		o, hints := exactOp{ints: map[string]int64{}}, []history.Hint(nil)
		for _, field := range []string{"x", "y"} {
			if g.IntN(8) > 0 {
				o.ints[field] = g.value()
				hints = append(hints, hint(field, history.Int(o.ints[field])))
			}
		}
		if g.IntN(8) > 0 {
			o.clock = map[string]int64{}
			for range g.IntN(5) {
				o.clock[entryNamesOfTests[g.IntN(3)]] = g.value()
			}
			var members []history.Member
			for _, name := range slices.Sorted(maps.Keys(o.clock)) {
				members = append(members, history.Member{Key: history.String(name), Value: history.Int(o.clock[name])})
			}
			clock, _ := history.Object(members...)
			hints = append(hints, hint("vc", clock))
		}
		ops, h.Ops = append(ops, o), append(h.Ops, history.Op[int, int]{Hints: hints})
	}
	return ops, history.NewView(h)
}

// A rule with arithmetic or objects means the same pair by pair and taken apart, and it is
// refused if any pair needs a result that does not exist.
func TestArithmeticTwin(t *testing.T) {
	effort.Slow(t)
	g := &exact{Rand: rand.New(rand.NewPCG(3, 4))}
	seen, apart, refused := map[Tri]int{}, 0, 0
	for range *arithmeticRuns {
		text, meaning := g.rule(g.IntN(4) == 0)
		ops, v := g.history(3)
		r, err := CompileRule(text, Fields{"x": Int, "y": Int, "vc": Object}, nil)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		b, err := r.Bind(v)
		if _, malformed := errors.AsType[*history.Error](err); malformed {
			refused++
			continue
		} else if err != nil {
			t.Fatal(err)
		}
		p, split := b.Parts()
		for k := range int32(9) {
			i, j := k/3, k%3
			g.ops, g.failed = [2]exactOp{ops[i], ops[j]}, false
			got, want := b.Eval(i, j), meaning()
			if got != want || g.failed || split && byParts(p, i, j) != (want == True) {
				t.Fatalf("%s on %v: got %v, want %v; the arithmetic fails: %v; taken apart: %v", text, g.ops, got, want, g.failed, split)
			}
			if seen[got]++; got == True {
				b.Why(i, j)
			}
		}
		if split {
			apart++
		}
	}
	t.Logf("%v, %d taken apart, %d refused", seen, apart, refused)
	if n := *arithmeticRuns; min(seen[True], seen[False], seen[Unknown]) < n/2 || apart < n/8 || refused < n/20 || refused > n/2 {
		t.Error("the twin hardly tested anything")
	}
}

func TestArithmeticFails(t *testing.T) {
	v := two([]history.Hint{hint("revision", history.Int(math.MaxInt64)), hint("index", history.Int(0))},
		[]history.Hint{hint("revision", history.Int(-2)), hint("index", history.Int(2))})
	for text, want := range map[string]string{
		"a.revision + 1 < b.revision":                     "a.revision + 1 overflows 64 bits on op 0: 9223372036854775807 + 1",
		"a.revision < 8 / b.index":                        "8 / b.index divides by zero on op 0: 8 / 0",
		"b.revision - a.revision > 1":                     "b.revision - a.revision overflows 64 bits if its operands are -2 and 9223372036854775807, which the history does not rule out",
		"a.revision - 1 < b.revision":                     "<nil>",
		"b.index - a.index > 1":                           "<nil>",
		"a.revision < 8 / b.index && b.index != 0":        "<nil>",
		`a.kind == "read" && a.revision + 1 < b.revision`: "<nil>",
		`b.kind == "read" && a.revision + 1 < b.revision`: "a.revision + 1 overflows 64 bits on op 0: 9223372036854775807 + 1",
	} {
		r, err := Compile(text, testFields)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := r.Bind(v); fmt.Sprint(err) != want {
			t.Errorf("%s:\ngot  %v\nwant %s", text, err, want)
		}
	}
}
