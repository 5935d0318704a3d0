package keyed

// This file lists the calls to show: those that touched the wrong keys since a result last confirmed their values.

import (
	"cmp"
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/statetext"
)

// maxRows is the most calls that an Excerpt has.
const maxRows = 7

// Excerpt is the story of the keys that went wrong.
type Excerpt struct {
	Keys []string
	// Rows are in the order of the timeline, and State has the values of Keys after them.
	Rows  []Row
	State string
}

// Row is a call in an Excerpt.
type Row struct {
	Op   int32
	Note string // what the call changed, or else what it saw
	// Omitted counts the changes of the keys between this row and the next, or after the last.
	Omitted int
}

// Reason returns the model's reason to refuse the culprit. If there is none, it tells what the call does with the right
// result, or is "".
func (p *Part) Reason() (why string) {
	culprit := p.entries[p.failure]
	spec.Speculate(func() { why = p.Service.Why(p.valuesAt(p.failure), culprit.op) })
	if why == "" && len(culprit.changed) > 0 {
		return "with the right result: " + p.describeChange(p.failure)
	}
	return why
}

// Excerpt returns the calls to show. blamed are those that a cause names.
func (p *Part) Excerpt(blamed []int32) Excerpt {
	blamed = algo.Map(blamed, func(op int32) int32 { return p.entryOf[op] })
	blamed = slices.DeleteFunc(blamed, func(point int32) bool { return point < 0 || point >= p.failure })
	keys := p.wrong
	changed := p.keysChangedBy(blamed)
	if both := algo.Filter(keys, func(key int32) bool { return slices.Contains(changed, key) }); both != nil {
		keys = both
	}
	keys = p.byName(keys)

	points := slices.Clone(blamed)
	confirmed := map[int32][]int32{} // the keys of each entry with which their story begins
	for _, key := range keys {
		firstBlamed := p.failure
		for _, point := range blamed {
			if slices.Contains(p.entries[point].changed, key) {
				firstBlamed = min(firstBlamed, point+1)
			}
		}
		confirmation := p.lastConfirmation(firstBlamed, key)
		confirmed[confirmation] = append(confirmed[confirmation], key)
		touches := before(p.record(key).touches, p.failure)
		points = append(points, touches[len(before(touches, confirmation)):]...)
	}
	points = algo.SortedSet(points)
	changesKeys := func(point int32) bool {
		return slices.ContainsFunc(p.entries[point].changed, func(key int32) bool { return slices.Contains(keys, key) })
	}
	shown := mostImportant(points, func(point int32) int {
		switch {
		case slices.Contains(blamed, point):
			return 3
		case confirmed[point] != nil:
			return 2
		case changesKeys(point):
			return 1
		}
		return 0
	})

	excerpt := Excerpt{Keys: algo.Map(keys, p.Service.Name), State: p.Service.Describe(p.valuesAt(p.failure), keys)}
	for _, point := range points {
		if slices.Contains(shown, point) {
			note := p.note(point, keys, confirmed[point])
			excerpt.Rows = append(excerpt.Rows, Row{Op: p.entries[point].op, Note: note})
		} else if changesKeys(point) && excerpt.Rows != nil {
			excerpt.Rows[len(excerpt.Rows)-1].Omitted++
		}
	}
	return excerpt
}

// mostImportant returns up to maxRows entries. Among those of equal importance, it prefers the later ones.
func mostImportant(points []int32, importance func(point int32) int) []int32 {
	points = algo.SortedFunc(points, func(a, b int32) int { return cmp.Or(importance(b)-importance(a), int(b-a)) })
	return points[:min(len(points), maxRows)]
}

// note returns Row.Note for an entry in the story of some keys, of which it confirms some.
func (p *Part) note(point int32, keys, confirmed []int32) string {
	e := &p.entries[point]
	switch {
	case len(e.changed) > 0:
		return p.describeChange(point)
	case confirmed != nil:
		return "confirms " + p.Service.Describe(p.valuesAt(point), confirmed)
	}
	return "no change, in " + p.Service.Describe(p.valuesAt(point), slices.DeleteFunc(slices.Clone(keys), e.ignores))
}

func (t *Timeline) describeChange(point int32) string {
	keys := t.entries[point].changed
	from := t.Service.Describe(t.valuesAt(point), keys)
	to := t.Service.Describe(t.valuesAt(point+1), keys)
	return cmp.Or(statetext.Summary(from, to), "a change that the text of the values does not show")
}
