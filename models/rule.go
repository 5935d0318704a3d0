package models

// This file decides which model each operation gets in a history with several (see Mixed). Of the rules whose pattern
// matches an operation, the most specific wins. The pattern for the operation's name counts first, and then that for
// its key. For example, the key "lock7" goes to the rule "lock*" rather than "*".

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/opname"
	"pinyon/models/internal/decode"
)

// Rule gives a model to the operations that match a pattern: KEYS, op:NAMES, or
// both with a space between. Each is a list of alternatives separated by |, in
// which * matches any string and ? any character.
type Rule struct {
	Pattern string
	// for an analysis, an Entry with only its Name will do
	Model Entry
}

// glob is a compiled pattern, such as "a*|b?".
type glob []alternative

// alternative is one part of a pattern between the bars.
type alternative struct {
	pattern *regexp.Regexp
	weight  int // how specific it is; always positive
}

// newGlob compiles a pattern: alternatives separated by |, in which * matches any string and ? any character.
func newGlob(pattern string) (g glob) {
	for _, text := range strings.Split(strings.ToValidUTF8(pattern, "?"), "|") {
		text = strings.TrimSpace(text)
		expr := strings.NewReplacer(`\*`, ".*", `\?`, ".").Replace(regexp.QuoteMeta(text))
		// A literal character weighs 4 and a ? weighs 2. Having any * takes off 1, so "a" beats "a*". The base of 2
		// keeps even "*" positive.
		stars := strings.Count(text, "*")
		marks := strings.Count(text, "?")
		literals := len(text) - stars - marks
		weight := 2 + 4*literals + 2*marks - min(stars, 1)
		g = append(g, alternative{pattern: regexp.MustCompile("(?s)^" + expr + "$"), weight: weight})
	}
	return g
}

// weight returns the weight of the most specific alternative that matches any of the spellings, or 0 if none does.
func (g glob) weight(spellings ...string) (best int) {
	for _, a := range g {
		if slices.ContainsFunc(spellings, a.pattern.MatchString) {
			best = max(best, a.weight)
		}
	}
	return best
}

// MatchesOperation reports whether an operation's name matches the NAMES of a
// Rule's pattern. As in models, case does not matter and _ is -.
func MatchesOperation(names, f string) bool { return nameGlob(names).weight(opname.Fold(f)) > 0 }

// nameGlob compiles a pattern for the names of operations. It may begin with a colon, as Jepsen writes names.
func nameGlob(names string) glob { return newGlob(opname.Fold(strings.TrimPrefix(names, ":"))) }

// matcher is the compiled pattern of a Rule.
type matcher struct{ keys, names glob }

// newMatcher compiles "KEYS", "op:NAMES" or "KEYS op:NAMES". A half that is left out matches everything.
func newMatcher(pattern string) matcher {
	keys, names, byName := strings.Cut(" "+pattern, " op:")
	if !byName {
		names = "*"
	}
	return matcher{keys: newGlob(cmp.Or(keys, "*")), names: nameGlob(names)}
}

// rank returns how specifically the pattern matches an operation named f on key, or 0 if it does not match. The weight
// of the name is in the high bits, so it counts first. The key may match with or without its quotes.
func (m matcher) rank(key, f string) int64 {
	byName := m.names.weight(opname.Fold(f))
	byKey := m.keys.weight(key, decode.BareName(history.ParseLabel(key)))
	if byName == 0 || byKey == 0 {
		return 0
	}
	return int64(byName)<<32 | int64(byKey)
}

// matchRules returns, for each operation of h, the index of the most specific rule that matches it.
func matchRules(h *history.Raw, rules []Rule) ([]int, error) {
	matchers := algo.Map(rules, func(r Rule) matcher { return newMatcher(r.Pattern) })
	type keyAndName struct{ key, f string }
	decided := map[keyAndName]int{} // so that each pair is matched only once
	ruleOf := make([]int, h.Len())
	ranks := make([]int64, len(rules))
	for i := range ruleOf {
		op := keyAndName{key: h.Key(i), f: h.F(i)}
		best, ok := decided[op]
		if !ok {
			for r, m := range matchers {
				ranks[r] = m.rank(op.key, op.f)
			}
			var err error
			best, err = bestRule(rules, ranks)
			if err != nil {
				return nil, h.Errorf(i, "%s on key %s %v", op.f, cmp.Or(op.key, `""`), err)
			}
			decided[op] = best
		}
		ruleOf[i] = best
	}
	return ruleOf, nil
}

// bestRule returns the index of the rule with the highest rank. It fails if no rule matches, or if two with different
// models tie. The error continues a sentence about the operation.
func bestRule(rules []Rule, ranks []int64) (int, error) {
	if cmp.Or(ranks...) == 0 {
		return 0, errors.New("has no model; add --model PATTERN=MODEL, or leave it out with --ignore")
	}
	best := slices.Index(ranks, slices.Max(ranks))
	for r := range rules {
		if ranks[r] == ranks[best] && !rules[r].Model.sameModel(rules[best].Model) {
			return 0, errors.New("matches both " + rules[best].String() + " and " + rules[r].String() +
				"; make one pattern more specific")
		}
	}
	return best, nil
}

func (r Rule) String() string { return r.Pattern + "=" + r.Model.Name }

// sameModel reports whether two entries are the same model. Text, the source of a model from a file, tells apart
// those that have the same name.
func (e Entry) sameModel(other Entry) bool { return e.Name == other.Name && e.Text == other.Text }
