package oracles

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/strictyaml"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/oracles/rule"
)

// part is one hint of a place: an integer or an array of integers.
type part struct {
	name string
	typ  rule.Type
}

// orderBy is a total preorder: every operation has a place, one hint or
// several, and lower places come first.
type orderBy struct {
	write, read []part // by kind; the same slice where kinds do not differ; no read: reads have no place
	byKind      bool
	ties        Ties
	soft        bool
	only        []string // nil: all operations
}

// ordering reads order_by and the keys that belong to it.
func (l *loader) ordering(root *strictyaml.Node) error {
	n := root.Get("order_by")
	if n == nil {
		for _, key := range []string{"strength", "ties", "only"} {
			if k := root.Get(key); k != nil {
				return l.At(k, "%s requires order_by", key)
			}
		}
		return nil
	}
	o := &orderBy{byKind: n.Form == strictyaml.Table}
	var err error
	if o.byKind {
		err = l.orderByKind(n, o)
	} else {
		o.write, err = l.parts(n)
		o.read = o.write
	}
	if err != nil {
		return err
	}
	strength, err := l.choice(root, "strength", "hard", "soft")
	if err != nil {
		return err
	}
	t, err := l.choice(root, "ties", namesOfTies...)
	if err != nil {
		return err
	}
	o.soft, o.ties = strength == 1, Ties(t)
	l.doc.orderBy = o
	if only := root.Get("only"); only != nil {
		o.only, err = l.names(only, "only")
	}
	return err
}

func (l *loader) orderByKind(n *strictyaml.Node, o *orderBy) (err error) {
	if err = l.KnownKeys(n, "order_by", "write", "read"); err != nil {
		return err
	}
	write, read := n.Get("write"), n.Get("read")
	if write == nil {
		return l.At(n, "order_by needs write, and read too if it orders reads")
	}
	if o.write, err = l.parts(write); err != nil || read == nil {
		return err
	}
	if o.read, err = l.parts(read); err != nil {
		return err
	}
	same := slices.EqualFunc(o.write, o.read, func(a, b part) bool { return l.sameType(a.name, b.name) })
	if !same {
		return l.At(read, "the write and read fields of order_by must have the same types")
	}
	return nil
}

// parts reads a field, or several in lexicographic order.
func (l *loader) parts(n *strictyaml.Node) ([]part, error) {
	fields := []*strictyaml.Node{n}
	if n.Form == strictyaml.List {
		fields = n.Items
	}
	if n.Form == strictyaml.Table || len(fields) == 0 {
		return nil, l.At(n, "order_by takes a field, a list of fields, or {write: field, read: field}")
	}
	var parts []part
	for _, f := range fields {
		name, typ, err := l.field(f, "order_by")
		if err != nil {
			return nil, err
		}
		if typ == rule.Str {
			return nil, l.At(f, "order_by needs integers or arrays of integers, but %s is a string; "+
				"declare how its numbers are written, such as time, gtid, hex/hex or int-int", name)
		}
		if typ == rule.Object {
			return nil, l.At(f, "order_by needs integers or arrays of integers, but %s is an object; for a vector clock, write the rule a.%[1]s < b.%[1]s", name)
		}
		if typ == rule.Position { // the sort gets its rank
			typ = rule.Int
		}
		parts = append(parts, part{name, typ})
	}
	return parts, nil
}

// names reads a list of operation names.
func (l *loader) names(n *strictyaml.Node, key string) (names []string, err error) {
	if n.Form != strictyaml.List || len(n.Items) == 0 {
		return nil, l.At(n, "%s must be a list of operation names, e.g. [append, put]", key)
	}
	for _, f := range n.Items {
		name, err := l.Word(f, "an operation's name")
		if err != nil {
			return nil, err
		}
		names = append(names, name)
	}
	return names, nil
}

// places finds every operation's place in one View.
type places struct {
	o       *orderBy
	v       *history.View
	columns [2][]*history.Column // of o.write and of o.read
	// byWriteHints marks the reads that get their place from the hints of a write, because they have no others. A
	// refused compare-and-set is a read, but has a log index like any write. It is nil if there are none.
	byWriteHints []bool
}

