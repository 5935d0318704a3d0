package anomaly

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"pinyon/engine/history"
	"pinyon/internal/phrase"
)

// Duration writes nanoseconds with two or three digits: "78 us", "5.1 ms".
func Duration(ns int64) string {
	x, unit := float64(ns), "ns"
	for _, next := range []string{"us", "ms", "s"} {
		if x > -999.5 && x < 999.5 {
			break
		}
		x, unit = x/1000, next
	}
	decimals := 0
	if x > -10 && x < 10 {
		decimals = 1
	}
	return strings.TrimSuffix(strconv.FormatFloat(x, 'f', decimals, 64), ".0") + " " + unit
}

// Client writes the name of a process: "p3" for a number, else the name.
func Client(process string) string {
	if name, err := strconv.Unquote(process); err == nil {
		process = name
	}
	if process != "" && process[0] >= '0' && process[0] <= '9' {
		return "p" + process
	}
	return process
}

// Clip makes s readable (see history.Readable) and shortens it to n characters, at
// least 5. It keeps both ends, since long values often differ only in their last element.
func Clip(s string, n int) string { return phrase.Clip(history.Readable(s), n) }

// quoted is the length of recorded text in a sentence.
const quoted = 60

func quote(text string) string {
	if text = Clip(text, 2*quoted); strings.Contains(text, `"`) {
		return "'" + text + "'"
	}
	return `"` + text + `"`
}

func count(n int, one string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %ss", n, one)
}

func firstLine(s string) string {
	first, _, _ := strings.Cut(s, "\n")
	return first
}

// sentence gives a clause of ours a capital and a full stop.
func sentence(s string) string {
	r, n := utf8.DecodeRuneInString(s)
	return string(unicode.ToUpper(r)) + strings.TrimSuffix(s[n:], ".") + "."
}

// Places says where to find each operation: by its line, or by its id if lines do
// not tell them apart.
func Places(ops []Op) []string {
	byID, byLine := make([]string, len(ops)), make([]string, len(ops))
	seen := map[string]bool{"line 0": true}
	for i, op := range ops {
		byID[i], byLine[i] = fmt.Sprintf("op %d", op.ID), fmt.Sprintf("line %d", op.Line)
		if name := filepath.Base(op.File); op.File != "" && op.Line > 0 {
			if !strings.Contains(name, op.Node) {
				name = filepath.Join(filepath.Base(filepath.Dir(op.File)), name)
			}
			byLine[i] = fmt.Sprintf("%s:%d", name, op.Line)
		}
		seen[byLine[i]] = true
	}
	if len(seen) <= len(ops) {
		return byID
	}
	return byLine
}

// ref names x so that no other operation of the story is meant.
func (s *story) ref(x int32) string {
	e, v := s.e, s.e.v
	text := func(x int32) string { return quote(s.excerpt(e.textOf(x)).shortenTo(quoted * 3 / 2)) }
	name := text(x)
	others := last(s.ops, MaxOps)
	if len(e.core.ops) <= MaxOps/2 { // it will be drawn whole
		others = union(others, e.core.ops)
	}
	alike := filter(others, func(y int32) bool { return y != x && v.Key[y] == v.Key[x] && text(y) == name })
	if slices.ContainsFunc(s.ops, func(y int32) bool { return v.Key[y] != v.Key[x] }) {
		name += " on " + Clip(v.KeyName[v.Key[x]], quoted)
	}
	switch {
	case len(alike) == 0:
		return name
	case every(alike, func(y int32) bool { return v.Process[y] != v.Process[x] }):
		return name + " by " + e.client(x)
	}
	ops := []Op{describe(e.s, x, false)}
	for _, y := range without(others, []int32{x}) {
		ops = append(ops, describe(e.s, y, false))
	}
	return name + " (" + Places(ops)[0] + ")"
}

func (sc *scope) client(x int32) string {
	return Clip(Client(sc.v.ProcessName[sc.v.Process[x]]), quoted)
}

// is reports whether the model calls operation x by this verb.
func (sc *scope) is(x int32, verb string) bool { return sc.s.Verb != nil && sc.s.Verb(x) == verb }

