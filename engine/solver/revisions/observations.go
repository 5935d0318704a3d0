package revisions

// This file has the rules of deriveFacts (facts.go) that concern single keys. They collect what
// results show of each key over ranges of revisions, identify the pending writes whose values were
// read, and narrow the revisions of operations accordingly. Each rule returns the proof of a
// contradiction, or nil.
//
// For example, a get at revision 9 finds x = "a", last written at revision 4. So x held "a" from
// revision 4 to 9. If a put of x returned revision 7, the two observations overlap and disagree:
// the get is stale. If not, and only one pending put writes "a", that put took effect and made
// revision 4.
//
// The invariant is that every observation is true in every run. The cost is that of sorting the
// observations of each key.

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"pinyon/engine/solver/internal/turn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
)

// observation says that the store was at revision from, and that a key stayed the same from there
// to revision to. A key that can change within a revision has no observations. For every other key,
// the revision determines the state of the key within a run.
type observation struct {
	from, to int64
	// state is what the key held. A field that is not known is none.
	state keyState
	// by has, for each field, the operation that shows it.
	by [fieldCount]int32
	// lastObserver is the operation which shows that the state lasted until revision to.
	lastObserver int32
	key          int32
}

// newObservation returns an observation of key k at one revision, by operation x, with no field
// known yet.
func newObservation(k int32, at int64, x int32) observation {
	return observation{
		from:         at,
		to:           at,
		key:          k,
		lastObserver: x,
		state:        keyState{none, none, none, none, none, none},
		by:           [fieldCount]int32{x, x, x, x, x, x},
	}
}

// startsWithWrite reports whether the key was written at revision from.
func (obs *observation) startsWithWrite() bool {
	return obs.from > 0 && obs.state[modified] == obs.from
}

// observationsFrom returns the observations of the key that include a revision or lie after it.
func (k *key) observationsFrom(revision int64) []observation {
	first := sort.Search(len(k.observations), func(i int) bool { return k.observations[i].to >= revision })
	return k.observations[first:]
}

// collectObservations rebuilds the observations of each key from the operations that took effect,
// and checks that they agree.
func (s *storeHistory) collectObservations() *spec.Proof {
	for k := range s.keys {
		s.keys[k].observations = s.keys[k].observations[:0]
	}
	for x := range int32(len(s.ops)) {
		o := &s.ops[x]
		if o.tookEffect && len(o.cases) == 1 {
			s.observeConditions(x, &o.cases[0])
		}
		if o.earlier != nil && o.earlier.lo == o.earlier.hi {
			if p := s.observeEarlier(x, o.earlier); p != nil {
				return p
			}
		}
		if w := o.knownCase(); w != nil {
			s.observeWrites(x, w)
		}
	}
	// A contradiction that has no specific name is kept back, as another key may show more clearly
	// what went wrong.
	var unnamed *spec.Proof
	for k := range s.keys {
		p := s.mergeObservations(&s.keys[k])
		if p != nil && p.Finding.Name != taxonomy.Impossible {
			return p
		}
		unnamed = cmp.Or(unnamed, p)
	}
	return unnamed
}

// addObservation adds obs to its key. If the previous observation has the same start and state, it
// extends that one instead.
func (s *storeHistory) addObservation(obs observation) {
	k := &s.keys[obs.key]
	if n := len(k.observations) - 1; n >= 0 && k.observations[n].from == obs.from && k.observations[n].state == obs.state {
		k.observations[n].extend(&obs)
	} else if !k.changesWithinRevision {
		k.observations = append(k.observations, obs)
	}
}

// extend makes obs last at least as long as other.
func (obs *observation) extend(other *observation) {
	if other.to > obs.to {
		obs.to = other.to
		obs.lastObserver = other.lastObserver
	}
}

// observeConditions adds the observations that follow from the conditions of w, the only case of
// operation x. A key that was last written at revision m has been the same since m, and a key that
// was created at revision c was written at c.
func (s *storeHistory) observeConditions(x int32, w *opCase) {
	// Consecutive conditions on one key make one observation.
	for conditions := w.conditions; len(conditions) > 0; {
		obs := newObservation(conditions[0].key, w.lo, x)
		for ; len(conditions) > 0 && conditions[0].key == obs.key; conditions = conditions[1:] {
			if cond := conditions[0]; cond.exact() {
				obs.state[cond.field] = cond.lo
			}
		}
		switch {
		case obs.state[exists] == 0:
			obs.state = keyState{}
		case slices.Max(obs.state[:]) > 0:
			// Only a key that exists has a positive field.
			obs.state[exists] = 1
		default:
			continue
		}
		if c := obs.state[created]; c > s.start && c < obs.state[modified] {
			creation := newObservation(obs.key, c, x)
			creation.state[exists] = 1
			creation.state[modified] = c
			creation.state[created] = c
			s.addObservation(creation)
		}
		if m := obs.state[modified]; m > s.start {
			obs.from = m
		} else if w.lo != w.hi {
			// The revision of neither the key nor the operation is known, so nothing says at
			// which revision the key had this state.
			continue
		}
		s.addObservation(obs)
	}
}