func newPlaces(o *orderBy, v *history.View) *places {
	p := &places{o: o, v: v}
	for kind, parts := range [][]part{o.write, o.read} {
		for _, q := range parts {
			p.columns[kind] = append(p.columns[kind], v.Hints[q.name])
		}
	}
	if o.byKind && v.Read != nil && !slices.Equal(o.write, o.read) {
		p.findReadsWithWriteHints()
	}
	return p
}

// findReadsWithWriteHints sets byWriteHints. If the order leaves reads out, it takes only those that tried to write.
func (p *places) findReadsWithWriteHints() {
	for i := range int32(p.v.N) {
		if !p.v.Read[i] || !complete(p.o.write, p.columns[0], i) {
			continue
		}
		if p.o.read == nil && !triedToWrite(p.v, i) || p.o.read != nil && complete(p.o.read, p.columns[1], i) {
			continue
		}
		if p.byWriteHints == nil {
			p.byWriteHints = make([]bool, p.v.N)
		}
		p.byWriteHints[i] = true
	}
}

// triedToWrite reports whether a read is a write that was refused, or that stored the value that it found.
func triedToWrite(v *history.View, read int32) bool {
	effect := v.Effect(read)
	return effect.Refused || rewrites(effect)
}

func (p *places) usesWriteHints(i int32) bool { return p.byWriteHints != nil && p.byWriteHints[i] }

// describe returns the hints that give operation i its place, such as "term 2 and index 7".
func (p *places) describe(i int32) string {
	parts, _ := p.at(i)
	return describeHints(p.v, i, partNames(parts))
}

// at returns the hints that give operation i its place.
func (p *places) at(i int32) ([]part, []*history.Column) {
	if p.o.byKind && p.v.Read[i] && !p.usesWriteHints(i) {
		return p.o.read, p.columns[1]
	}
	return p.o.write, p.columns[0]
}

func (p *places) has(i int32) bool {
	parts, columns := p.at(i)
	return complete(parts, columns, i)
}

// complete reports whether operation i has all these hints.
func complete(parts []part, columns []*history.Column, i int32) bool {
	for k, c := range columns {
		if _, isList := c.List(i); isList && parts[k].typ != rule.Int {
			continue
		}
		if _, isInt := c.Int(i); !isInt || parts[k].typ == rule.Ints {
			return false
		}
	}
	return true
}

// about reports whether the order is meant for operation i, whatever hints it has.
func (p *places) about(i int32) bool {
	parts, _ := p.at(i)
	return parts != nil && (p.o.only == nil || slices.Contains(p.o.only, p.v.FName[p.v.F[i]]))
}

// compare compares the places of two operations that have one.
func (p *places) compare(i, j int32) int {
	_, of := p.at(i)
	_, than := p.at(j)
	var x, y [1]int64
	for k, c := range of {
		if sign := slices.Compare(numbers(c, i, &x), numbers(than[k], j, &y)); sign != 0 {
			return sign
		}
	}
	return 0
}

// numbers returns the array that an operation holds, or else its integer, in one.
func numbers(c *history.Column, i int32, one *[1]int64) []int64 {
	if list, ok := c.List(i); ok {
		return list
	}
	one[0], _ = c.Int(i)
	return one[:]
}

// number sets at[i], for each of some operations that have a place, to an integer from 0
// to great that compares as the place does.
func (p *places) number(ops []int32, at []int64) {
	if p.asTheyAre(ops, at) || p.pack(ops, at) {
		return
	}
	ops = slices.Clone(ops)
	algo.Sort32Func(ops, p.compare)
	rank := int64(0)
	for k, i := range ops {
		if k > 0 && p.compare(ops[k-1], i) != 0 {
			rank++
		}
		at[i] = rank
	}
}

