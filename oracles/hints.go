package oracles

// This file reads the hints of an oracle file by their declared types, before any part of the oracle is applied.
//
// All parts but the rules work on integers of 64 bits. They get a View in which a time or a hexadecimal number is its
// integer, and in which a position that is no such integer is its rank among the positions of the history. Ranks keep
// order and equality, but not distance, so whatever counts the entries between two hints must not use them. The rules
// get the recorded View, and read it themselves (package rule).

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/internal/notation"
	"pinyon/internal/phrase"
	"pinyon/oracles/rule"
)

// notationOf returns the notation of a field of the type Int or Position.
func (d *document) notationOf(name string) *notation.Notation {
	if pattern, ok := d.declared.Notations[name]; ok {
		return notation.Parse(pattern)
	}
	return notation.Int
}

// sortedHints returns the names of the hints that the parts other than the rules read.
func (d *document) sortedHints() []string {
	return slices.Compact(algo.Sorted(slices.Concat(partNames(d.unique), d.shardHints, d.comparedHints())))
}

// comparedHints returns those of sortedHints that may be compared with another hint, or by size. Of the others, unique
// and scope ask only whether two operations have the same.
func (d *document) comparedHints() []string {
	var names []string
	for _, o := range []*orderBy{d.orderBy, d.writeNumbers} {
		if o != nil {
			names = slices.Concat(names, partNames(o.write), partNames(o.read))
		}
	}
	if d.readsFrom != nil {
		names = append(names, d.readsFrom.write, d.readsFrom.read)
	}
	if d.staleness != nil {
		names = append(names, d.staleness.write, d.staleness.read)
	}
	if d.deps != nil {
		names = append(names, d.deps.replica, d.deps.inst, d.deps.seq, d.deps.pos)
	}
	return slices.Compact(algo.Sorted(names))
}

// counts reports whether the type of a field allows that the difference of two values is a number of entries.
func (d *document) counts(name string) bool {
	pattern := d.declared.Notations[name]
	return pattern == "" || pattern == "hex" || pattern == "gtid"
}

// countsEntries reports whether a part of d other than its gaps depends on the distance between two hints.
func (d *document) countsEntries() bool {
	return d.deps != nil || d.design.putsCount || d.staleness != nil && d.staleness.entries > 0
}

// readHints returns the View for the parts other than the rules, and the names of the hints that were ranked together.
func (d *document) readHints(v *history.View) (read *history.View, ranked []string) {
	if d.declared.Fields == nil {
		return d.readPrinted(v)
	}
	copied := *v
	copied.Hints = maps.Clone(v.Hints)
	isWide := func(name string) bool { return d.notationOf(name).FirstWide(v.Hints[name]) >= 0 }
	compared := d.comparedHints()
	var integers []string
	for _, name := range d.sortedHints() {
		switch typ, declared := d.declared.Fields[name]; {
		case declared && typ == rule.Int && !slices.Contains(compared, name) && isWide(name):
			notation.Rank(copied.Hints, []string{name}, d.notationOf) // on its own, so the others keep their distances
		case declared && typ == rule.Int:
			integers = append(integers, name)
		case typ == rule.Position:
			ranked = append(ranked, name)
		}
	}
	// One integer may be compared with another, so either all of them are ranked, or none.
	if !d.countsEntries() && slices.ContainsFunc(integers, isWide) {
		ranked = append(ranked, integers...)
		integers = nil
	}
	for _, name := range integers {
		if column := v.Hints[name]; column != nil {
			copied.Hints[name] = d.notationOf(name).Integers(column)
		}
	}
	notation.Rank(copied.Hints, ranked, d.notationOf)
	if f := d.readsFrom; f != nil && d.declared.Fields[f.write] == rule.Str {
		numberStrings(copied.Hints, slices.Compact([]string{f.write, f.read}))
	}
	return &copied, ranked
}

// numberStrings replaces the strings of the named hints by integers that keep only their equality. They count from 1
// in the order of appearance, so a name that is used again after a delete looks like a version that starts again.
func numberStrings(hints history.Columns, names []string) {
	numbers := map[string]int32{}
	for _, name := range names {
		column := hints[name]
		if column == nil {
			continue
		}
		hints[name] = column.WithInts(func(op int32) (int64, bool) {
			text, isString := column.Str(op)
			if !isString || saysNone(column, op) {
				return 0, false
			}
			number, _ := algo.Number(numbers, text)
			return int64(number) + 1, true
		})
	}
}

// withRecordedStrings undoes numberStrings, for the parts that compare strings themselves. To those, a word such as
// "null" is a name like any other.
func (d *document) withRecordedStrings(v, recorded *history.View) *history.View {
	f := d.readsFrom
	if f == nil || d.declared.Fields[f.write] != rule.Str {
		return v
	}
	copied := *v
	copied.Hints = maps.Clone(v.Hints)
	for _, name := range []string{f.write, f.read} {
		if column := recorded.Hints[name]; column != nil {
			copied.Hints[name] = column
		}
	}
	return &copied
}

