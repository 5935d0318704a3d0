package follow

// Some rules compare two operations however far apart they are: ids must differ, a process has one client, makes
// one call at a time and none after a timeout, and an oracle may say that a hint is unique or names a write. The check
// of a window applies them only within that window. This file remembers enough of the discarded operations to notice a
// new one that may break such a rule. The stream cannot show the two together, so it warns, and gives no pass.

import (
	"cmp"
	"fmt"
	"hash/maphash"
	"maps"
	"math/bits"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// warnOfDiscarded records that something cannot be checked without discarded operations. Only the first such doubt is
// kept. There is none as long as the window is the whole history.
func (s *stream) warnOfDiscarded(format string, args ...any) {
	if !s.totals.Partial || remark.NeedsDiscarded.In(s.remarks.warnings) {
		return
	}
	text := fmt.Sprintf(format, args...) + "; check the finished history without --follow"
	s.notify("this cannot pass: " + text)
	s.remarks.warnings = append(s.remarks.warnings,
		remark.NeedsDiscarded.Warning("some operations were not compared with discarded ones", text))
}

// noteID remembers the id of a new operation of f, whose call is l.
func (s *stream) noteID(f *inputFile, l *line) {
	id := number{value: l.id}
	if f.ids.has(id) || f.ids.mayHaveForgotten(id) {
		s.warnOfDiscarded("%s:%d: a discarded operation may have had the id %d too", f.path, l.number, l.id)
	}
	f.ids.add(id)
}

// idInFile returns the id that operation i of h has in its whole file. call is its line. The parser has given an
// operation without an id its position in the window instead.
func idInFile(h *history.Raw, i int, call *line) int64 {
	if h.ID(i) == int64(i) && !call.statesID() {
		return call.opNumber - 1
	}
	return h.ID(i)
}

// pastProcesses is what the operations that have left the window say about the processes of a file.
type pastProcesses struct {
	active  map[history.Value]pastProcess
	retired numberSet // the processes that have had a timeout

	// Whenever active has grown to forgetAt entries, it loses the processes that were free before forgottenUntil.
	forgottenUntil int64
	forgetAt       int
}

type pastProcess struct {
	busyUntil int64 // its latest return, or history.Never if a call is still open
	client    history.Value
}

func newPastProcesses() pastProcesses {
	return pastProcesses{active: map[history.Value]pastProcess{}, forgottenUntil: longAgo, forgetAt: 1 << 16}
}

func processNumber(process history.Value) number {
	if n, isInt := process.Int64(); isInt {
		return number{value: n}
	}
	return number{value: hashOf(process.Text())}
}

// noteLeaving remembers the process of a line that leaves the window.
func (s *stream) noteLeaving(l *line) {
	if l.process == history.Absent {
		return
	}
	past := &s.files[l.file].processes
	if l.end == history.Never && !l.overdue {
		past.retired.add(processNumber(l.process))
		delete(past.active, l.process)
	} else if p, known := past.active[l.process]; !known || p.busyUntil < l.end {
		past.active[l.process] = pastProcess{busyUntil: l.end, client: cmp.Or(l.client, p.client)}
	}
	if len(past.active) >= past.forgetAt {
		past.forgottenUntil = max(past.forgottenUntil, s.present()-int64(s.longestCall()))
		maps.DeleteFunc(past.active, func(_ history.Value, p pastProcess) bool { return p.busyUntil < past.forgottenUntil })
		past.forgetAt = max(past.forgetAt, 2*len(past.active))
	}
}

// checkProcess warns if the process of the new call l was not free at the time of that call, or had another client.
func (s *stream) checkProcess(f *inputFile, l *line, call int64) {
	if l.process == history.Absent {
		return
	}
	past := &f.processes
	process := processNumber(l.process)
	p, known := past.active[l.process]
	if !known {
		p.busyUntil = past.forgottenUntil
	}
	if l.client != history.Absent && p.client != history.Absent && l.client != p.client {
		s.warnOfDiscarded("%s:%d: process %s had another client in a discarded operation",
			f.path, l.number, phrase.Printable(l.process.Label()))
	}
	isRetired := past.retired.has(process) || !known && past.retired.mayHaveForgotten(process)
	if isRetired || call+s.skew < p.busyUntil { // a clock may step back within its error
		s.warnOfDiscarded("%s:%d: process %s makes a call while a discarded one may be pending or in flight",
			f.path, l.number, phrase.Printable(l.process.Label()))
	}
}

// checkHints compares the hints of the newly completed operations of c with those of all earlier ones, for each
// statement of an oracle that needs this.
func (s *stream) checkHints(c *windowCheck) {
	v := c.plainSubject.View
	callLine := func(x int32) *line { return c.window.callLine(c.windowOp(x)) }
	if len(c.Definitions.Oracles) == 0 {
		return
	}
	earlier, fresh := c.completedOps()
	for i := range c.Definitions.Oracles {
		oracle := &c.Definitions.Oracles[i]
		isUnanchored := func(x int32) bool {
			group := groupOf(v, oracle, x)
			return s.unanchored.has(group) || s.unanchored.mayHaveForgotten(group)
		}
		if s.unanchored.recent != nil {
			if at := slices.IndexFunc(fresh, isUnanchored); at >= 0 {
				l := callLine(fresh[at])
				s.warnOfDiscarded("%s:%d: these hints cannot be compared with some that were discarded (oracle %s)",
					s.files[l.file].path, l.number, oracle.Name)
			}
		}
		for _, statement := range oracle.Statements {
			if !statement.ReachesFarBack {
				continue
			}
			hints := hintsOfStatement{view: v, oracle: oracle, statement: statement}
			if x, found := s.findRecurring(hints, earlier, fresh); found {
				l := callLine(x)
				s.warnOfDiscarded("%s:%d: a discarded operation may have had the same hint, which could break %q of oracle %s",
					s.files[l.file].path, l.number, statement.Text, oracle.Name)
			}
		}
	}
	for _, x := range fresh {
		callLine(x).hintsRemembered = true
	}
}

// noteUnanchored records that no operation is left with which to compare later hints of the group of x. That does no
// harm if the group has no more operations, like the replication id of a Redis before a failover.
func (s *stream) noteUnanchored(c *windowCheck, x int32) {
	for i := range c.Definitions.Oracles {
		s.unanchored.add(groupOf(c.plainSubject.View, &c.Definitions.Oracles[i], x))
	}
}

// groupOf returns a number that x shares with all operations with which the oracle may compare it.
func groupOf(v *history.View, oracle *order.Oracle, x int32) number {
	shard, _ := hintsOfStatement{view: v}.text(x, oracle.ShardHints)
	if !oracle.AllKeys {
		shard += v.KeyName[v.Key[x]]
	}
	return number{value: hashOf(oracle.Name + " " + shard)}
}

// completedOps splits the completed operations of the View of c by whether checkHints has seen them.
func (c *windowCheck) completedOps() (earlier, fresh []int32) {
	v := c.plainSubject.View
	for x := range int32(v.N) {
		switch {
		case v.Info[x]:
		case c.window.callLine(c.windowOp(x)).hintsRemembered:
			earlier = append(earlier, x)
		default:
			fresh = append(fresh, x)
		}
	}
	return earlier, fresh
}

// findRecurring returns one of the fresh operations whose hints have occurred before, but not among the earlier
// operations of the window, with which the check has compared it. It remembers the hints of all fresh operations.
func (s *stream) findRecurring(hints hintsOfStatement, earlier, fresh []int32) (recurring int32, found bool) {
	name := hints.oracle.Name + " " + hints.statement.Text
	if s.pastHints[name] == nil {
		s.pastHints[name] = &numberSet{}
	}
	past := s.pastHints[name]
	inWindow := make(map[number]bool, len(earlier)+len(fresh))
	for _, x := range earlier {
		if n, ok := hints.of(x); ok {
			inWindow[n] = true
		}
	}
	for _, x := range fresh {
		n, ok := hints.of(x)
		if !ok || inWindow[n] {
			continue
		}
		if !found && (past.has(n) || past.mayHaveForgotten(n)) {
			recurring = x
			found = true
		}
		inWindow[n] = true
		past.add(n)
	}
	return recurring, found
}

// hintsOfStatement reads the hints that a statement of an oracle compares.
type hintsOfStatement struct {
	view      *history.View
	oracle    *order.Oracle
	statement order.Statement
}

// of returns the hints of operation x as one number, in the scope of the oracle. ok is false if any is missing.
func (h hintsOfStatement) of(x int32) (n number, ok bool) {
	names := h.statement.WriteHints
	if h.view.Read != nil && h.view.Read[x] {
		names = h.statement.ReadHints
	}
	if len(names) == 0 {
		return n, false
	}
	n.scope, _ = h.text(x, h.oracle.ShardHints)
	if !h.oracle.AllKeys {
		n.scope = h.view.KeyName[h.view.Key[x]]
	}
	if value, isInt := h.view.Hints[names[0]].Int(x); isInt && len(names) == 1 {
		n.value = value
		return n, true
	}
	text, ok := h.text(x, names)
	n.value = hashOf(text)
	return n, ok
}

func (h hintsOfStatement) text(x int32, names []string) (text string, ok bool) {
	for _, name := range names {
		part, ok := h.view.Hints[name].Text(x)
		if !ok {
			return "", false
		}
		text += part + "\x00"
	}
	return text, true
}

var hashSeed = maphash.MakeSeed()

// hashOf returns a number that stands for a text. A collision can only cause a needless warning.
func hashOf(text string) int64 { return int64(maphash.String(hashSeed, text)) }

// number is an element of a numberSet. Numbers of different scopes, such as keys, have nothing to do with each other.
type number struct {
	scope string
	value int64
}

// generationSize is how many of its latest numbers a numberSet knows at least. Tests lower it.
var generationSize = 1 << 20

// numberSet is a set of bounded size, whose zero value is empty. It has two generations of numbers, and knows of
// earlier ones only the greatest in each scope. So it stays exact for numbers that ascend on the whole.
type numberSet struct {
	recent, older map[number]uint64 // by value/64: a bit for each value
	recentCount   int
	forgottenUpTo map[string]int64 // by scope
}

// place returns where a generation has the bit for n.
func (n number) place() (word number, bit uint64) {
	return number{scope: n.scope, value: n.value >> 6}, 1 << (n.value & 63)
}

func (s *numberSet) has(n number) bool {
	word, bit := n.place()
	return (s.recent[word]|s.older[word])&bit != 0
}

// mayHaveForgotten reports whether n may have been added although has denies it.
func (s *numberSet) mayHaveForgotten(n number) bool {
	limit, known := s.forgottenUpTo[n.scope]
	return known && n.value <= limit
}

func (s *numberSet) add(n number) {
	if s.recent == nil {
		s.recent = map[number]uint64{}
		s.forgottenUpTo = map[string]int64{}
	}
	if s.recentCount == generationSize {
		s.forgetOlder()
	}
	word, bit := n.place()
	word.scope = strings.Clone(word.scope) // so that it keeps no text of a window alive
	s.recent[word] |= bit
	s.recentCount++
}

// forgetOlder starts a new generation.
func (s *numberSet) forgetOlder() {
	for word, members := range s.older {
		greatest := number{scope: word.scope, value: word.value<<6 + int64(bits.Len64(members)) - 1}
		if !s.mayHaveForgotten(greatest) {
			s.forgottenUpTo[word.scope] = greatest.value
		}
	}
	s.older = s.recent
	s.recent = map[number]uint64{}
	s.recentCount = 0
}
