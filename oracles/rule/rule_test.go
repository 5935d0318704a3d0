package rule

import (
	"errors"
	"testing"

	"pinyon/engine/history"
)

var testFields = Fields{"revision": Int, "index": Int, "type": Int, "leader": Str, "seq": Ints, "deps": Ints, "replica": Int, "vc": Object}

var testLists = map[string][]int64{"xs": {0, 1}, "replicas": {0, 1, 2}}

// Every error of quantifiers, with its place.
var quantifierErrors = []struct{ text, want string }{
	{"all s in xs", "1:1: a quantifier has the form \"all s in xs: ...\", \"some s in xs: ...\" or \"at least 2 of s in xs: ...\", with a colon before the condition\n  all s in xs\n  ^"},
	{" all s of xs: a.seq[s] < 1", "1:2: a quantifier has the form \"all s in xs: ...\", \"some s in xs: ...\" or \"at least 2 of s in xs: ...\", with a colon before the condition\n   all s of xs: a.seq[s] < 1\n   ^"},
	{"all s in xs:", "1:13: the condition is empty\n  all s in xs:\n              ^"},
	{"all s in ys: a.seq[s] < 1", "1:10: unknown list ys (did you mean xs?); declare it under lists, e.g. {ys: [0, 1, 2]}\n  all s in ys: a.seq[s] < 1\n           ^"},
	{"all s in seq: a.seq[s] < 1", "1:10: unknown list seq (did you mean a.seq?); declare it under lists, e.g. {seq: [0, 1, 2]}\n  all s in seq: a.seq[s] < 1\n           ^"},
	{"all s in a.sqe: a.seq[s] < 1", "1:12: undeclared field sqe (did you mean seq?)\n  all s in a.sqe: a.seq[s] < 1\n             ^"},
	{"all s in c.seq: a.seq[s] < 1", "1:10: unknown name c: the two operations are a and b\n  all s in c.seq: a.seq[s] < 1\n           ^"},
	{"all s in a.revision: a.seq[s] < 1", "1:10: a.revision is an integer and has no elements\n  all s in a.revision: a.seq[s] < 1\n           ^"},
	{"all a in xs: a.seq[a] < 1", "1:5: a is an operation; choose another variable name\n  all a in xs: a.seq[a] < 1\n      ^"},
	{"all 1 in xs: a.seq[0] < 1", "1:5: 1 is not a valid variable name\n  all 1 in xs: a.seq[0] < 1\n      ^"},
	{"all s in xs: some s in xs: a.seq[s] < 1", "1:19: duplicate quantifier variable s\n  all s in xs: some s in xs: a.seq[s] < 1\n                    ^"},
	{"at least 0 of s in xs: a.seq[s] < 1", "1:10: 0 is not a count: expected a positive integer, majority or supermajority\n  at least 0 of s in xs: a.seq[s] < 1\n           ^"},
	{"at least 3 of s in xs: a.seq[s] < 1", "1:10: the list has 2 elements, so 3 is never reached\n  at least 3 of s in xs: a.seq[s] < 1\n           ^"},
	{"at least majorty of s in xs: a.seq[s] < 1", "1:10: majorty is not a count: expected a positive integer, majority or supermajority (did you mean majority?)\n  at least majorty of s in xs: a.seq[s] < 1\n           ^"},
	{"all s in xs: a.seq[t] < 1", "1:20: unknown name t: an operand is a field of a or b (e.g. a.t), an integer or a quoted string\n  all s in xs: a.seq[t] < 1\n                     ^"},
	{"all s in xs: a.sqe[s] < 1", "1:16: undeclared field sqe (did you mean seq?)\n  all s in xs: a.sqe[s] < 1\n                 ^"},
}

func TestQuantifierErrors(t *testing.T) {
	for _, c := range quantifierErrors {
		_, err := CompileRule(c.text, testFields, testLists)
		var e *Error
		if !errors.As(err, &e) {
			t.Errorf("%q: got %v, want an *Error", c.text, err)
		} else if err.Error() != c.want {
			t.Errorf("%q:\ngot\n%s\nwant\n%s", c.text, err, c.want)
		}
	}
}

