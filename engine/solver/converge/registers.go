package converge

// This file applies the definition to a register, or to the registers that stand for the elements of a set.

import (
	"cmp"
	"slices"
	"sort"

	"pinyon/internal/algo"
)

// unknownStart is the initial value of a register if neither the user nor a result has told it.
const unknownStart int32 = -1

// register has the operations on one register. Values are numbers that stand for them.
type register struct {
	start     int32
	isElement bool     // it stands for an element of a set
	writes    []write  // by value and then by from, once checkRegisters has begun
	results   []result // by position; without the reads of a whole set that lack the element
}

// write is an operation that may have stored a value.
type write struct {
	op, value int32
	// needs is the value that the write must find to take effect, or -1 if it takes effect on any.
	needs int32
	// from is the earliest time at which the write can have taken effect: its call, unless it had to wait for the value
	// that it needs. It is history.Never if that value never came.
	from int64
	// news is the operation whose return shows that the write has happened: op itself, unless that is pending. It is -1
	// if nothing shows that.
	news int32
	// isPromised says that the store acknowledged a change, and so may not end at its initial value.
	isPromised bool
}

// result is what a completed operation saw.
type result struct {
	op, value int32
	isOther   bool // it saw only that the value was another one, as when a listing of names shows a key
}

// fits reports whether a register that holds value gives this result.
func (r result) fits(value int32) bool { return (value == r.value) != r.isOther }

// newWrite describes the write x, which replaces the value needs, or any value if that is -1. isOptional says that it
// answered that it changed nothing.
func (k *key) newWrite(x, needs, value int32, isOptional bool) write {
	if k.view.Info[x] {
		return write{op: x, value: value, needs: needs, from: k.view.Call[x], news: -1}
	}
	return write{op: x, value: value, needs: needs, from: k.view.Call[x], news: x, isPromised: !isOptional}
}

// sortWrites sorts the writes by value, and then by the time from which they can have taken effect.
func (r *register) sortWrites() {
	algo.SortStableFunc(r.writes, func(a, b write) int {
		return cmp.Or(cmp.Compare(a.value, b.value), cmp.Compare(a.from, b.from))
	})
}

// checkRegisters checks the registers of the key. wholeReads are the reads of all elements of a set, by position.
func (k *key) checkRegisters(registers []*register, wholeReads []int32) Result {
	lastNews := map[int]int32{}
	for _, r := range registers {
		r.sortWrites()
		results := r.results
		if r.isElement && r.start == present { // otherwise the initial state explains every absence
			results = r.withAbsences(wholeReads)
		}
		if v := k.findSources(r, results); v != nil {
			return violated(v)
		}
		for _, w := range r.writes {
			k.noteNews(lastNews, w.news)
		}
	}
	k.settle(lastNews)
	if len(k.firstSettled) == 0 {
		return k.pass()
	}
	settledWhole := slices.DeleteFunc(slices.Clone(wholeReads), func(x int32) bool { return !k.isSettled[x] })
	for _, r := range registers {
		k.budget.Check()
		if v := k.compareSettled(r, settledWhole, wholeReads); v != nil {
			k.addNeeds(v, registers)
			return violated(v)
		}
	}
	return k.pass()
}

// withAbsences returns the results of r, and one for each of wholeReads that lacks its element.
func (r *register) withAbsences(wholeReads []int32) []result {
	all := slices.Clone(r.results)
	for _, x := range wholeReads {
		i := sort.Search(len(r.results), func(i int) bool { return r.results[i].op >= x })
		if i == len(r.results) || r.results[i].op != x {
			all = append(all, result{op: x, value: absent})
		}
	}
	return all
}

// sources returns up to two of writes that seen may have read. writes are sorted as those of a register.
func (k *key) sources(writes []write, seen result) (found []*write) {
	k.budget.Check()
	i := 0
	if !seen.isOther {
		i = sort.Search(len(writes), func(i int) bool { return writes[i].value >= seen.value })
	}
	for ; i < len(writes) && len(found) < 2; i++ {
		w := &writes[i]
		isPossible := seen.fits(w.value) && !k.returnedBefore(seen.op, w.from)
		if isPossible && w.op != seen.op && !k.precedes(seen.op, w.op) {
			found = append(found, w)
		} else if !isPossible && !seen.isOther {
			break // the remaining writes have other values, or took effect later still
		}
	}
	return found
}

// findSources returns the violation of the first result without a source, or nil. It also notes which results show
// that a pending write has happened.
func (k *key) findSources(r *register, results []result) *Violation {
	startShownBy := int32(-1)
	for i := 0; r.start == unknownStart && i < len(results); i++ {
		if seen := results[i]; !seen.isOther && len(k.sources(r.writes, seen)) == 0 {
			r.start = seen.value
			startShownBy = seen.op
		}
	}
	k.delayConditionalWrites(r)
	for _, seen := range results {
		if r.start == unknownStart || seen.fits(r.start) {
			continue
		}
		switch sources := k.sources(r.writes, seen); {
		case len(sources) == 0:
			k.assertHasNoSource(r.writes, seen)
			return k.unwritten(r, seen, startShownBy)
		case len(sources) == 1 && k.view.Info[sources[0].op]:
			if w := sources[0]; w.news < 0 || k.view.Ret[seen.op] < k.view.Ret[w.news] {
				w.news = seen.op
			}
		}
	}
	return nil
}

