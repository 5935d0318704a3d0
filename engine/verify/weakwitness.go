package verify

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"pinyon/internal/leveldef"
)

// consistent checks the evidence of a consistent part:
//
//	pram: for each process with an answered read an order of all updates and its
//	own reads that keeps every session and is legal, and at least one such order
//	(a process that read nothing sees what any other sees, without its reads);
//	causal: what each operation saw makes causality, with the sessions, that has
//	no circle, and nothing that an operation saw was overwritten in its causal
//	past;
//	causal-memory: besides, for each process an order (see views);
//	causal-convergence: besides, one order of the writes that keeps causality,
//	in which every operation saw the last write of its causal past;
//	the session guarantees: one order of the writes (see arbitrated), which
//	obeys the oracles.
func (c *weak) consistent() error {
	p := c.part
	switch {
	case c.evidence&hasSaw == 0 && len(p.Saw) > 0, c.evidence&hasArbitration == 0 && len(p.Arbitration) > 0, c.evidence&hasViews == 0 && len(p.Views) > 0:
		return fmt.Errorf("the subhistory has a kind of evidence that level %s does not use", c.level)
	case c.evidence == hasViews:
		return c.pramViews()
	}
	t, err := c.newSights()
	if err != nil {
		return err
	}
	if t.hasUnnamedResults {
		return errNotRegisters
	}
	if c.level == "regular-weak" {
		return c.everyRead(t)
	}
	w := &witness{weak: c, sights: t}
	if err := w.readSaw(p.Saw); err != nil {
		return err
	}
	if c.evidence&hasArbitration != 0 {
		if err := w.readArbitration(p.Arbitration); err != nil {
			return err
		}
	}
	if c.promises != 0 {
		return cmp.Or(w.arbitrated(), w.obeysHints())
	}
	if c.contradicted(w.view.Positions()) {
		return errors.New("hints contradict each other, so no order is possible")
	}
	if err := w.causality(); err != nil {
		return err
	}
	if err := errors.Join(w.overwritten(), w.fromTheStart()); err != nil {
		return err
	}
	switch {
	case c.evidence&hasViews != 0:
		return w.views()
	case c.evidence&hasArbitration != 0:
		return cmp.Or(w.convergent(), w.obeysHints())
	}
	return nil
}

// witness is what a consistent part says.
type witness struct {
	*weak
	*sights
	saw   []int32 // by operation: a write, initially or nothing
	there []bool  // by operation: it happened
	place []int   // by write: its place in the arbitration, from 1; 0: none
	line  []int32 // a topological order of causality
}

// readSaw checks what operations are said to have seen: one thing each, that
// they may have seen, and that happened; every answered one that names a value
// says so.
func (w *witness) readSaw(edges []FileSaw) error {
	v := w.view
	w.saw, w.there = make([]int32, v.N), make([]bool, v.N)
	for x := range w.saw {
		w.saw[x], w.there[x] = nothing, !v.Info[x]
	}
	for _, e := range edges {
		x, saw, err := w.at.saw(e)
		switch {
		case err != nil:
			return err
		case w.saw[x] != nothing:
			return fmt.Errorf("duplicate entry for what %s saw", w.name(x))
		case !slices.Contains(w.maySee(x), saw):
			return fmt.Errorf("%s cannot have seen that write: the value or key differs, it comes later in the session, "+
				"or the hints rule it out", w.name(x))
		}
		w.saw[x] = saw
		w.there[x] = true
	}
	for x, saw := range w.saw {
		switch {
		case saw == nothing && w.want[x] >= 0 && !v.Info[x]:
			return fmt.Errorf("missing entry for what %s saw", w.name(int32(x)))
		case saw >= 0 && v.Info[saw] && w.want[saw] >= 0 && w.saw[saw] == nothing:
			return fmt.Errorf("%s was seen, but has no entry for what it saw itself", w.name(saw))
		case saw >= 0:
			w.there[saw] = true
		}
	}
	return nil
}