// checkHints finds the first unreadable value of each declared hint. It returns it as an error if the hint has a
// notation. The other types have always taken such a value for a missing one, and files rely on that, so for them it
// adds the value to r, which makes it a warning.
func (d *document) checkHints(v *history.View, r *order.Rules) error {
	var need64Bits []string
	if d.countsEntries() {
		need64Bits = d.comparedHints()
	}
	for _, p := range d.rules {
		need64Bits = append(need64Bits, p.rule.Needs64Bits()...)
	}
	for _, name := range algo.SortedKeys(d.declared.Fields) {
		column := v.Hints[name]
		op, problem, advice := d.firstMisfit(v, name)
		if op < 0 && d.declared.Fields[name] == rule.Int && slices.Contains(need64Bits, name) {
			op = d.notationOf(name).FirstWide(column)
			problem = "does not fit in 64 bits"
			advice = "Such a number can be compared, but not used in arithmetic, deps, counts_changes or the " +
				"entries of staleness"
		}
		if op < 0 {
			continue
		}
		hint := order.UnreadableHint{Op: op, Index: v.Ops[op], Name: name, Problem: problem, Advice: advice}
		hint.Value = recordedText(column, op)
		if _, hasNotation := d.declared.Notations[name]; hasNotation {
			return &hint
		}
		r.Unreadable = append(r.Unreadable, hint)
	}
	return nil
}

// mayOrderByGTIDs reports whether d would take GTIDs in the named hint for the positions of one log. That includes the
// patterns that a user is likely to write for them.
func (d *document) mayOrderByGTIDs(name string) bool {
	pattern := d.declared.Notations[name]
	isLikely := slices.Contains([]string{"int-int-int", "skip-skip-int", "skip:int", "skip:skip-int"}, pattern)
	isGuessed := d.declared.Fields == nil && d.orderBy != nil && slices.Contains(d.comparedHints(), name)
	hasEpoch := d.orderBy != nil && len(d.orderBy.write) > 1 // another hint may tell the logs apart
	return pattern == "gtid" || !hasEpoch && (isLikely || isGuessed)
}

// checkGTIDs returns an error about the first GTID that d cannot compare with the earlier ones of its scope. To compare
// it anyway could hide a violation, or invent one.
func (d *document) checkGTIDs(v *history.View) error {
	names := algo.Filter(v.Hints.Names(), func(name string) bool {
		return !v.Hints[name].HasOnlyInts() && d.mayOrderByGTIDs(name)
	})
	logs := map[string]*gtidLog{}
	for op := range int32(v.N) {
		for _, name := range names {
			text, _ := v.Hints[name].Str(op)
			id, isGTID := notation.ParseGTID(text)
			if !isGTID {
				continue
			}
			group, isCompared := d.identity(v, op, d.shardHints)
			if !d.allKeys {
				group = v.KeyName[v.Key[op]]
			}
			if logs[group] == nil {
				logs[group] = &gtidLog{highest: id, serverOf: map[int64]int64{}}
			}
			typ := d.declared.Notations[name]
			problem, advice := logs[group].add(id, typ, v.Info[op], v.Read != nil && v.Read[op])
			if problem != "" && strings.HasSuffix(typ, "int") {
				advice += ". If the hint is no GTID, write decimal for the last int of its type"
			}
			if problem != "" && isCompared {
				hint := order.UnreadableHint{Op: op, Index: v.Ops[op], Name: name, Problem: problem, Advice: advice}
				hint.Value = recordedText(v.Hints[name], op)
				return &hint
			}
		}
	}
	return nil
}

// gtidLog remembers the GTIDs that an oracle compares with each other.
type gtidLog struct {
	highest  notation.GTID
	serverOf map[int64]int64 // by number
}

// add takes the next GTID, whose hint has the given type, and says what is wrong with it, if anything.
func (l *gtidLog) add(id notation.GTID, typ string, isPending, isRead bool) (problem, advice string) {
	const recordOneLog = "Record only the part for the UUID or domain of the writes. If they have several, as after " +
		"a failover of MySQL, check each by itself, or pass --oracle none"
	switch {
	case id.Log == "":
		return "is a GTID set with no single position, since it has holes, or several UUIDs, tags or domains",
			recordOneLog + ". To avoid holes, set replica_preserve_commit_order=ON"
	case typ == "int-int-int": // other stores print this too, so only a failover gives a GTID away
		if id.Log == l.highest.Log && id.Server < l.highest.Server && id.Number > l.highest.Number {
			return "looks like a GTID of MariaDB after a failover, whose server id says nothing about order",
				"Declare it as gtid"
		}
	case id.Log != l.highest.Log:
		return "is a GTID that cannot be compared with those of the UUID or domain " + l.highest.Log, recordOneLog
	case isPending: // its number may have gone to another write
		return "", ""
	case typ == "" && !isRead && id.Server > l.highest.Server && id.Number < l.highest.Number:
		return "goes back if it is a GTID, but forward if all its numbers count",
			"Declare it in an oracle file, as gtid or as int-int-int"
	case cmp.Or(l.serverOf[id.Number], id.Server) != id.Server && !strings.Contains(typ, "skip"):
		return fmt.Sprintf("repeats the number of a GTID of server %d, so the log has forked", l.serverOf[id.Number]),
			"A failover has lost transactions, or two servers took writes. To see what clients lost, pass --oracle none"
	}
	l.serverOf[id.Number] = id.Server
	if id.Number > l.highest.Number {
		l.highest = id
	}
	return "", ""
}