// unwritten describes a result without a source. startShownBy is the operation that revealed the initial value, or -1.
func (k *key) unwritten(r *register, seen result, startShownBy int32) *Violation {
	v := &Violation{Flaw: Unwritten, Culprit: seen.op, Missed: -1, OfElement: r.isElement}
	if i := slices.IndexFunc(r.writes, func(w write) bool { return seen.fits(w.value) && w.op != seen.op }); i >= 0 {
		v.Writes = []int32{r.writes[i].op}
		v.Unfounded = !k.precedes(seen.op, r.writes[i].op)
	}
	if r.isElement { // the other elements of a read need their sources
		v.Needs = k.updates()
	}
	if startShownBy >= 0 {
		v.Needs = append(v.Needs, startShownBy)
	}
	return v
}

// compareSettled returns the violation of the settled reads of r, or nil.
func (k *key) compareSettled(r *register, settledWhole, wholeReads []int32) *Violation {
	var open, closed []write
	var endings []int32 // the values at which the register may end
	missed := int32(-1) // the last closed write that was acknowledged
	for _, w := range r.writes {
		if !k.closes(w.news) {
			open = append(open, w)
			continue
		}
		closed = append(closed, w)
		endings = append(endings, w.value)
		if w.isPromised {
			missed = k.laterReturn(missed, w.op)
		}
	}
	if missed < 0 {
		endings = append(endings, r.start)
	}
	endings = slices.Compact(endings)
	// bound are the settled reads that no open write explains.
	bound := slices.DeleteFunc(r.withAbsences(settledWhole), func(seen result) bool {
		return !k.isSettled[seen.op] || len(k.sources(open, seen)) > 0
	})
	for _, seen := range bound {
		endings = slices.DeleteFunc(endings, func(value int32) bool { return !seen.fits(value) })
		if len(endings) == 0 {
			k.assertHasNoEnding(r, bound)
			return k.describeEnding(r, seen, bound, closed, missed, wholeReads)
		}
	}
	return nil
}

// describeEnding describes why no value fits all of bound. culprit is the read that ruled out the last one.
func (k *key) describeEnding(
	r *register, culprit result, bound []result, closed []write, missed int32, wholeReads []int32,
) *Violation {
	v := &Violation{Flaw: Lost, Culprit: culprit.op, Missed: missed, OfElement: r.isElement}
	chosen := []int32{culprit.op}
	others := algo.Map(bound, func(seen result) int32 { return seen.op })
	for _, seen := range bound {
		contradicts := !seen.isOther && !culprit.fits(seen.value) || !culprit.isOther && !seen.fits(culprit.value)
		if contradicts && v.Flaw == Lost {
			v.Flaw = Diverged
			v.Missed = -1
			chosen = append(chosen, seen.op)
		}
	}
	resultOf := map[int32]result{}
	codes := map[int32]int64{}
	for _, seen := range r.withAbsences(wholeReads) {
		if k.isQuery[seen.op] {
			resultOf[seen.op] = seen
			codes[seen.op] = int64(seen.value)
			if seen.isOther {
				codes[seen.op] = -1 - int64(seen.value)
			}
		}
	}
	v.Holders = k.holders(chosen, others, codes)
	for i := range v.Holders {
		h := &v.Holders[i]
		h.Present = r.isElement && resultOf[h.Read].value == present
		for _, w := range closed {
			if resultOf[h.Read].fits(w.value) && (h.Source < 0 || k.view.Call[w.op] > k.view.Call[h.Source]) {
				h.Source = w.op
			}
		}
		if h.Source >= 0 && !slices.Contains(v.Writes, h.Source) {
			v.Writes = append(v.Writes, h.Source)
		}
	}
	if v.Missed >= 0 {
		v.Writes = append(v.Writes, v.Missed)
	}
	return v
}

// addNeeds adds to v.Needs the sources of the results in v, and the results that close its pending writes.
func (k *key) addNeeds(v *Violation, registers []*register) {
	// A write that also reads needs a source of its own, and a read of a set needs one for each element. Rather than
	// follow these chains, take every update.
	needsAll := v.OfElement || v.Flaw == Lost && v.Missed < 0
	for _, w := range registers[0].writes {
		if !needsAll && slices.Contains(v.Writes, w.op) {
			needsAll = w.needs >= 0 || slices.ContainsFunc(registers[0].results, func(seen result) bool {
				return seen.op == w.op || seen.op == w.news && !k.isQuery[seen.op]
			})
		}
	}
	for _, r := range registers {
		for _, w := range r.writes {
			if !needsAll && !slices.Contains(v.Writes, w.op) {
				continue
			}
			v.Needs = append(v.Needs, w.op)
			if w.news >= 0 {
				v.Needs = append(v.Needs, w.news)
			}
		}
	}
}
