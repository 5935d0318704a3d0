package oracles

import (
	"math"
	"slices"

	"pinyon/engine/brute"
	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// definition is a built-in oracle as it is written down, asked pair by pair with
// double loops. It shares nothing with the oracles but the columns of hints.
type definition struct {
	hard    func(a, b int32) bool
	finding bool // some hints contradict each other by themselves
}

// defined are the definitions by name. Pairs of different keys count only for
// those of AllKeys.
var defined = map[string]func(d *reader) definition{
	"etcd": func(d *reader) definition {
		return definition{d.line("revision", "revision", true, true, d.named("mod_revision", "revision")), d.twice(true, "revision") || d.misnamed("mod_revision", "revision")}
	},
	"zookeeper": func(d *reader) definition {
		return definition{d.line("zxid", "zxid", true, true, d.named("mzxid", "zxid")), d.twice(true, "zxid") || d.misnamed("mzxid", "zxid")}
	},
	"redisraft": func(d *reader) definition {
		return definition{d.line("logidx", "applied", true, false, nil), d.twice(false, "logidx")}
	},
	"applied-index": func(d *reader) definition {
		return definition{hard: d.line("index", "applied", true, true, nil)}
	},
	"key-version": func(d *reader) definition {
		return definition{d.line("version", "version", true, false, nil), d.twice(false, "version")}
	},
	"nats": func(d *reader) definition {
		return definition{d.line("sequence", "sequence", true, false, nil), d.twice(false, "sequence")}
	},
	"commit-order": func(d *reader) definition {
		return definition{hard: d.line("commit_ts", "commit_ts", true, true, nil)}
	},
	"holipaxos": func(d *reader) definition { return definition{hard: d.line("instance", "instance", false, false, nil)} },
	"raft": func(d *reader) definition {
		return definition{func(a, b int32) bool {
			s, okS := d.int("term", a)
			t, okT := d.int("term", b)
			x, okX := d.int("index", a)
			y, okY := d.int("index", b)
			return okS && okT && okX && okY && (s < t || s == t && (x < y || x == y && !d.Read[a] && d.Read[b]))
		}, d.twice(true, "index")}
	},
	"gryff": func(d *reader) definition {
		return definition{func(a, b int32) bool {
			x, okX := d.Hints["carstamp"].List(a)
			y, okY := d.Hints["carstamp"].List(b)
			c := slices.Compare(x, y)
			return okX && okY && d.Key[a] == d.Key[b] && (c < 0 || c == 0 && !d.Read[a] && d.Read[b])
		}, d.twice(false, "carstamp")}
	},
	"epaxos":           func(d *reader) definition { return definition{hard: d.epaxosOrder()} },
	"epaxos-revisited": func(d *reader) definition { return definition{hard: d.revisitedOrder()} },
	"epaxos-pairs": func(d *reader) definition {
		return definition{hard: func(a, b int32) bool {
			on, known := d.depends(b, a)
			back, knows := d.depends(a, b)
			x, okX := d.int("seq", a)
			y, okY := d.int("seq", b)
			return d.Key[a] == d.Key[b] && known && knows && on && (!back || okX && okY && x < y)
		}}
	},
	"erwin":  func(d *reader) definition { return definition{hard: d.erwin} },
	"skyros": func(d *reader) definition { return definition{hard: d.skyros} },
	"applied-staleness:k=1,t=3ns": func(d *reader) definition {
		future := func(a, b int32) bool { return !d.Read[b] && d.Ret[a] < d.Call[b] && !d.Info[a] }
		return definition{d.line("index", "applied", true, true, future), d.twice(true, "index") || d.lags(1, 3)}
	},
}

// reader reads the hints of one View.
type reader struct {
	*history.View
	hasBatches bool // one number may stand for several writes
}

func (d *reader) int(name string, i int32) (int64, bool) { return d.Hints[name].Int(i) }

// line orders by one number each; or is further order.
func (d *reader) line(write, read string, ties, all bool, or func(a, b int32) bool) func(a, b int32) bool {
	number := func(i int32) (int64, bool) {
		if n, ok := d.int(read, i); ok && d.Read[i] { // a read without that hint goes by the hint of writes
			return n, true
		}
		return d.int(write, i)
	}
	return func(a, b int32) bool {
		if or != nil && or(a, b) {
			return true
		}
		x, okX := number(a)
		y, okY := number(b)
		winsTie := ties && !d.Read[a] && d.Read[b] && !d.mayBeInBatch(write, read, b)
		return okX && okY && (all || d.Key[a] == d.Key[b]) && (x < y || x == y && winsTie)
	}
}

// mayBeInBatch reports whether op is a read that has only the hint of a write, and so may stand anywhere in a batch.
func (d *reader) mayBeInBatch(write, read string, op int32) bool {
	return d.hasBatches && d.Read[op] && d.Hints[write].Has(op) && !d.Hints[read].Has(op)
}

// twice reports whether two acknowledged writes have one value, and may not be a batch.
func (d *reader) twice(all bool, name string) bool {
	for i := range int32(d.N) {
		for j := range i {
			x, okX := d.Hints[name].Text(i)
			y, okY := d.Hints[name].Text(j)
			s, okS := d.int("term", i)
			t, okT := d.int("term", j)
			if d.hasBatches && !(okS && okT && s != t) { // a batch is one entry of the log, so it has one term
				continue
			}
			if okX && okY && x == y && !d.Read[i] && !d.Read[j] && !d.Info[i] && !d.Info[j] && (all || d.Key[i] == d.Key[j]) {
				return true
			}
		}
	}
	return false
}

// writersOf are the acknowledged writes of r's key whose hint is r's.
func (d *reader) writersOf(read, write string, r int32) (ws []int32) {
	m, ok := d.int(read, r)
	for w := range int32(d.N) {
		if n, has := d.int(write, w); ok && has && n == m && !d.Read[w] && !d.Info[w] && d.Key[w] == d.Key[r] && d.Read[r] {
			ws = append(ws, w)
		}
	}
	return ws
}

// named orders a write before the read that names it, if it names one, and the read before
// the later writes of its key, unless its hint is below those of all writes and may stand for an absent key.
func (d *reader) named(read, write string) func(a, b int32) bool {
	return func(a, b int32) bool {
		if ws := d.writersOf(read, write, b); len(ws) == 1 && ws[0] == a {
			return true
		}
		m, names := d.int(read, a)
		numberOf := func(w int32) (int64, bool) {
			n, has := d.int(write, w)
			return n, has && !d.Read[w] && !d.Info[w] && d.Key[w] == d.Key[a]
		}
		isAmongWrites := slices.ContainsFunc(d.Positions(), func(w int32) bool { n, has := numberOf(w); return has && n <= m })
		n, has := numberOf(b)
		found := d.Out.At(int(a))
		foundStoredValue := m > 0 && found != history.Null && found != history.Absent // these histories have no deletes
		return d.Read[a] && names && (isAmongWrites || foundStoredValue) && has && n > m
	}
}

// misnamed reports whether some read returned what the hint says it did not.
func (d *reader) misnamed(read, write string) bool {
	for r := range int32(d.N) {
		m, ok := d.int(read, r)
		if !d.Read[r] || !ok {
			continue
		}
		ws, right, since, elsewhere, sure := d.writersOf(read, write, r), false, false, 0, true
		for _, w := range ws {
			right = right || d.In.At(int(w)) == d.Out.At(int(r))
		}
		for w := range int32(d.N) {
			n, has := d.int(write, w)
			if d.Read[w] || d.Key[w] != d.Key[r] {
				continue
			}
			since = since || has && !d.Info[w] && n <= m
			isNumbered := has && !d.Info[w]
			isTooLate := d.Ret[r] < d.Call[w] // without a number, such a write cannot explain the read
			if d.In.At(int(w)) == d.Out.At(int(r)) && (isNumbered || !isTooLate) {
				elsewhere++
				sure = sure && isNumbered
			}
		}
		if len(ws) > 0 && !right && (sure || !d.hasBatches) { // a write without a number may be in the batch
			return true
		}
		if len(ws) == 0 && since && elsewhere > 0 && sure {
			return true
		}
		foundValue := func(op int32) bool {
			return d.Read[op] && !d.Info[op] && d.Out.At(int(op)) != history.Null && d.Out.At(int(op)) != history.Absent
		}
		if len(ws) == 0 && since && foundValue(r) && d.hasTooManyNames(read, write, r) {
			return true
		}
		for other := range r {
			n, names := d.int(read, other)
			namesSameWrite := names && n == m && d.Key[other] == d.Key[r] && len(ws) == 0 && !d.hasBatches
			if namesSameWrite && foundValue(r) && foundValue(other) && d.Out.At(int(other)) != d.Out.At(int(r)) {
				return true
			}
		}
	}
	return false
}

// hasTooManyNames reports whether the value of the read r has had several numbers by its return that no acknowledged
// write has, and fewer writes without a number. A number below those of all writes needs no write.
func (d *reader) hasTooManyNames(read, write string, r int32) bool {
	lowest := int64(math.MaxInt64)
	writes := 0
	for w := range int32(d.N) {
		n, has := d.int(write, w)
		switch {
		case d.Read[w] || d.Key[w] != d.Key[r]:
		case has && !d.Info[w]:
			lowest = min(lowest, n)
		case d.In.At(int(w)) == d.Out.At(int(r)) && d.Call[w] <= d.Ret[r]:
			writes++
		}
	}
	isSeen := map[int64]bool{}
	names := 0
	for other := range int32(d.N) {
		n, has := d.int(read, other)
		found := d.Out.At(int(other))
		if !has || !d.Read[other] || d.Info[other] || d.Key[other] != d.Key[r] || found == history.Null || isSeen[n] {
			continue
		}
		isSeen[n] = true
		if found == d.Out.At(int(r)) && d.Ret[other] <= d.Ret[r] && len(d.writersOf(read, write, other)) == 0 {
			names++
			if n < lowest {
				writes++
			}
		}
	}
	return names > max(1, writes)
}

// lags reports whether a read misses more than k entries acknowledged more than
// t before it.
func (d *reader) lags(k, t int64) bool {
	for r := range int32(d.N) {
		for w := range int32(d.N) {
			applied, ok := d.int("applied", r)
			index, has := d.int("index", w)
			if d.Read[r] && !d.Read[w] && !d.Info[w] && ok && has && d.Ret[w]+t < d.Call[r] && index-applied > k {
				return true
			}
		}
	}
	return false
}

// depends reports whether b depends on a.
func (d *reader) depends(b, a int32) (yes, known bool) {
	replica, ok := d.int("replica", a)
	inst, has := d.int("inst", a)
	deps, knows := d.Hints["deps"].List(b)
	if !ok || !has || !knows || replica < 0 || replica >= int64(len(deps)) {
		return false, false
	}
	return inst <= deps[replica], true
}

func allOps(n int32) (all []int32) {
	for i := range n {
		all = append(all, i)
	}
	return all
}

func (d *reader) erwin(a, b int32) bool {
	if d.Read[a] || d.Key[a] != d.Key[b] {
		return false
	}
	v, okV := d.int("view", a)
	w, okW := d.int("view", b)
	if !d.Read[b] && okV && okW && v < w {
		return true
	}
	x, _ := d.Hints["seqIdx"].List(a)
	y, _ := d.Hints["seqIdx"].List(b)
	idx, seen := d.int("idx", b)
	for k, n := range x {
		if d.Read[b] && !(seen && n <= idx) || !d.Read[b] && !(okV && okW && v == w && k < len(y) && n < y[k]) {
			return false
		}
	}
	return len(x) > 0
}

func (d *reader) skyros(a, b int32) bool {
	v, okV := d.int("view", a)
	w, okW := d.int("view", b)
	if !okV || !okW || d.Key[a] != d.Key[b] || v > w {
		return false
	}
	if v < w {
		return true
	}
	x, _ := d.Hints["DIdx"].List(a)
	y, _ := d.Hints["DIdx"].List(b)
	l, okL := d.int("leader", a)
	m, okM := d.int("leader", b)
	cA, okA := d.int("CIdx", a)
	cB, okB := d.int("CIdx", b)
	atA := okL && l >= 0 && l < int64(len(x))
	atB := okM && m >= 0 && m < int64(len(y))
	switch {
	case d.Read[a]:
		return d.Read[b] && okA && okB && cA < cB
	case d.Read[b]:
		return atA && okB && x[l] <= cB
	case !atA || !atB || l != m || x[l] >= y[m]:
		return false
	}
	held, f := 0, (len(x)-1)/2
	for k, n := range x {
		if n >= 0 && k < len(y) && n < y[k] {
			held++
		}
	}
	return held >= f+(f+1)/2+1
}

// logDefinition is what the manual says of an oracle's positions beyond pairs: see "Positions" in levels.md, and "Gaps
// in the log" in oracles.md.
type logDefinition struct {
	term        string // the hint that precedes the others in a position, or ""
	write, read string // the hints of writes and of reads
	allKeys     bool
	own         bool // each write has a position of its own
}

// logs has the default designs of the oracles in defined whose reads are exact.
var logs = map[string]logDefinition{
	"etcd":          {write: "revision", read: "revision", allKeys: true, own: true},
	"zookeeper":     {write: "zxid", read: "zxid", allKeys: true, own: true},
	"redisraft":     {write: "logidx", read: "applied", own: true},
	"applied-index": {write: "index", read: "applied", allKeys: true, own: true},
	"key-version":   {write: "version", read: "version", own: true},
	"nats":          {write: "sequence", read: "sequence", own: true},
	"commit-order":  {write: "commit_ts", read: "commit_ts", allKeys: true},
	"raft":          {term: "term", write: "index", read: "index", allKeys: true, own: true},
	"gryff":         {write: "carstamp", read: "carstamp"},

	"applied-staleness:k=1,t=3ns": {write: "index", read: "applied", allKeys: true, own: true},
}

// position returns all fields of the position of op, or nil if it has none.
func (l logDefinition) position(d *reader, op int32) []int64 {
	name := l.write
	if d.Read[op] && d.Hints[l.read].Has(op) {
		name = l.read
	}
	if list, ok := d.Hints[name].List(op); ok {
		return list
	}
	number, hasNumber := d.int(name, op)
	term, hasTerm := d.int(l.term, op)
	if !hasNumber || l.term != "" && !hasTerm {
		return nil
	}
	return []int64{term, number}
}

func (l logDefinition) inOneLog(d *reader, a, b int32) bool { return l.allKeys || d.Key[a] == d.Key[b] }

// numbersWrites is false if writes have completed, but never with a position. The store need not number them then.
func (l logDefinition) numbersWrites(d *reader) bool {
	completed := slices.DeleteFunc(allOps(int32(d.N)), func(op int32) bool { return d.Read[op] || d.Info[op] })
	return len(completed) == 0 || slices.ContainsFunc(completed, func(op int32) bool { return l.position(d, op) != nil })
}

// isExact reports whether the reads at one position see the same state: no write of their key lies between them, and
// no change of another key in their log that is pending, or that the later read has seen.
func (l logDefinition) isExact(d *reader, sequence []int32) bool {
	changes := map[int32]bool{}
	values := map[int32]history.Value{} // by key
	for _, op := range sequence {
		if !d.Read[op] {
			changes[op] = values[d.Key[op]] != d.In.At(int(op))
			values[d.Key[op]] = d.In.At(int(op))
		}
	}
	isExactRead := func(op int32) bool {
		return d.Read[op] && l.position(d, op) != nil && !d.mayBeInBatch(l.write, l.read, op)
	}
	for i, first := range sequence {
		for j := i + 1; j < len(sequence) && isExactRead(first); j++ {
			last := sequence[j]
			splits := func(write int32) bool {
				if d.Key[write] == d.Key[first] && d.Key[write] == d.Key[last] {
					return !d.Read[write]
				}
				return l.allKeys && changes[write] && (d.Info[write] || d.Key[write] == d.Key[last])
			}
			if isExactRead(last) && slices.Equal(l.position(d, last), l.position(d, first)) &&
				slices.ContainsFunc(sequence[i+1:j], splits) {
				return false
			}
		}
	}
	return true
}

// index returns the last field of the position of op.
func (l logDefinition) index(d *reader, op int32) (int64, bool) {
	position := l.position(d, op)
	if position == nil {
		return 0, false
	}
	return position[len(position)-1], true
}

// hasGaps reports whether the indexes count the writes: they never fall as the term grows, and no two writes share one.
func (l logDefinition) hasGaps(d *reader) bool {
	for a := range int32(d.N) {
		for b := range int32(d.N) {
			x, okX := l.index(d, a)
			y, okY := l.index(d, b)
			if a == b || !okX || !okY || !l.inOneLog(d, a, b) {
				continue
			}
			falls := x > y && slices.Compare(l.position(d, a), l.position(d, b)) < 0
			if falls || x == y && !d.Read[a] && !d.Read[b] {
				return false
			}
		}
	}
	return true
}

// fitsGaps reports whether each pending write of the sequence has a free index. It gives each the lowest that it can.
func (l logDefinition) fitsGaps(d *reader, sequence []int32) bool {
	for _, member := range sequence {
		log := slices.DeleteFunc(slices.Clone(sequence), func(op int32) bool { return !l.inOneLog(d, member, op) })
		isOccupied := map[int64]bool{}
		for _, op := range log {
			if index, ok := l.index(d, op); ok && !d.Read[op] {
				isOccupied[index] = true
			}
		}
		reached := int64(math.MinInt64) // there is any amount of room before the first position
		for _, op := range log {
			index, ok := l.index(d, op)
			switch {
			case d.Info[op]:
				reached++
				for isOccupied[reached] {
					reached++
				}
			case ok && index < reached:
				return false
			case ok:
				reached = index
			}
		}
	}
	return true
}

// someSequence reports whether some sequence of the operations of s is accepted by fits, and is an order that the level
// and hard allow. A sequence has all completed operations, and any of the pending writes.
func someSequence(s *spec.Subject, level string, hard func(a, b int32) bool, fits func([]int32) bool) (bool, error) {
	v := s.View
	var try func(sequence, rest []int32) (bool, error)
	try = func(sequence, rest []int32) (bool, error) {
		if !slices.ContainsFunc(rest, func(op int32) bool { return !v.Info[op] }) {
			if !fits(sequence) {
				return false, nil
			}
			ok, _, err := brute.Decide(s, level, func(a, b int32) bool {
				i, j := slices.Index(sequence, a), slices.Index(sequence, b)
				// An operation that precedes itself is left out.
				return hard(a, b) || 0 <= i && i < j || a == b && i < 0
			})
			return ok, err
		}
		for i, op := range rest {
			if v.Info[op] && v.Read[op] || slices.ContainsFunc(sequence, func(a int32) bool { return hard(op, a) }) {
				continue
			}
			ok, err := try(append(sequence, op), slices.Delete(slices.Clone(rest), i, i+1))
			if ok || err != nil {
				return ok, err
			}
		}
		return false, nil
	}
	return try(nil, allOps(int32(v.N)))
}