func TestPlans(t *testing.T) {
	for text, want := range map[string]string{
		"a.revision < b.revision":                                                        "clock: one comparison",
		"a.kind == \"write\" && b.kind == \"read\"":                                      "clock: tests each operation separately",
		"a.leader == b.leader && b.revision >= a.index":                                  "clock: one comparison, among operations with the same leader",
		"a.revision < b.revision && a.index < b.index":                                   "dominance: 2 comparisons at once",
		"a.revision == b.index":                                                          "dominance: 1 comparison at once",
		"all s in xs: a.seq[s] < b.seq[s] && a.type == 1":                                "dominance: 1 comparison for each s",
		"at least 2 of s in replicas: a.seq[s] < b.seq[s] && a.seq[a.replica] < b.index": "dominance: 1 comparison for each s",
		"at most 2 of s in replicas: a.seq[s] < b.seq[s]":                                "pairs: at most cannot be decomposed",
		"all s in xs: all t in xs: a.seq[s] < b.seq[t]":                                  "pairs: it has several quantifiers",
		"a.revision < b.revision || a.index < b.index":                                   "clock: split at || into 2 rules: one comparison; one comparison",
		"a.revision < b.revision || a.index != b.index":                                  "pairs: it is a disjunction (||) that cannot be split into simple rules",
		"!(a.revision == b.revision)":                                                    "pairs: it is a negation",
		"!(a.revision < b.revision)":                                                     "clock: one comparison",
		"a.deps[b.replica] < b.index":                                                    "pairs: it is not a conjunction of comparisons with a on one side and b on the other",
		"a.revision + a.index < b.revision - 2 * b.index":                                "clock: one comparison",
		"a.revision / 8 == b.revision / 8 && a.index < b.index":                          "clock: one comparison, among operations with the same a.revision / 8",
		"a.vc < b.vc":                          "dominance: a comparison for each entry",
		"all s in a.vc: a.vc[s] < b.vc[s] + 1": "dominance: 1 comparison for each s",
		"b.revision - a.revision > 5":          "pairs: its arithmetic mixes a and b; with a on one side and b on the other it would be faster",
		"a.revision != b.revision":             "pairs: it is not a conjunction of comparisons with a on one side and b on the other",
	} {
		r, err := CompileRule(text, testFields, testLists)
		if err != nil {
			t.Fatal(err)
		}
		class, words := r.Plan()
		if got := class.String() + ": " + words; got != want {
			t.Errorf("%s:\ngot  %s\nwant %s", text, got, want)
		}
	}
}

