package remark

// This file reads what a user has written about warnings: the requirement that refuses them, and their codes.

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"pinyon/engine/history/suggest"
	"pinyon/internal/algo"
)

// IsComplete reports whether a value of --require is "complete".
func IsComplete(requirement string) bool {
	return strings.EqualFold(strings.TrimSpace(requirement), "complete")
}

// SplitCodes returns the distinct codes in the values of --allow, sorted. A value may have several, with commas.
func SplitCodes(lists []string) (codes []string) {
	for _, list := range lists {
		codes = append(codes, algo.Map(strings.Split(list, ","), strings.TrimSpace)...)
	}
	slices.Sort(codes)
	return slices.Compact(codes)
}

// ValidateAllowed returns an error if a code of --allow is unknown.
func ValidateAllowed(allowed []string) error {
	for _, code := range SplitCodes(allowed) {
		if err := ValidateCode(code); err != nil {
			return fmt.Errorf("--allow: %w", err)
		}
	}
	return nil
}

// RetiredCodes are those of warnings that no check gives. Stored runs and cluster files may still allow them.
var RetiredCodes = []string{"assumption-broken", "hints-ignored", "keys-checked-apart", "server-errors"}

// ValidateCode returns an error unless code is that of a warning.
func ValidateCode(code string) error {
	switch kind := KindOf(code); {
	case kind.Code == code && kind.IsWarning(), slices.Contains(RetiredCodes, code):
		return nil
	case kind.Code == code:
		return fmt.Errorf("%s is the code of a notice, which never makes a check incomplete; remove it", code)
	}
	advice := ""
	if nearest := nearestCodes(code); nearest != nil {
		advice = " (nearest: " + strings.Join(nearest, ", ") + ")"
	}
	return fmt.Errorf("no warning has the code %q%s; each warning ends with its code, and "+
		"docs/reference/warnings.md lists them all", code, advice)
}

// nearestCodes returns a few codes of warnings that have words like those of an unknown code, the most similar first.
func nearestCodes(unknown string) (nearest []string) {
	words := strings.FieldsFunc(strings.ToLower(unknown), func(c rune) bool { return !unicode.IsLetter(c) })
	similarity := map[string]int{}
	for _, kind := range Kinds() {
		known := append(strings.Split(kind.Code, "-"), kind.Code)
		similarity[kind.Code] = algo.Count(words, func(word string) bool {
			return slices.Contains(known, word) || suggest.Closest(word, known) != ""
		})
		if kind.IsWarning() && similarity[kind.Code] > 0 {
			nearest = append(nearest, kind.Code)
		}
	}
	slices.SortStableFunc(nearest, func(a, b string) int { return similarity[b] - similarity[a] })
	const most = 3
	return nearest[:min(len(nearest), most)]
}
