package verify

// This file tests an order against the relations of the oracles and of a level in Go. A sort order and a list of edges
// take linear time. Any other relation is asked about all pairs, and if those are too many, the proof is not checkable.

import (
	"errors"
	"slices"
)

// Relation is one source of the order of the oracles, or of a level in Go. Its operations are positions in the subject's
// View. Only Precedes is required: the other fields describe the same pairs in a form that is quicker to test.
type Relation struct {
	Precedes func(a, b int32) bool
	// Group, if set, says that the relation orders only operations with the same number. A negative one stands alone.
	Group []int32
	// Out and In are set for a sort order: within a group, a precedes b exactly if Out[a] < In[b].
	Out, In []int64
	// Successors, if set, has for each operation all that it may precede.
	Successors [][]int32
}

// maxPairs is the most pairs about which one relation is asked for one order. They take some tens of seconds.
const maxPairs = 1_000_000_000

var errManyPairs = errors.New("a rule is no sort order, and would have to be tested on more than a billion pairs of operations")

// relationsOf returns the relations that make up extra, which may be nil. known may list them.
func relationsOf(extra func(a, b int32) bool, known []Relation) []Relation {
	if extra == nil || known != nil {
		return known
	}
	return []Relation{{Precedes: extra}}
}

// inGroups divides ops into the groups of r, and keeps their order within each.
func (r *Relation) inGroups(ops []int32) [][]int32 {
	if r.Group == nil {
		return [][]int32{ops}
	}
	var groups [][]int32
	indexOf := map[int32]int{} // by number of a group
	for _, op := range ops {
		number := r.Group[op]
		if number < 0 {
			continue
		}
		if _, isKnown := indexOf[number]; !isKnown {
			indexOf[number] = len(groups)
			groups = append(groups, nil)
		}
		groups[indexOf[number]] = append(groups[indexOf[number]], op)
	}
	return groups
}

// findMisplaced returns two operations of order, of which the later one precedes the earlier one. It returns nil if
// there are none.
func (r *Relation) findMisplaced(order []int32) (lateAndEarly []int32, err error) {
	if r.Successors != nil {
		return r.misplacedByEdges(order), nil
	}
	groups := r.inGroups(order)
	find := r.misplacedInSort
	if r.Out == nil {
		find = r.misplacedInPairs
		if hasManyPairs(groups...) {
			return nil, errManyPairs
		}
	}
	for _, ops := range groups {
		if pair := find(ops); pair != nil {
			return pair, nil
		}
	}
	return nil, nil
}

func hasManyPairs(groups ...[]int32) bool {
	var pairs int64
	for _, ops := range groups {
		pairs += int64(len(ops)) * int64(len(ops)-1) / 2
	}
	return pairs > maxPairs
}

// misplacedInSort compares each operation with the earlier one that has the greatest In. If it precedes any of the
// earlier ones, it precedes that one.
func (r *Relation) misplacedInSort(order []int32) []int32 {
	greatest := int32(-1)
	for _, op := range order {
		if greatest >= 0 && r.Out[op] < r.In[greatest] {
			return []int32{op, greatest}
		}
		if greatest < 0 || r.In[op] > r.In[greatest] {
			greatest = op
		}
	}
	return nil
}

func (r *Relation) misplacedByEdges(order []int32) []int32 {
	isEarlier := make(map[int32]bool, len(order)) // a map, since the order may be that of one key among many
	for _, op := range order {
		for _, successor := range r.Successors[op] {
			if isEarlier[successor] && r.Precedes(op, successor) {
				return []int32{op, successor}
			}
		}
		isEarlier[op] = true
	}
	return nil
}

func (r *Relation) misplacedInPairs(order []int32) []int32 {
	for i, late := range order {
		for _, early := range order[:i] {
			if r.Precedes(late, early) {
				return []int32{late, early}
			}
		}
	}
	return nil
}

// findAcrossKeys returns two of ops with different keys, of which the first precedes the second. It returns nil if there
// are none.
func (r *Relation) findAcrossKeys(ops, key []int32) ([]int32, error) {
	hasOneKey := func(group []int32) bool {
		return !slices.ContainsFunc(group, func(op int32) bool { return key[op] != key[group[0]] })
	}
	groups := slices.DeleteFunc(r.inGroups(ops), hasOneKey)
	if r.Successors == nil && hasManyPairs(groups...) {
		return nil, errManyPairs
	}
	for _, group := range groups {
		for _, a := range group {
			candidates := group
			if r.Successors != nil {
				candidates = r.Successors[a]
			}
			for _, b := range candidates {
				if key[a] != key[b] && r.Precedes(a, b) {
					return []int32{a, b}, nil
				}
			}
		}
	}
	return nil, nil
}