// Every error of the grammar, with its place.
var errorCases = []struct{ text, want string }{
	{"", "1:1: the condition is empty\n  \n  ^"},
	{"a.revison < b.revision", "1:3: undeclared field revison (did you mean revision?)\n  a.revison < b.revision\n    ^"},
	{"a.knid == \"read\"", "1:3: undeclared field knid (did you mean kind?)\n  a.knid == \"read\"\n    ^"},
	{"a.nothingLikeIt == 1", "1:3: undeclared field nothingLikeIt\n  a.nothingLikeIt == 1\n    ^"},
	{"c.revision < b.revision", "1:1: unknown name c: the two operations are a and b\n  c.revision < b.revision\n  ^"},
	{"revision < b.revision", "1:1: unknown name revision: an operand is a field of a or b (e.g. a.revision), an integer or a quoted string\n  revision < b.revision\n  ^"},
	{"a.revision", "1:1: a.revision is not a condition: it is an integer; compare it with something\n  a.revision\n  ^"},
	{"1 < 2", "1:1: 1 < 2 compares two constants\n  1 < 2\n  ^"},
	{"a.leader + 1 < b.revision", "1:1: + needs integers, but this is a string\n  a.leader + 1 < b.revision\n  ^"},
	{"a.revision / (2 - 2) < 1", "1:1: a.revision / (2 - 2) divides by zero\n  a.revision / (2 - 2) < 1\n  ^"},
	{"a.index < 4294967296 * 4294967296", "1:11: 4294967296 * 4294967296 overflows 64 bits\n  a.index < 4294967296 * 4294967296\n            ^"},
	{"a.vc.n1 < 1", "1:6: write an entry of an object as a.vc[\"n1\"]\n  a.vc.n1 < 1\n       ^"},
	{"a.vc < 1", "1:6: a.vc is an object and 1 is an integer\n  a.vc < 1\n       ^"},
	{"a.vc[a.seq] < 1", "1:6: the name of an entry must be a string or an integer, but a.seq is an array of integers\n  a.vc[a.seq] < 1\n       ^"},
	{"len(a.seq) < 2", "1:1: a call is not allowed in a condition; " + supported + "\n  len(a.seq) < 2\n  ^"},
	{"*a.seq < 2", "1:1: a * is not allowed in a condition; " + supported + "\n  *a.seq < 2\n  ^"},
	{"a.seq[1:2] < 2", "1:1: a slice is not allowed in a condition; " + supported + "\n  a.seq[1:2] < 2\n  ^"},
	{"func(){} == 2", "1:1: a function is not allowed in a condition; " + supported + "\n  func(){} == 2\n  ^"},
	{"x{1} == 2", "1:1: a composite literal is not allowed in a condition; " + supported + "\n  x{1} == 2\n  ^"},
	{"a.(int) == 2", "1:1: a type assertion is not allowed in a condition; " + supported + "\n  a.(int) == 2\n  ^"},
	{"+1 < a.revision", "1:1: + is not allowed before an operand; " + supported + "\n  +1 < a.revision\n  ^"},
	{"!a.revision < 2", "1:1: ! binds more tightly than a comparison; write !(a.x < b.x)\n  !a.revision < 2\n  ^"},
	{"a.revision < b.revision < 3", "1:12: the result of a comparison cannot be compared; join comparisons with &&\n  a.revision < b.revision < 3\n             ^"},
	{"(a.revision < 2 && b.revision < 2) == 3", "1:17: a condition cannot be compared; parenthesize the comparison\n  (a.revision < 2 && b.revision < 2) == 3\n                  ^"},
	{"a.seq < b.seq", "1:1: seq is an array; compare its elements, such as a.seq[0]\n  a.seq < b.seq\n  ^"},
	{"a.revision[0] < 1", "1:11: a.revision is an integer and has no elements\n  a.revision[0] < 1\n            ^"},
	{"a.seq[0][1] < 1", "1:9: a.seq[0] is an integer and has no elements\n  a.seq[0][1] < 1\n          ^"},
	{"a.seq[-1] < 1", "1:7: index -1 must not be negative\n  a.seq[-1] < 1\n        ^"},
	{"a.seq[a.leader] < 1", "1:7: an index must be an integer, but a.leader is a string\n  a.seq[a.leader] < 1\n        ^"},
	{"a.revision == \"x\"", "1:12: a.revision is an integer and \"x\" is a string\n  a.revision == \"x\"\n             ^"},
	{"a.process == 1", "1:11: a.process is a string and 1 is an integer; strings need double quotes\n  a.process == 1\n            ^"},
	{"a.kind < \"write\"", "1:8: a kind supports only == and !=\n  a.kind < \"write\"\n         ^"},
	{"a.kind == b.kind", "1:11: a kind can only be compared with \"read\" or \"write\"\n  a.kind == b.kind\n            ^"},
	{"a.kind == \"raed\"", "1:11: a kind is \"read\" or \"write\" (did you mean read?)\n  a.kind == \"raed\"\n            ^"},
	{"a.in == b.revision", "1:6: a.in is a recorded value and b.revision is an integer; a recorded value can only be compared with a constant or another recorded value\n  a.in == b.revision\n       ^"},
	{"a.in < \"x\"", "1:6: only == and != can compare a recorded value with a string\n  a.in < \"x\"\n       ^"},
	{"a.leader == 'n'", "1:13: strings need double quotes\n  a.leader == 'n'\n              ^"},
	{"a.revision < 1.5", "1:14: 1.5 is not an integer; numbers must be 64-bit integers\n  a.revision < 1.5\n               ^"},
	{"a.revision < 010", "1:14: 010 would be octal; write it without the leading 0\n  a.revision < 010\n               ^"},
	{"a.revision < 9223372036854775808", "1:14: 9223372036854775808 does not fit in 64 bits\n  a.revision < 9223372036854775808\n               ^"},
	{"a.seq[0].x < 1", "1:1: only a.field and b.field can be selected\n  a.seq[0].x < 1\n  ^"},
	{"a.revision < b.revision // why", "1:25: a condition cannot contain a comment\n  a.revision < b.revision // why\n                          ^"},
	{"a.revision < 1; b.revision < 1", "1:15: a semicolon is not allowed in a condition; write several rules, or join them with ||\n  a.revision < 1; b.revision < 1\n                ^"},
	{"a.revision = b.revision", "1:12: expected '==', found '='\n  a.revision = b.revision\n             ^"},
	{"a.revision < 1 and b.revision < 1", "1:16: expected the end of the condition, found and (did you mean &&?)\n  a.revision < 1 and b.revision < 1\n                 ^"},
	{"a.revision <", "1:13: expected operand, found the end of the condition\n  a.revision <\n              ^"},
	{"a.leader == `x\ny`", "1:13: a string cannot contain a line break\n  a.leader == `x\n              ^"},
	{"a.revision < b.revision &&\n\ta.index << b.index", "2:10: << is not allowed in a condition; the arithmetic operators are + - * / %\n  \ta.index << b.index\n  \t        ^"},
	{"a.leader == \"é\" && a.indx < 1", "1:22: undeclared field indx (did you mean index?)\n  a.leader == \"é\" && a.indx < 1\n                       ^"},
	{"all s in xs: a.seq[s] < b.seq[s]", "1:1: quantifiers (all s in xs: ..., at least n of s in xs: ...) are not allowed here; " + supported + "\n  all s in xs: a.seq[s] < b.seq[s]\n  ^"},
	{" at least 2 of s in xs: a.seq[s] < b.seq[s]", "1:2: quantifiers (all s in xs: ..., at least n of s in xs: ...) are not allowed here; " + supported + "\n   at least 2 of s in xs: a.seq[s] < b.seq[s]\n   ^"},
}

