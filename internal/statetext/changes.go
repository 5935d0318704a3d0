package statetext

// This file describes the difference between two states.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// Lengths, in characters.
const (
	shortList  = 24 // a tuple that is shown whole before and after a change
	shortValue = 60
)

// Changes returns a clause for each part in which two states differ, such as "free: 10 -> 7" or "ready: added 130".
func Changes(before, after string) []string { return changesAt("", before, after) }

func changesAt(path, before, after string) []string {
	if before == after {
		return nil
	}
	a, isCollection := parse(before)
	b, staysCollection := parse(after)
	switch {
	case !isCollection || !staysCollection:
	case a.isObject && b.isObject:
		return orReordered(path, changesOfMembers(path, a.items, b.items))
	case len(before) > shortList || len(after) > shortList || len(a.items) != len(b.items):
		return orReordered(path, changesOfElements(path, a.items, b.items))
	}
	before, after = withoutCommonStart(before, after)
	return []string{at(path, phrase.Clip(before, shortValue)+" -> "+phrase.Clip(after, shortValue))}
}

func at(path, change string) string { return phrase.JoinNonEmpty(": ", path, change) }

// withoutCommonStart cuts two long texts shortly before their first difference.
func withoutCommonStart(before, after string) (string, string) {
	const kept = 12
	a := []rune(before)
	b := []rune(after)
	same := 0
	for same < min(len(a), len(b)) && a[same] == b[same] {
		same++
	}
	if max(len(a), len(b)) <= shortValue || same <= kept {
		return before, after
	}
	return "..." + string(a[same-kept:]), "..." + string(b[same-kept:])
}

func changesOfMembers(path string, before, after []item) (changes []string) {
	old := map[string]string{}
	for _, member := range before {
		old[member.label] = member.value
	}
	var added []item
	for _, member := range after {
		if value, existed := old[member.label]; existed {
			changes = append(changes, changesAt(phrase.JoinNonEmpty(".", path, member.name()), value, member.value)...)
		} else {
			added = append(added, member)
		}
	}
	remains := algo.SetOf(after, func(member item) string { return member.label })
	removed := slices.DeleteFunc(before, func(member item) bool { return remains[member.label] })
	return append(changes, removalsAndAdditions(path, removed, added)...)
}

func changesOfElements(path string, before, after []item) (changes []string) {
	const maxReplaced = 3
	if len(before) == len(after) { // it may be a tuple, whose positions are like names
		replaced := slices.DeleteFunc(algo.Identity(len(before)), func(i int32) bool { return before[i] == after[i] })
		if len(replaced) <= maxReplaced {
			for _, i := range replaced {
				changes = append(changes, changesAt(fmt.Sprintf("%s[%d]", path, i), before[i].text(), after[i].text())...)
			}
			return changes
		}
	}
	return removalsAndAdditions(path, algo.Minus(before, after), algo.Minus(after, before))
}

// orReordered returns the changes of a collection that is known to differ.
func orReordered(path string, changes []string) []string {
	if changes == nil {
		return []string{at(path, "reordered")}
	}
	return changes
}

func removalsAndAdditions(path string, removed, added []item) (changes []string) {
	if len(removed) > 0 {
		changes = append(changes, at(path, "removed "+phrase.Clip(phrase.Join(removed, ", ", item.text), shortValue)))
	}
	if len(added) > 0 {
		changes = append(changes, at(path, "added "+phrase.Clip(phrase.Join(added, ", ", item.text), shortValue)))
	}
	return changes
}

// Summary returns the Changes as one text, of which only the first few are spelled out.
func Summary(before, after string) string {
	const most = 4
	changes := Changes(before, after)
	if len(changes) > most+1 {
		changes = append(changes[:most], fmt.Sprintf("and %d more changes", len(changes)-most))
	}
	return strings.Join(changes, "; ")
}