// observeEarlier is observeConditions for w, which is what operation x read of the past revision w.lo.
func (s *storeHistory) observeEarlier(x int32, w *opCase) *spec.Proof {
	for _, cond := range w.conditions {
		if cond.field == modified && cond.exact() && cond.lo > w.lo {
			return newProof(taxonomy.FutureRead, []int32{x}, "a read of %s found %s as it was written at %s",
				s.revisionText(w.lo), s.keyText(cond.key), s.revisionText(cond.lo))
		}
	}
	s.observeConditions(x, w)
	return nil
}

// observeWrites adds an observation of the last write of each key by w, the knownCase of operation
// x.
func (s *storeHistory) observeWrites(x int32, w *opCase) {
	last := make(map[int32]int, len(w.writes)) // by key: the index of its last write
	for i, wr := range w.writes {
		last[wr.key] = i
	}
	for i, wr := range w.writes {
		if wr.isExpiry() || last[wr.key] != i {
			continue
		}
		obs := newObservation(wr.key, w.lo+w.adds, x)
		obs.state = wr.apply(keyState{}, obs.from)
		if wr.value != 0 {
			// These two depend on the state before the write.
			obs.state[created] = none
			obs.state[version] = none
		}
		s.addObservation(obs)
	}
}

// mergeObservations sorts the observations of a key, and joins those that overlap, which must
// agree.
func (s *storeHistory) mergeObservations(k *key) *spec.Proof {
	algo.SortStableFunc(k.observations, func(a, b observation) int { return cmp.Compare(a.from, b.from) })
	merged := k.observations[:0]
	for _, other := range k.observations {
		if len(merged) == 0 || merged[len(merged)-1].to < other.from {
			merged = append(merged, other)
			continue
		}
		obs := &merged[len(merged)-1]
		for f, n := range other.state {
			if obs.state[f] == none {
				obs.state[f] = n
				obs.by[f] = other.by[f]
			} else if n != none && n != obs.state[f] {
				return s.disagreementProof(obs, &other, f)
			}
		}
		obs.extend(&other)
	}
	k.observations = merged
	k.assertObservationsAreDisjoint()
	return nil
}

// disagreementProof is the proof for two observations that overlap and differ in field f. obs starts
// no later than other.
func (s *storeHistory) disagreementProof(obs, other *observation, f int) *spec.Proof {
	// The fields are numbered modified, exists, and then the others. Only a difference in the first two shows that
	// the key changed in between.
	if obs.from == other.from || f > exists {
		return newProof(taxonomy.Impossible, s.withReasons(obs.by[f], obs.lastObserver, other.by[f]),
			"at %s, %s cannot both %s and %s",
			s.revisionText(other.from), s.keyText(obs.key), s.fieldText(obs, f, "one"), s.fieldText(other, f, "another"))
	}
	// The key changed at other.from, so the operation that found it unchanged after that missed a
	// write.
	name := taxonomy.StaleRead
	what := "rewritten"
	by := s.writerOf(other)
	if !s.ops[obs.lastObserver].isRead() {
		name = taxonomy.LostUpdate
	}
	if !other.startsWithWrite() {
		what = "absent"
		if s.ops[by].isRead() { // either result may be the wrong one
			name = taxonomy.Impossible
		}
	}
	return newProof(name, s.withReasons(obs.lastObserver, by),
		"%s was %s at %s, but an operation at %s found it unchanged since %s",
		s.keyText(obs.key), what, s.revisionText(other.from), s.revisionText(obs.to), s.revisionText(obs.from))
}

// fieldText words what an observation shows in field f, to follow "cannot" in a message. Values and
// owners are only numbers here, so they are called which: "one" or "another".
func (s *storeHistory) fieldText(obs *observation, f int, which string) string {
	if obs.state[exists] == 0 {
		return "be absent"
	}
	n := obs.state[f]
	return [fieldCount]string{
		modified: "date from " + s.revisionText(n),
		exists:   "exist",
		value:    "have " + which + " value",
		created:  "have been created at " + s.revisionText(n),
		version:  fmt.Sprint("have version ", n),
		owner:    "have " + which + " owner",
	}[f]
}