func TestErrors(t *testing.T) {
	for _, c := range errorCases {
		_, err := Compile(c.text, testFields)
		var e *Error
		if !errors.As(err, &e) {
			t.Errorf("%q: got %v, want an *Error", c.text, err)
		} else if err.Error() != c.want {
			t.Errorf("%q:\ngot\n%s\nwant\n%s", c.text, err, c.want)
		}
	}
}

// two builds a View of two operations with the given hints.
func two(a, b []history.Hint) *history.View {
	h := &history.Of[int, int]{Ops: []history.Op[int, int]{
		{Process: 3, F: "put", Key: "x", Node: "n1", Invoke: 5, Return: 9, Hints: a},
		{Process: 4, F: "get", Key: "x", Invoke: 7, Outcome: history.Info, Hints: b},
	}}
	v := history.NewView(h)
	v.Read = []bool{false, true}
	v.In = history.NewValues(history.Int(7), history.Absent)
	v.Out = history.NewValues(history.String("seven"), history.Int(8))
	return v
}

func hint(name string, v history.Value) history.Hint { return history.Hint{Name: name, Value: v} }

func TestEval(t *testing.T) {
	list := func(ns ...int64) (v history.Value) {
		var vs []history.Value
		for _, n := range ns {
			vs = append(vs, history.Int(n))
		}
		return history.Array(vs...)
	}
	v := two([]history.Hint{hint("revision", history.Int(-5)), hint("type", history.Int(1)), hint("leader", history.String("n1")), hint("seq", list(4, 5, 6)), hint("replica", history.Int(1))},
		[]history.Hint{hint("revision", history.Int(6)), hint("leader", history.String("n2")), hint("seq", list(4)), hint("deps", list(9, 8))})
	cases := []struct {
		text string
		want Tri
	}{
		{"a.revision < b.revision", True}, {"a.revision <= b.revision", True}, {"a.revision > b.revision", False},
		{"a.revision >= b.revision", False}, {"a.revision == b.revision", False}, {"a.revision != b.revision", True},
		{"a.revision == -5", True}, {"a.revision == -0x5", True}, {"-9223372036854775808 < a.revision", True},
		{"a.type == 1", True}, {"b.type == 1", Unknown}, {"a.index == b.index", Unknown},
		{"a.leader == \"n1\"", True}, {"a.leader == `n1`", True}, {"a.leader < b.leader", True}, {"a.leader >= b.leader", False}, {"a.leader != b.leader", True},
		{"a.seq[2] == 6", True}, {"b.seq[2] == 6", Unknown}, {"a.seq[a.replica] == 5", True}, {"b.deps[a.replica] == 8", True},
		{"a.seq[b.replica] == 5", Unknown}, {"a.seq[a.seq[0]] == 5", Unknown}, {"a.seq[a.revision] == 5", Unknown},
		{"a.kind == \"write\"", True}, {"a.kind != \"write\"", False}, {"\"read\" == b.kind", True}, {"b.kind != \"write\"", True},
		{"a.f == \"put\" && b.f == \"get\"", True}, {"a.key == b.key", True}, {"a.process == \"3\"", True},
		{"a.node == \"n1\"", True}, {"b.node == \"n1\"", Unknown}, {"a.node != b.node", Unknown},
		{"a.invoke < b.invoke", True}, {"a.return == 9", True}, {"b.return == 9", Unknown}, {"b.return > a.return", Unknown},
		{"a.in == 7", True}, {"a.in < 8", True}, {"a.in != 7", False}, {"b.in == 7", Unknown}, {"a.in == \"7\"", False},
		{"a.out == \"seven\"", True}, {"a.out < 8", Unknown}, {"a.out == b.out", False}, {"a.in < b.out", True}, {"a.out != 7", True},
		{"!(a.revision < b.revision)", False}, {"!(a.index < 1)", Unknown}, {"((a.revision)) < (6)", True},
		{"a.revision < b.revision\n&& a.kind == \"write\"", True},
	}
	for _, c := range cases {
		r, err := Compile(c.text, testFields)
		if err != nil {
			t.Errorf("%s: %v", c.text, err)
			continue
		}
		b, err := r.Bind(v)
		if err != nil {
			t.Fatal(err)
		}
		if got := b.Eval(0, 1); got != c.want {
			t.Errorf("%s: got %v, want %v", c.text, got, c.want)
		}
	}
}