// readArbitration checks that the order holds every write that happened once,
// and others without an answer at most once, if they name nothing that they saw.
func (w *witness) readArbitration(ids []int64) error {
	list, err := w.at.positions(ids)
	if err != nil {
		return err
	}
	w.place = make([]int, w.view.N)
	for k, x := range list {
		switch {
		case w.write[x] < 0:
			return fmt.Errorf("%s is in the write order but is not a write", w.name(x))
		case w.place[x] > 0:
			return fmt.Errorf("%s appears twice in the write order", w.name(x))
		case !w.there[x] && w.want[x] >= 0:
			return fmt.Errorf("%s is in the write order but has no entry for what it saw", w.name(x))
		}
		w.place[x], w.there[x] = k+1, true
	}
	for x := range int32(w.view.N) {
		if w.write[x] >= 0 && w.there[x] && w.place[x] == 0 {
			return fmt.Errorf("%s took effect but is missing from the write order", w.name(x))
		}
	}
	return nil
}

// causes are the operations right before x in causality: the one before it in
// its session, and what it saw.
func (w *witness) causes(x int32) (list []int32) {
	if y := w.previous[x]; y >= 0 {
		list = append(list, y)
	}
	if y := w.saw[x]; y >= 0 {
		list = append(list, y)
	}
	return list
}

// causality puts all operations in an order that keeps causality, or fails.
func (w *witness) causality() error {
	n := w.view.N
	left, next := make([]int, n), make([][]int32, n)
	for x := range int32(n) {
		for _, y := range w.causes(x) {
			left[x]++
			next[y] = append(next[y], x)
		}
		if left[x] == 0 {
			w.line = append(w.line, x)
		}
	}
	for i := 0; i < len(w.line); i++ {
		for _, x := range next[w.line[i]] {
			if left[x]--; left[x] == 0 {
				w.line = append(w.line, x)
			}
		}
	}
	if len(w.line) < n {
		x := slices.IndexFunc(left, func(l int) bool { return l > 0 })
		return fmt.Errorf("reads-from and session order form a cycle before %s", w.name(int32(x)))
	}
	return nil
}

// overwritten checks that no operation saw a write if another write of the key lies between the two in causality. It
// follows 64 of the writes that were seen at a time, each as one bit. Whatever lies between two operations in causality
// does so in w.line too, so it is enough to follow them from the first of the writes to the last of their readers.
func (w *witness) overwritten() error {
	n := w.view.N
	index := make([]int, n)    // in w.line
	lastSeen := make([]int, n) // by write: the index of the last operation that saw it, or 0
	for i, x := range w.line {
		index[x] = i
		if y := w.saw[x]; y >= 0 {
			lastSeen[y] = i
		}
	}
	seen := slices.DeleteFunc(slices.Clone(w.line), func(y int32) bool { return lastSeen[y] == 0 })
	bit := make([]uint64, n)
	ofKey := make([]uint64, len(w.view.KeyName))
	after := make([]uint64, n) // by operation: the writes in its causal past
	over := make([]uint64, n)  // by operation: the writes that are overwritten in its causal past
	for block := range slices.Chunk(seen, 64) {
		last := 0
		for i, y := range block {
			bit[y] = 1 << i
			ofKey[w.view.Key[y]] |= 1 << i
			last = max(last, lastSeen[y])
		}
		stretch := w.line[index[block[0]] : last+1]
		for _, x := range stretch {
			for _, y := range w.causes(x) {
				after[x] |= after[y] | bit[y]
				over[x] |= over[y]
				if w.write[y] >= 0 {
					over[x] |= after[y] & ofKey[w.view.Key[y]]
				}
			}
			if y := w.saw[x]; y >= 0 && over[x]&bit[y] != 0 {
				return fmt.Errorf("%s saw %s, which was overwritten in its causal past", w.name(x), w.name(y))
			}
		}
		for _, x := range stretch {
			bit[x], after[x], over[x], ofKey[w.view.Key[x]] = 0, 0, 0, 0
		}
	}
	return nil
}