// writerOf returns the write that made the state of an observation, if that write is known.
// Otherwise it returns the operation that observed the state.
func (s *storeHistory) writerOf(obs *observation) int32 {
	for x := range int32(len(s.ops)) {
		if w := s.ops[x].knownCase(); w != nil && w.lo+w.adds == obs.from &&
			slices.ContainsFunc(w.writes, func(wr write) bool { return wr.key == obs.key }) {
			return x
		}
	}
	return obs.by[modified]
}

// identifyWriters is the rule that a value which was observed was written. If only one operation
// writes the value, that operation took effect, even if it is pending.
func (s *storeHistory) identifyWriters() *spec.Proof {
	for _, k := range s.keys {
		var prev *observation
		for i := range k.observations {
			obs := &k.observations[i]
			// The numbers above unseen are the values that conditions mention.
			if obs.state[value] > unseen {
				if p := s.identifyWriter(obs, prev); p != nil {
					return p
				}
			}
			if obs.state[value] != none {
				prev = obs
			}
		}
	}
	return nil
}

// identifyWriter applies identifyWriters to the observation obs. prev is the last earlier observation
// of the key that shows a value, or nil. The write made revision obs.from, if obs starts with a
// write. Otherwise it made a revision up to obs.from, and after prev if prev shows another value.
func (s *storeHistory) identifyWriter(obs, prev *observation) *spec.Proof {
	writers := s.writers[obs.state[value]]
	reader := obs.by[value]
	if len(writers) == 0 {
		return newProof(taxonomy.NeverWritten, []int32{reader}, "no operation writes the value that %s had at %s",
			s.keyText(obs.key), s.revisionText(obs.from))
	}
	if len(writers) > 1 || writers[0] == none {
		return nil
	}
	// first is the least revision that the write can have made, and firstBy shows that.
	first := s.start
	firstBy := int32(none)
	if obs.startsWithWrite() {
		first = obs.from
		firstBy = obs.by[modified]
	} else if prev != nil && prev.state[value] != obs.state[value] {
		first = prev.to + 1
		firstBy = prev.by[value]
	}
	o := &s.ops[writers[0]]
	_, _, after := o.bounds()
	ops := append(s.withReasons(writers[0]), reader, firstBy)
	o.tookEffect = true
	if o.narrow(func(w *opCase) {
		o.limit(w, first-w.adds, infinity, firstBy)
		o.limit(w, 0, obs.from-w.adds, reader)
		if !slices.ContainsFunc(w.writes, func(wr write) bool { return wr.value == obs.state[value] }) {
			// This case does not write the value, so its range is made empty.
			w.hi = none
		}
	}) {
		return nil
	}
	name := taxonomy.Impossible
	why := "cannot have run then"
	if after > obs.from && after < infinity {
		name = taxonomy.FutureRead
		why = "came later"
	} else if !obs.startsWithWrite() && after < first {
		name = taxonomy.StaleRead
		why = "had been replaced"
	}
	return newProof(name, ops, "at %s, %s had a value whose only write %s",
		s.revisionText(obs.from), s.keyText(obs.key), why)
}

// applyKeyLifetimes narrows the revisions of each operation by two rules: limitToBeforeChange and
// limitToAfterAbsence.
func (s *storeHistory) applyKeyLifetimes() *spec.Proof {
	for x := range int32(len(s.ops)) {
		if o := &s.ops[x]; !o.narrow(func(w *opCase) {
			s.limitToBeforeChange(o, w)
			s.limitToAfterAbsence(o, w)
		}) {
			return s.noRevisionProof(x)
		}
	}
	return nil
}

// limitToBeforeChange is the rule that once a key has changed, its old revision never comes back.
// If w, a case of o, requires that a key was last written at revision m, it starts before the next
// observation that shows another revision.
func (s *storeHistory) limitToBeforeChange(o *operation, w *opCase) {
	for _, cond := range w.conditions {
		if cond.field != modified || !cond.exact() || cond.lo <= s.start {
			continue
		}
		scanned := 0
		for _, obs := range s.keys[cond.key].observationsFrom(cond.lo) {
			if m := obs.state[modified]; m != none && m != cond.lo {
				o.limit(w, 0, obs.from-1, obs.by[modified])
				break
			}
			scanned++
		}
		turn.AfterScan(&s.Budget, scanned)
	}
}

// limitToAfterAbsence is the rule that a key which nothing deletes was not written before it was
// last observed absent. It applies to the keys that w, a case of o, writes.
func (s *storeHistory) limitToAfterAbsence(o *operation, w *opCase) {
	for _, wr := range w.writes {
		k := &s.keys[wr.key]
		scanned := 0
		for _, obs := range k.observationsFrom(w.lo) {
			if k.deletable || obs.state[exists] != 0 {
				break
			}
			o.limit(w, obs.to, infinity, obs.by[exists])
			scanned++
		}
		turn.AfterScan(&s.Budget, scanned)
	}
}