// Typed histories have no recorded values, and other columns may be missing.
func TestMissingColumns(t *testing.T) {
	v := two(nil, nil)
	v.In, v.Out, v.Read = nil, nil, nil
	for _, text := range []string{"a.in == 1", "a.out == b.out", "a.out < 1", "a.revision < 1", "a.leader == \"\"", "a.seq[0] == b.seq[0]"} {
		r, err := Compile(text, testFields)
		if err != nil {
			t.Fatal(err)
		}
		b, err := r.Bind(v)
		if err != nil {
			t.Fatal(err)
		}
		if got := b.Eval(0, 1); got != Unknown {
			t.Errorf("%s: got %v, want unknown", text, got)
		}
	}
	r, _ := Compile("a.in == 1 || !(b.kind == \"read\")", testFields)
	if _, err := r.Bind(v); !errors.Is(err, ErrCannotTell) {
		t.Errorf("got %v, want ErrCannotTell", err)
	}
}

func TestKleene(t *testing.T) {
	// T, F, U as conditions over an operation with revision 1 and no index.
	text := map[Tri]string{True: "a.revision == 1", False: "a.revision != 1", Unknown: "a.index == 1"}
	and := [3][3]Tri{{False, False, False}, {False, Unknown, Unknown}, {False, Unknown, True}}
	or := [3][3]Tri{{False, Unknown, True}, {Unknown, Unknown, True}, {True, True, True}}
	v := two([]history.Hint{hint("revision", history.Int(1))}, nil)
	eval := func(s string) Tri {
		r, err := Compile(s, testFields)
		if err != nil {
			t.Fatal(err)
		}
		b, _ := r.Bind(v)
		return b.Eval(0, 1)
	}
	for x := False; x <= True; x++ {
		if got := eval("!(" + text[x] + ")"); got != True-x {
			t.Errorf("!%v: got %v", x, got)
		}
		for y := False; y <= True; y++ {
			if got := eval(text[x] + " && " + text[y]); got != and[x][y] {
				t.Errorf("%v && %v: got %v", x, y, got)
			}
			if got := eval(text[x] + " || " + text[y]); got != or[x][y] {
				t.Errorf("%v || %v: got %v", x, y, got)
			}
		}
	}
}