// fromTheStart checks, for 64 keys at a time, that an operation which saw the initial value has no write of the key in
// its causal past.
func (w *witness) fromTheStart() error {
	written := make([]uint64, w.view.N) // by operation: the keys that are written in its causal past
	for block := range int32(len(w.view.KeyName)+63) / 64 {
		bitOfKey := func(x int32) uint64 {
			if w.view.Key[x]/64 != block {
				return 0
			}
			return 1 << (w.view.Key[x] % 64)
		}
		clear(written)
		for _, x := range w.line {
			for _, y := range w.causes(x) {
				written[x] |= written[y]
				if w.write[y] >= 0 {
					written[x] |= bitOfKey(y)
				}
			}
			if w.saw[x] == initially && written[x]&bitOfKey(x) != 0 {
				return fmt.Errorf("%s saw the initial value, but its key was written in its causal past", w.name(x))
			}
		}
	}
	return nil
}

// convergent checks that the order of the writes keeps causality, and that
// every operation saw the last write of its key in its causal past.
func (w *witness) convergent() error {
	latest := make([]int, w.view.N) // place of the last write before an operation
	for _, x := range w.line {
		for _, y := range w.causes(x) {
			latest[x] = max(latest[x], latest[y], w.place[y])
		}
		if w.place[x] > 0 && w.place[x] < latest[x] {
			return fmt.Errorf("the write order puts %s before a write in its causal past", w.name(x))
		}
	}
	for key := range int32(len(w.view.KeyName)) {
		clear(latest)
		for _, x := range w.line {
			for _, y := range w.causes(x) {
				latest[x] = max(latest[x], latest[y])
				if w.view.Key[y] == key {
					latest[x] = max(latest[x], w.place[y])
				}
			}
			if y := w.saw[x]; y != nothing && w.view.Key[x] == key && (y == initially && latest[x] > 0 || y >= 0 && latest[x] != w.place[y]) {
				return fmt.Errorf("%s did not see the last write of its key in its causal past", w.name(x))
			}
		}
	}
	return nil
}

// arbitrated checks the order of the writes at a session guarantee: an update
// stands after what it saw, writes of a process and what it saw before a write
// stand as the guarantee says, and every operation saw the last of what it must
// have seen.
func (w *witness) arbitrated() error {
	for _, ops := range w.session {
		if err := w.afterOwnReads(ops); err != nil {
			return err
		}
		for i, x := range ops {
			if !w.there[x] {
				continue
			}
			if y := w.saw[x]; y >= 0 && w.place[x] > 0 && w.place[y] > w.place[x] {
				return fmt.Errorf("the write order puts %s before the write it saw", w.name(x))
			}
			for _, y := range ops[:i] {
				if err := w.guarantee(y, x); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// guarantee checks the pair of y and x, later in its session.
func (w *witness) guarantee(y, x int32) error {
	if w.view.Info[y] {
		return nil // it precedes nothing
	}
	switch {
	case w.has(leveldef.WriteWrite) && w.write[y] >= 0 && w.write[x] >= 0 && w.place[y] > w.place[x]:
		return fmt.Errorf("the write order puts %s after %s, which its process wrote later", w.name(y), w.name(x))
	case w.has(leveldef.ReadWrite) && w.saw[y] >= 0 && w.write[x] >= 0 && w.place[w.saw[y]] > w.place[x]:
		return fmt.Errorf("the write order puts %s before %s, which its process saw earlier", w.name(x), w.name(w.saw[y]))
	}
	if w.has(leveldef.WriteRead) && w.rival(y, x) {
		if err := w.reflects(x, y); err != nil {
			return err
		}
	}
	if w.has(leveldef.ReadRead) && w.saw[y] >= 0 && w.view.Key[y] == w.view.Key[x] {
		return w.reflects(x, w.saw[y])
	}
	return nil
}

// reflects checks that x saw the write must, or a later one, if it saw anything.
func (w *witness) reflects(x, must int32) error {
	if saw := w.saw[x]; saw != nothing && must != saw && (saw == initially || w.place[must] > w.place[saw]) {
		return fmt.Errorf("%s must have seen %s, but saw an earlier value", w.name(x), w.name(must))
	}
	return nil
}
