package jsonstate

// This file makes the states that a race or a half-done write can leave behind, and that no step of a model gives.
// Within it, the text "" stands for a member that an object lacks.

import (
	"cmp"
	"math/big"
	"slices"
	"strings"

	"pinyon/internal/algo"
)

// maxEdits limits the states that one call returns, since their number doubles with each part that differs.
const maxEdits = 16

// Edit is a state that was put together from others.
type Edit struct {
	Text string
	// Manner has a letter for each part that both sides changed, which says how that part was written. The same code
	// tends to write in the same manner each time.
	Manner string
}

// The letters of Edit.Manner.
const (
	overwritten = "o"
	added       = "a" // a number got the difference, or a list the additions and removals
	addedOnce   = "u" // the same for a list, but without what it already had
	sorted      = "s"
	kept        = "k"
)

// Merges returns the states that can result if a call changes base to mine, and writes that change onto theirs, which
// another call has made of base in the meantime.
func Merges(base, mine, theirs string) []Edit {
	switch {
	case mine == base:
		return []Edit{{Text: theirs}}
	case theirs == base:
		return []Edit{{Text: mine}}
	case mine == "":
		return []Edit{{Manner: overwritten}}
	}
	var merges []Edit
	areAll := func(open byte) bool {
		return mine[0] == open && begins(theirs, open) && (base == "" || base[0] == open)
	}
	switch {
	case theirs == "": // an update of a row that is gone may do nothing
		merges = []Edit{{Manner: kept}}
	case areAll('{'):
		merges = byMember(func(v []string) []Edit { return Merges(v[0], v[1], v[2]) }, base, mine, theirs)
	case areAll('['):
		merges = mergeLists(elementsOf(base), Items(mine), Items(theirs))
	default:
		merges = mergeNumbers(base, mine, theirs)
	}
	merges = append(merges, Edit{Text: mine, Manner: overwritten})
	byText := algo.GroupBy(merges, func(e Edit) string { return e.Text })
	return algo.Map(byText, func(alike []Edit) Edit { return alike[0] })
}

func begins(text string, open byte) bool { return text != "" && text[0] == open }

// elementsOf is Items for a text that may be "".
func elementsOf(text string) []string {
	if text == "" {
		return nil
	}
	return Items(text)
}

// mergeNumbers is Merges for a number that is not simply overwritten. It returns nil for other values.
func mergeNumbers(base, mine, theirs string) []Edit {
	// The sum must be exact, or a merged balance would differ from the recorded one in its last digit.
	before, _ := new(big.Rat).SetString(cmp.Or(base, "0"))
	myNumber, _ := new(big.Rat).SetString(mine)
	theirNumber, _ := new(big.Rat).SetString(theirs)
	if before == nil || myNumber == nil || theirNumber == nil {
		return nil
	}
	sum := new(big.Rat).Sub(myNumber, before)
	sum.Add(sum, theirNumber)
	decimals, _ := sum.FloatPrec()
	merges := []Edit{{Text: sum.FloatString(decimals), Manner: added}}
	if before.Cmp(myNumber) < 0 && myNumber.Cmp(theirNumber) < 0 { // the call may keep the maximum
		merges = append(merges, Edit{Text: theirs, Manner: kept})
	}
	return merges
}

// mergeLists is Merges for a list that is not simply overwritten. It may be a queue, a sorted set or a tuple.
func mergeLists(base, mine, theirs []string) []Edit {
	rest := algo.Minus(theirs, algo.Minus(base, mine))
	additions := algo.Minus(mine, base)
	all := slices.Concat(rest, additions)
	once := slices.Concat(rest, algo.Minus(additions, algo.Minus(theirs, base)))
	merges := []Edit{{Text: listOf(all), Manner: added}, {Text: listOf(once), Manner: addedOnce}}
	if slices.IsSortedFunc(mine, compareElements) && slices.IsSortedFunc(theirs, compareElements) {
		merges = append(merges, Edit{Text: listOf(algo.SortedFunc(once, compareElements)), Manner: sorted})
	}
	if len(base) == len(mine) && len(base) == len(theirs) {
		merges = append(combine(len(base), listOf, func(i int) []Edit { return Merges(base[i], mine[i], theirs[i]) }), merges...)
	}
	return merges
}

// compareElements orders whole numbers by their values, and other elements by their texts.
func compareElements(a, b string) int {
	if isDigit := func(text string) bool { return '0' <= text[0] && text[0] <= '9' }; isDigit(a) && isDigit(b) && len(a) != len(b) {
		return len(a) - len(b)
	}
	return strings.Compare(a, b)
}

// Mixes returns the states that have some parts as they are in a, and the others as they are in b. It leaves out a and b.
func Mixes(a, b string) []Edit {
	return slices.DeleteFunc(mixes(a, b), func(e Edit) bool { return e.Text == a || e.Text == b })
}

func mixes(a, b string) []Edit {
	switch {
	case a == b:
		return []Edit{{Text: a}}
	case begins(a, '{') && begins(b, '{'):
		return byMember(func(v []string) []Edit { return mixes(v[0], v[1]) }, a, b)
	case begins(a, '[') && begins(b, '['):
		ofA := Items(a)
		ofB := Items(b)
		// In a queue that has moved on, all positions differ, and they are not separate parts.
		isTuple := len(ofA) == len(ofB) && (len(ofA) == 2 || len(algo.Minus(ofA, ofB)) != 1)
		if isTuple {
			return combine(len(ofA), listOf, func(i int) []Edit { return mixes(ofA[i], ofB[i]) })
		}
	}
	return []Edit{{Text: a, Manner: kept}, {Text: b, Manner: overwritten}}
}

// byMember returns the objects in which each member has one of the values that edit returns. edit gets the member's
// value in each of the given objects.
func byMember(edit func(values []string) []Edit, objects ...string) []Edit {
	var names []string
	valuesOf := map[string][]string{}
	for i, object := range objects {
		for _, member := range elementsOf(object) {
			name, value := CutMember(member)
			if valuesOf[name] == nil {
				valuesOf[name] = make([]string, len(objects))
				names = append(names, name)
			}
			valuesOf[name][i] = value
		}
	}
	objectOf := func(values []string) string {
		var members []string
		for i, value := range values {
			if value != "" {
				members = append(members, names[i]+":"+value)
			}
		}
		return "{" + strings.Join(algo.Sorted(members), ",") + "}"
	}
	return combine(len(names), objectOf, func(i int) []Edit { return edit(valuesOf[names[i]]) })
}

func listOf(elements []string) string { return "[" + strings.Join(elements, ",") + "]" }

// combine returns up to maxEdits collections, which join makes of one choice for each of their parts.
func combine(parts int, join func(values []string) string, choicesOf func(part int) []Edit) (edits []Edit) {
	choices := make([][]Edit, parts)
	count := 1
	for part := range choices {
		choices[part] = choicesOf(part)
		count = min(count*len(choices[part]), maxEdits)
	}
	values := make([]string, parts)
	for number := range count {
		manner := ""
		// The digits of the number select the choices.
		for part, options := range choices {
			choice := options[number%len(options)]
			number /= len(options)
			values[part] = choice.Text
			manner += choice.Manner
		}
		edits = append(edits, Edit{Text: join(values), Manner: manner})
	}
	return edits
}
