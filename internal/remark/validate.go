package remark

// This file reads what a user has written about warnings: the requirement that refuses them, and their codes.

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"pinyon/engine/history/suggest"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// RefusesWarnings reports whether a value of --require is "complete".
func RefusesWarnings(requirement string) bool {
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

// ValidateAllowed returns an error if a code of --allow is unknown, or if none of the requirements would refuse a warning.
func ValidateAllowed(allowed, requirements []string) error {
	for _, code := range SplitCodes(allowed) {
		if err := ValidateCode(code); err != nil {
			return fmt.Errorf("--allow: %w", err)
		}
	}
	if len(allowed) > 0 && !slices.ContainsFunc(requirements, RefusesWarnings) {
		return errors.New("--allow has no effect by itself, because a pass may have any warning; add --require complete")
	}
	return nil
}

// WhyIncomplete says why a pass with these warnings does not meet --require complete, or returns "" if it does.
func WhyIncomplete(warnings []spec.Warning, allowed []string) string {
	var briefs, codes []string
	for _, w := range warnings {
		if code := KindOf(w.Code).Code; !slices.Contains(SplitCodes(allowed), code) {
			briefs = append(briefs, w.Brief)
			codes = append(codes, code)
		}
	}
	if briefs == nil {
		return ""
	}
	return fmt.Sprintf("required a complete check, but %s; do as the warning says, or if you accept the risk, add --allow %s",
		strings.Join(briefs, ", and "), strings.Join(SplitCodes(codes), ","))
}

// ValidateCode returns an error unless code is that of a warning.
func ValidateCode(code string) error {
	switch kind := KindOf(code); {
	case kind.Code == code && kind.IsWarning:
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
		if kind.IsWarning && similarity[kind.Code] > 0 {
			nearest = append(nearest, kind.Code)
		}
	}
	slices.SortStableFunc(nearest, func(a, b string) int { return similarity[b] - similarity[a] })
	const most = 3
	return nearest[:min(len(nearest), most)]
}