// firstMisfit returns the first operation whose hint is not of the declared type, or -1. It also says what is wrong
// with the value, and what to do.
func (d *document) firstMisfit(v *history.View, name string) (op int32, problem, advice string) {
	column := v.Hints[name]
	typ := d.declared.Fields[name]
	written := d.notationOf(name)
	for op := range int32(column.Len()) {
		_, unusable := column.Unusable(op)
		if !unusable && !column.Has(op) || fitsType(typ, written, column, op) || saysNone(column, op) {
			continue
		}
		problem = "is not " + typ.String()
		if written != notation.Int {
			problem = fmt.Sprintf("is not written as %s (such as %q)", written, written.Example())
		}
		text, _ := column.Text(op)
		advice = d.adviceOnType(v, name, text)
		return op, problem, advice + ". For an operation without the hint, record null or leave it out"
	}
	return -1, "", ""
}

// adviceOnType says how to declare a hint, of which text does not fit the present type.
func (d *document) adviceOnType(v *history.View, name, text string) string {
	texts := []string{text}
	what := "it"
	if pair := d.pairOf(name); pair[0] != pair[1] {
		what = "both " + pair[0] + " and " + pair[1]
		// A text such as 0 fits several types, of which only one may fit the other values too.
		for _, op := range v.Positions() {
			texts = append(texts, printedText(v.Hints[pair[0]], op), printedText(v.Hints[pair[1]], op))
		}
	}
	guess := notation.Guess(slices.DeleteFunc(texts, func(text string) bool { return text == "" })...)
	if guess == nil || guess.String() == d.notationOf(name).String() {
		return "Correct the type under fields, or the recording"
	}
	return fmt.Sprintf("If the store writes %s like that, declare %s as %s", name, what, guess)
}

// pairOf returns the hints of writes and of reads that must have one type, if the named hint is one of such a pair.
func (d *document) pairOf(name string) [2]string {
	var pairs [][2]string
	if o := d.orderBy; o != nil {
		for i := range o.read {
			pairs = append(pairs, [2]string{o.write[i].name, o.read[i].name})
		}
	}
	if d.readsFrom != nil {
		pairs = append(pairs, [2]string{d.readsFrom.write, d.readsFrom.read})
	}
	if d.staleness != nil {
		pairs = append(pairs, [2]string{d.staleness.write, d.staleness.read})
	}
	for _, pair := range pairs {
		if pair[0] != pair[1] && slices.Contains(pair[:], name) {
			return pair
		}
	}
	return [2]string{}
}

// fitsType reports whether the hint of op has the type typ. written is the notation of an integer or a position.
func fitsType(typ rule.Type, written *notation.Notation, column *history.Column, op int32) bool {
	if typ != rule.Int && typ != rule.Position {
		return typ.HeldBy(column, op)
	}
	if written == notation.Int && rule.Int.HeldBy(column, op) {
		return true
	}
	_, ok := written.KeyOf(column, op)
	return ok
}

// recordedText returns the hint of op for a message.
func recordedText(column *history.Column, op int32) string {
	const maxLength = 80
	text, _ := column.Text(op)
	if value, unusable := column.Unusable(op); unusable {
		text = value.Text()
	} else if _, isString := column.Str(op); isString {
		text = strconv.Quote(text)
	}
	return phrase.Printable(phrase.Clip(text, maxLength))
}

// numberOf returns the named hint of op as an integer, which two spellings of one position share. ok is false for a
// field that is declared as something else than a number, since "01" and "1" are different strings.
func (d *document) numberOf(v *history.View, op int32, name string) (n int64, ok bool) {
	if typ, declared := d.declared.Fields[name]; declared && typ != rule.Int && typ != rule.Position {
		return 0, false
	}
	return v.Hints[name].Int(op)
}

// identity returns a text that is equal for two operations exactly if they have the same values of the named hints.
// ok is false if op lacks one of them.
func (d *document) identity(v *history.View, op int32, names []string) (text string, ok bool) {
	var joined []byte
	for _, name := range names {
		column := v.Hints[name]
		if _, unusable := column.Unusable(op); unusable || !column.Has(op) {
			return "", false
		}
		if n, isInt := d.numberOf(v, op, name); isInt {
			joined = strconv.AppendInt(joined, n, 10)
		} else {
			value, _ := column.Text(op)
			joined = append(joined, value...)
		}
		joined = append(joined, 0)
	}
	return string(joined), true
}
