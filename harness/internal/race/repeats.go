package race

// This file compares what is left of a masked field: which of its values are equal within one round. An invoice gets
// another number in each round, but two invoices of one round must not get the same.

import (
	"fmt"
	"maps"
	"slices"

	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// repetition says which values of a masked field are equal.
type repetition struct {
	path string
	text label // such as "(2 are equal)"
}

// allDiffer is the text for a field that has no repetition.
const allDiffer label = "(all differ)"

// repetitionsIn returns the masked fields in which some values of the replies are equal. All have the same source.
func repetitionsIn(replies ...*observation) map[*noise]repetition {
	type tally struct {
		path   string
		counts map[any]int
	}
	tallies := map[*noise]tally{}
	var visit func(n *noise, path string, value any)
	visit = func(n *noise, path string, value any) {
		if n == nil || n.isDropped {
			return
		}
		switch value := value.(type) {
		case map[string]any:
			for key, item := range n.withIDsAsList(value) {
				if field := n.fields[key]; field != nil && field.hasMasked() {
					visit(field, path+selector(key), item)
				}
			}
		case []any:
			for _, item := range value {
				visit(n.items, path+"[]", item)
			}
		case nil, bool, moment: // two calls at once may well get the same time
		default:
			if !n.isMasked || n.repeatsByChance || value == PresentTime {
				return
			}
			if tallies[n].counts == nil {
				tallies[n] = tally{path, map[any]int{}}
			}
			tallies[n].counts[value]++
		}
	}
	for _, reply := range replies {
		if !reply.IsText && reply.noise.hasMasked() { // the fields that are made of a text mix numbers of all kinds
			visit(reply.noise, "", reply.value())
		}
	}
	found := map[*noise]repetition{}
	for n, tally := range tallies {
		sizes := slices.DeleteFunc(slices.Sorted(maps.Values(tally.counts)), func(size int) bool { return size == 1 })
		if len(sizes) > 0 {
			text := phrase.And(algo.Map(sizes, func(size int) string { return fmt.Sprint(size) }))
			found[n] = repetition{tally.path, label("(" + text + " are equal)")}
		}
	}
	return found
}

// hasMasked reports whether n or a field below it is masked.
func (n *noise) hasMasked() bool {
	if n == nil || n.isDropped {
		return false
	}
	for _, field := range n.fields {
		if field.hasMasked() {
			return true
		}
	}
	return n.isMasked || n.items.hasMasked()
}

// learnRepetitions takes it for noise where the repetitions of two serial rounds differ, and reports whether they did.
func learnRepetitions(xs, ys map[*noise]repetition) (hasLearned bool) {
	for _, n := range slices.Concat(slices.Collect(maps.Keys(xs)), slices.Collect(maps.Keys(ys))) {
		if xs[n] != ys[n] {
			n.repeatsByChance = true
			hasLearned = true
		}
	}
	return hasLearned
}

// repetitionsAcrossCalls returns the repetitions in the two replies of a round, if those have the same source.
func (e *evidence) repetitionsAcrossCalls(r *round) map[*noise]repetition {
	if len(r.replies) != 2 || !haveSameSource(r.replies[0], r.replies[1]) {
		return nil
	}
	if r.repetitions == nil || r.repetitionsVersion != e.noiseVersion {
		r.repetitions = repetitionsIn(r.replies...)
		r.repetitionsVersion = e.noiseVersion
	}
	return r.repetitions
}

// differentRepetitions lists the fields whose repetitions are not the same in all of some rounds.
func differentRepetitions(byRound []map[*noise]repetition) (found []difference) {
	byPath := map[string][]any{}
	for i, repetitions := range byRound {
		for _, one := range repetitions {
			if byPath[one.path] == nil {
				byPath[one.path] = slices.Repeat([]any{allDiffer}, len(byRound))
			}
			byPath[one.path][i] = one.text
		}
	}
	for _, path := range algo.SortedKeys(byPath) {
		if values := byPath[path]; len(slices.Compact(slices.Clone(values))) > 1 {
			found = append(found, difference{path: path, place: path, values: values})
		}
	}
	return found
}