// seen is the value that x found: its result, or the value that a
// compare-and-set expected. It is Absent in a typed history.
func (sc *scope) seen(x int32) history.Value {
	if !sc.hasValues() {
		return history.Absent
	}
	in, out := sc.values(x)
	if sc.registers == nil {
		return out
	}
	// The result may be a mere answer, such as true or a count of rows, so ask the model first.
	if value, ok := sc.registers.comparedWith(x); ok {
		return value
	}
	switch pair, _ := in.Elems(); {
	case sc.is(x, "delete"), history.IsConditional(sc.v.FName[sc.v.F[x]]) && !history.IsCas(sc.v.FName[sc.v.F[x]]):
		return history.Null // a delete and a put-if-absent ask whether the value is absent
	case sc.is(x, "exists"), sc.is(x, "replace"):
		return history.Null // and so do these
	case len(pair) == 2 && !sc.is(x, "swap") && !sc.is(x, "get-or-put"):
		return pair[0]
	case in != history.Absent && sc.is(x, "cas") && !history.IsConditional(sc.v.FName[sc.v.F[x]]): // compare-and-delete
		return in
	}
	return out
}

// valueText writes a value with its quotes, which may be the whole difference.
func valueText(v history.Value) string {
	if v == history.Absent {
		return "that value"
	}
	return Clip(v.Text(), quoted)
}

// valueText is the function of that name, keeping the part of v that matters.
func (s *story) valueText(v history.Value) string {
	if v == history.Absent {
		return valueText(v)
	}
	const verb = "= " // as if it were the result of an operation
	t := s.excerpt(verb + v.Text())
	return strings.TrimPrefix(t.shortenTo(len(verb)+quoted*3/2), verb)
}

// gap is the time from the return of a to the call of b, with a space after it;
// "" if the recorded times do not show one.
func (sc *scope) gap(a, b int32) string {
	if v := sc.v; !v.Untimed && !v.Info[a] && v.Invoke[b] > v.Return[a] {
		return Duration(v.Invoke[b]-v.Return[a]) + " "
	}
	return ""
}

// hardLink is the link of a, which precedes b.
func (sc *scope) hardLink(a, b int32) link {
	why := sc.reason(a, b)
	l := link{from: a, to: b, source: sourceOf(why)}
	switch l.source {
	case RealTime:
		l.why, l.short = startedAfter(sc.gap(a, b)), sc.gap(a, b)+"later"
	case Session:
		l.why, l.short = ranAfter(sc.client(a)), "same client"
	default:
		l.why, l.short = Clip(why.Name+": "+why.Why(a, b), 4*quoted), string(l.source)
	}
	return l
}

func valueLink(w, x int32) link {
	return link{from: w, to: x, source: Value, why: toName + " saw the value of " + fromName, short: "saw it"}
}

// closing is the link from x back to the operation that its result contradicts.
func closing(x, u int32, why string) link {
	return link{from: x, to: u, source: Value, why: why, short: "must come first", closes: true, missed: true}
}

// clause states a link, without a full stop.
func (s *story) clause(l link) string {
	a, b := s.ref(l.from), s.ref(l.to)
	switch {
	case l.source == RealTime:
		return fmt.Sprintf("%s returned %sbefore %s was called", a, s.e.gap(l.from, l.to), b)
	case l.source == Session:
		return fmt.Sprintf("%s ran %s before %s", s.e.client(l.from), a, b)
	case l.missed:
		return fmt.Sprintf("%s did not see %s", a, b)
	case l.source == Value:
		return fmt.Sprintf("%s saw %s", b, a)
	case l.source == Hinted:
		return fmt.Sprintf("The hints order %s before %s (oracle %s)", a, b, l.why)
	}
	return fmt.Sprintf("The level puts %s before %s (%s)", a, b, l.why)
}

// sayHidden states the links that a drawing in time does not show.
func (s *story) sayHidden(links []link) {
	for _, l := range links {
		if l.source != RealTime {
			s.context = append(s.context, s.clause(l)+".")
		}
	}
}

// lowerThe fits a clause into the middle of a sentence.
func lowerThe(clause string) string {
	if rest, ok := strings.CutPrefix(clause, "The "); ok {
		return "the " + rest
	}
	return clause
}