func TestWhy(t *testing.T) {
	v := two([]history.Hint{hint("revision", history.Int(40)), hint("index", history.Int(1)), hint("leader", history.String("n1"))},
		[]history.Hint{hint("revision", history.Int(41)), hint("leader", history.String("n2"))})
	for text, want := range map[string]string{
		"a.revision < b.revision":                          "a.revision < b.revision: 40 < 41",
		"a.kind == \"write\" && a.revision  <\nb.revision": "a.kind == \"write\" && a.revision < b.revision: 40 < 41",
		"a.index < b.index || a.revision < b.revision":     "a.index < b.index || a.revision < b.revision: 40 < 41",
		"!(a.revision >= b.revision || a.index == 7)":      "!(a.revision >= b.revision || a.index == 7): 40 < 41, 1 != 7",
		"a.leader != b.leader && a.in != b.out":            "a.leader != b.leader && a.in != b.out: \"n1\" != \"n2\", 7 != 8",
		"a.kind == \"write\" && b.kind == \"read\"":        "a.kind == \"write\" && b.kind == \"read\"",
	} {
		r, err := Compile(text, testFields)
		if err != nil {
			t.Fatal(err)
		}
		b, _ := r.Bind(v)
		if got := b.Why(0, 1); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestDidYouMean(t *testing.T) {
	for name, want := range map[string]string{"revison": " (did you mean revision?)", "Revision": " (did you mean revision?)", "x": "", "zebra": "", "kidn": " (did you mean kind?)"} {
		if got := DidYouMean(name, []string{"revision", "kind", "write"}); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func bench(tb testing.TB, text string) func(a, b int32) Tri {
	r, err := CompileRule(text, testFields, testLists)
	if err != nil {
		tb.Fatal(err)
	}
	list := history.Array(history.Int(1), history.Int(2))
	h := func(n int64) []history.Hint {
		return []history.Hint{hint("revision", history.Int(n)), hint("seq", list), hint("replica", history.Int(n%2)), hint("leader", history.String("n1"))}
	}
	b, err := r.Bind(two(h(40), h(41)))
	if err != nil {
		tb.Fatal(err)
	}
	return b.Eval
}

func TestEvalAllocatesNothing(t *testing.T) {
	for _, text := range []string{"a.revision < b.revision", "a.kind == \"write\" && a.seq[0] < b.seq[a.replica] && a.leader == b.leader",
		"!(a.in == 7) || a.in < b.in || a.out == \"x\" || a.key == b.key && a.return < 3",
		"all s in xs: a.seq[s] < b.seq[s]", "some s in a.seq: a.seq[s] < b.seq[s] && a.leader == b.leader",
		"at least supermajority of s in a.seq: a.seq[s] <= b.seq[s]", "at most 1 of s in xs: a.seq[s] < b.seq[s]",
		"all s in xs: some t in b.seq: a.seq[s] < b.seq[t]"} {
		eval := bench(t, text)
		if n := testing.AllocsPerRun(100, func() { eval(0, 1); eval(1, 0) }); n > 0 {
			t.Errorf("%s: %v allocations", text, n)
		}
	}
}

func BenchmarkEval(b *testing.B) {
	for _, text := range []string{"a.revision < b.revision", "a.revision < 7", "a.seq[0] < b.seq[a.replica]",
		"a.kind == \"write\" && b.kind == \"read\" && a.revision < b.revision", "all s in xs: a.seq[s] < b.seq[s]"} {
		b.Run(text, func(b *testing.B) {
			eval := bench(b, text)
			for b.Loop() {
				eval(0, 1)
			}
		})
	}
}

func FuzzCompile(f *testing.F) {
	for _, c := range errorCases {
		f.Add(c.text)
	}
	f.Add("!(a.kind == \"read\" && a.in < b.out) || a.deps[b.replica] >= -7")
	v := two(nil, nil)
	f.Fuzz(func(t *testing.T, text string) {
		r, err := CompileRule(text, testFields, testLists)
		if err != nil {
			_ = err.Error()
			return
		}
		b, err := r.Bind(v)
		if err != nil {
			t.Fatal(err)
		}
		b.Eval(0, 1)
		b.Why(1, 0)
		b.Parts()
		r.Plan()
	})
}

// CompileRule is Compile for a rule with quantifiers over the given lists.
func CompileRule(text string, fields Fields, lists map[string][]int64) (*Rule, error) {
	c := &compiler{text: text, noun: "a condition", instead: instead, fields: fields, lists: lists}
	return c.compile()
}