// asTheyAre is number where each place is such an integer already, as most are.
func (p *places) asTheyAre(ops []int32, at []int64) bool {
	for _, i := range ops {
		_, columns := p.at(i)
		n, ok := columns[0].Int(i)
		if at[i] = n; !ok || n < 0 || n > great || len(columns) > 1 {
			return false
		}
	}
	return true
}

// pack is number without a sort: the integers of a place become the digits of one. It
// fails if arrays differ in length, or the result would be too great.
func (p *places) pack(ops []int32, at []int64) bool {
	for _, i := range ops {
		at[i] = 0
	}
	var one [1]int64
	of := func(i int32, hint int) []int64 { _, columns := p.at(i); return numbers(columns[hint], i, &one) }
	room := uint64(great)
	for hint := 0; hint < len(p.o.write) && len(ops) > 0; hint++ {
		least := slices.Clone(of(ops[0], hint))
		most := slices.Clone(least)
		for _, i := range ops {
			digits := of(i, hint)
			if len(digits) != len(least) {
				return false
			}
			for d, n := range digits {
				least[d], most[d] = min(least[d], n), max(most[d], n)
			}
		}
		for d := range least {
			if uint64(most[d]-least[d]) >= room {
				return false
			}
			room /= uint64(most[d]-least[d]) + 1
		}
		for _, i := range ops {
			for d, n := range of(i, hint) {
				at[i] = at[i]*(most[d]-least[d]+1) + n - least[d]
			}
		}
	}
	return true
}

// clock turns the preorder into a clock. Places are numbered, so that nothing
// can overflow; at number n the kind that ties puts first reads 2n and the
// other 2n+1. Out and In agree, so nothing precedes itself.
func (p *places) clock(r *order.Rules) *order.Clock {
	o, v := p.o, p.v
	at, placed := make([]int64, v.N), make([]int32, 0, v.N)
	var missing lackingCount
	for i := range int32(v.N) {
		at[i] = order.InNever
		if !p.about(i) {
			continue
		}
		hasHints := p.has(i)
		if hasHints {
			placed = append(placed, i)
		}
		missing.add(v, i, !hasHints)
	}
	missing.note(r, o.names()+", so the oracle does not order them")
	p.noteUnusedNames(r)
	if missing.lacking > 0 && !o.soft {
		p.noteGaps(r)
		p.noteRewritesWithReadHints(r)
	}
	p.number(placed, at)
	for _, i := range placed {
		// A refused write may have repeated the number of an earlier write, so it never comes first on a tie.
		if at[i] *= 2; o.ties != Concurrent && (v.Read[i] == (o.ties == WriteBeforeRead) || p.usesWriteHints(i)) {
			at[i]++
		}
	}
	c := &order.Clock{Name: "order_by", Out: at, In: at, Reason: p.why}
	if len(placed) < v.N { // otherwise one column serves as both
		c.Out = slices.Clone(at)
		for i, t := range at {
			if t == order.InNever {
				c.Out[i] = order.OutNever
			}
		}
	}
	return c
}

// noteRewritesWithReadHints adds an omission to r if some rewrite has only the hints of a read, which do not place it.
func (p *places) noteRewritesWithReadHints(r *order.Rules) {
	hasOnlyReadHints := func(op int32) bool {
		return p.v.IsRewrite(op) && p.about(op) && !p.has(op) && complete(p.o.read, p.columns[1], op)
	}
	if p.v.Rewrite != nil && p.o.read != nil && slices.ContainsFunc(p.v.Positions(), hasOnlyReadHints) {
		r.Omit("some writes that keep the value, such as a successful cas from 1 to 1, have only the hints of a read; "+
			"record their positions as %s", inYAML(partNames(p.o.write)))
	}
}

