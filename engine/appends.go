package engine

// This file prunes the general search on a string that is appended to, such as one key of a store with get, put and
// append. It extends rule 5 of the package comment; pins.go calls it the rule of growing values.
//
// An append only makes the string longer. So a value that an unplaced operation still needs to read must have, as a
// prefix, either the current value or the value of an unplaced write. Call a needed value dependent if no unplaced
// write has a prefix of it: it depends on the current value. The search never makes a step after which the current
// value is not a prefix of every dependent value.
//
// For example, let the string be "a", let an unplaced read have returned "abc", and let no put be left. The search
// may then append "b", but not "c", because "ac" cannot grow into "abc".
//
// The needed values are sorted, so that all extensions of one string form a range. With prefix sums over the
// dependent ones, testing a step takes two binary searches and a few sums.

import (
	"sort"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// appendRule tracks which needed values are dependent, while a search places operations and takes them back.
type appendRule struct {
	// pins numbers the values, and calls such a number a cell. demand[x] is the cell that operation x must read and
	// write[x] the cell that it writes, or -1. needs[cell] counts the unplaced operations that must read the cell.
	*pins
	appends      spec.Appends             // Piece gives the string that an operation appends, and Text that of a token
	needed       []neededValue            // sorted by text
	indexPlusOne []int                    // by cell: its index in needed, plus one; 0: no operation needs it
	extensionsOf [][2]int                 // by operation: the range of needed that has the value it writes as a prefix
	dependent    algo.Sums                // by index in needed: 1 if it is dependent; Below(i) is the sum before index i
	ranges       map[int32]extensionRange // by state, for the states that the search has met
}

// extensionRange says that needed[from:to] are the values that start with some string, which has length bytes.
// length is -1 for a value that is no string.
type extensionRange struct{ from, to, length int }

// neededValue is a value that some completed operation must read.
type neededValue struct {
	text         string
	cell         int32
	prefixWrites int32 // unplaced writes whose value is a prefix of text
	dependent    bool  // an unplaced operation needs the value, and prefixWrites is 0
}

// newAppendRule returns nil unless the rule applies: there is one object, and each update either appends to it or
// writes a known value.
func (p *pins) newAppendRule(a spec.Appends, v *history.View) *appendRule {
	// exact has an entry for each object, which is true if all updates write known values, so that none appends.
	if a == nil || len(p.exact) != 1 || p.exact[0] {
		return nil
	}
	var writes []int32
	for x := range int32(v.N) {
		_, appends := a.Piece(x)
		switch {
		// These operations do not replace the string.
		case v.Read[x] || v.Idle != nil && v.Idle[x] || appends:
		case p.write[x] < 0:
			return nil
		default:
			writes = append(writes, x)
		}
	}
	g := &appendRule{pins: p, appends: a, indexPlusOne: make([]int, len(p.needs)), extensionsOf: make([][2]int, v.N)}
	g.ranges = map[int32]extensionRange{}
	for x, cell := range p.demand {
		if cell >= 0 && g.indexPlusOne[cell] == 0 {
			text, _ := a.Text(p.tokens.Demand(int32(x)))
			g.needed = append(g.needed, neededValue{text: text, cell: cell})
			g.indexPlusOne[cell] = 1 // only marks the cell as listed; the index is known after sorting
		}
	}
	algo.SortFunc(g.needed, func(a, b neededValue) int { return strings.Compare(a.text, b.text) })
	g.dependent = make(algo.Sums, len(g.needed))
	for i := range g.needed {
		g.indexPlusOne[g.needed[i].cell] = i + 1
		g.updateDependent(i)
	}
	for _, x := range writes {
		r := g.extensions(p.tokens.Write(x))
		g.extensionsOf[x] = [2]int{r.from, r.to}
		g.count(x, 1)
	}
	return g
}

// extensions returns the range of the values into which appends can turn the value of a token.
func (g *appendRule) extensions(token int32) extensionRange {
	prefix, isText := g.appends.Text(token)
	if !isText {
		// Nothing can be appended to a value that is no string, so the range has at most that value itself.
		// known returns the cell of a token in the only object, or -1.
		to := 0
		if cell := int(g.known(0, token)); 0 <= cell && cell < len(g.indexPlusOne) {
			to = g.indexPlusOne[cell]
		}
		return extensionRange{from: max(0, to-1), to: to, length: -1}
	}
	return g.narrow(extensionRange{to: len(g.needed)}, prefix)
}

// narrow returns the part of r whose values go on with piece.
func (g *appendRule) narrow(r extensionRange, piece string) extensionRange {
	rest := func(i int) string { return g.needed[i].text[r.length:] }
	from := r.from + sort.Search(r.to-r.from, func(i int) bool { return rest(r.from+i) >= piece })
	to := from + sort.Search(r.to-from, func(i int) bool { return !strings.HasPrefix(rest(from+i), piece) })
	return extensionRange{from: from, to: to, length: r.length + len(piece)}
}

// extensionsAfter is extensions for the state next, to which x leads from the state now. After an append it looks only
// at the piece, since to read the whole string each time would take the square of the number of appends.
func (g *appendRule) extensionsAfter(x, now, next int32) extensionRange {
	r, isKnown := g.ranges[next]
	if isKnown {
		return r
	}
	piece, isAppend := g.appends.Piece(x)
	if before, ok := g.ranges[now]; ok && isAppend && before.length >= 0 {
		r = g.narrow(before, piece)
	} else {
		r = g.extensions(g.tokens.Held(next))
	}
	g.ranges[next] = r
	return r
}

// count records that operation x was placed (n = -1) or is unplaced (n = 1). pins has already updated its own counts.
func (g *appendRule) count(x, n int32) {
	if cell := g.demand[x]; cell >= 0 {
		g.updateDependent(g.indexPlusOne[cell] - 1)
	}
	for i := g.extensionsOf[x][0]; i < g.extensionsOf[x][1]; i++ {
		g.needed[i].prefixWrites += n
		g.updateDependent(i)
	}
}

// updateDependent records whether needed[i] is dependent, after its counts have changed.
func (g *appendRule) updateDependent(i int) {
	a := &g.needed[i]
	dependent := g.needs[a.cell] > 0 && a.prefixWrites == 0
	switch {
	case dependent && !a.dependent:
		g.dependent.Add(i, 1)
	case !dependent && a.dependent:
		g.dependent.Add(i, -1)
	}
	a.dependent = dependent
}

// makesUnreachable reports whether placing x, which leads from the state now to next, leaves a dependent value that
// the new value is no prefix of.
func (g *appendRule) makesUnreachable(x, now, next int32) bool {
	r := g.extensionsAfter(x, now, next)
	from, to := r.from, r.to
	unreachable := g.dependent.Below(from) + g.dependent.Below(len(g.needed)) - g.dependent.Below(to)
	// A value that only x needs does not count, because x reads it in this very step.
	if cell := g.demand[x]; cell >= 0 && g.needs[cell] == 1 {
		if i := g.indexPlusOne[cell] - 1; g.needed[i].dependent && (i < from || i >= to) {
			unreachable--
		}
	}
	return unreachable > 0
}