// noteUnusedNames adds an unused rule to r if only lists no recorded name, or seems to misspell one. Any other
// name may be that of an operation which this run did not call.
func (p *places) noteUnusedNames(r *order.Rules) {
	isRecorded := func(name string) bool { return slices.Contains(p.v.FName, name) }
	names := slices.DeleteFunc(slices.Clone(p.o.only), isRecorded)
	if len(names) < len(p.o.only) {
		names = slices.DeleteFunc(names, func(name string) bool { return !p.resemblesUnlistedName(name) })
	}
	if len(names) == 0 || p.v.N == 0 {
		return
	}
	unused := order.UnusedRule{Rule: "order_by", Why: "no operation is named " + strings.Join(names, " or ")}
	unused.Statement = "order_by"
	if len(names) < len(p.o.only) {
		unused.Rule = "a part of order_by"
	}
	r.Unused = append(r.Unused, unused)
}

// resemblesUnlistedName reports whether name may be meant for recorded operations that only leaves out.
func (p *places) resemblesUnlistedName(name string) bool {
	for code, recorded := range p.v.FName {
		isAlias := p.v.CanonicalF != nil && p.v.CanonicalF[code] == name
		isNear := strings.HasPrefix(recorded, name) || rule.DidYouMean(name, []string{recorded}) != ""
		if (isAlias || isNear) && !slices.Contains(p.o.only, recorded) {
			return true
		}
	}
	return false
}

// asksReads reports whether the order depends on what a read is.
func (o *orderBy) asksReads() bool { return o.byKind || o.ties != Concurrent }

// noteGaps adds a gap to r if the order is meant for reads but none has a place, and likewise for writes.
func (p *places) noteGaps(r *order.Rules) {
	// If the order is limited to some operations, the user has chosen which kinds it leaves out.
	if p.o.only != nil {
		return
	}
	names := func(parts []part) string { return phrase.And(partNames(parts)) }
	noteGap(p.v, r, false, names(p.o.write), p.has)
	if p.o.read != nil {
		noteGap(p.v, r, true, names(p.o.read), func(i int32) bool {
			return p.has(i) && !(p.usesWriteHints(i) && triedToWrite(p.v, i))
		})
	}
}

// names names the hints for people.
func (o *orderBy) names() string {
	join := func(parts []part) string { return strings.Join(partNames(parts), " or ") }
	if o.read == nil {
		return join(o.write) + " (writes)"
	}
	if join(o.write) == join(o.read) {
		return join(o.write)
	}
	if len(o.write) > 1 || len(o.read) > 1 {
		list := func(parts []part) string { return strings.Join(partNames(parts), ", ") }
		return "a hint (writes need " + list(o.write) + "; reads need " + list(o.read) + ")"
	}
	return join(o.write) + " (writes) or " + join(o.read) + " (reads)"
}

// why says why operation a comes before operation b. It names the hints that are equal, and then the first that
// differs: "revision 40 < 41", or "both have term 2, and index 7 < applied 9". Later hints decide nothing.
func (p *places) why(a, b int32) string {
	partsA, columnsA := p.at(a)
	partsB, columnsB := p.at(b)
	var clauses []string
	for k := range partsA {
		valueA, _ := columnsA[k].Text(a)
		valueB, _ := columnsB[k].Text(b)
		hintA := partsA[k].name + " " + valueA
		hintB := partsB[k].name + " " + valueB
		sameName := partsA[k].name == partsB[k].name
		var bufferA, bufferB [1]int64
		// The texts of equal positions may differ, as those of one time in two zones do.
		equal := slices.Equal(numbers(columnsA[k], a, &bufferA), numbers(columnsB[k], b, &bufferB))
		switch {
		case valueA == valueB && sameName:
			clauses = append(clauses, "both have "+hintA)
		case equal:
			clauses = append(clauses, hintA+" equals "+hintB)
		case sameName:
			return joinClauses(clauses, hintA+" < "+valueB)
		default:
			return joinClauses(clauses, hintA+" < "+hintB)
		}
	}
	if p.o.ties == ReadBeforeWrite {
		return joinClauses(clauses, "on a tie the read comes first")
	}
	return joinClauses(clauses, "on a tie the write comes first")
}

// joinClauses returns "a, b, and final", or just final if there are no other clauses.
func joinClauses(clauses []string, final string) string {
	if len(clauses) == 0 {
		return final
	}
	return strings.Join(clauses, ", ") + ", and " + final
}
