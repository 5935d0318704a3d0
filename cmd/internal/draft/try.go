package draft

// This file implements "pinyon oracles --try". A user who writes an oracle wants to see that each rule does
// something: a rule with a misspelled hint orders nothing, and the check still passes. So Try applies each rule
// by itself, and counts its effect.

import (
	"fmt"
	"strings"
	"text/tabwriter"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/phrase"
	"pinyon/oracles"
)

// Try returns a table with a line for each rule of the oracle o: how many operations of v have the rule's
// hints, and how many pairs of concurrent operations the rule orders directly, without following chains of
// pairs. If several rules give hard order, a last line counts them together.
func Try(o order.Oracle, v *history.View) (string, error) {
	// Each effect has the name of a Rule, how many operations are Hinted for it, and the Rules that it alone
	// produces.
	ruleEffects, err := oracles.Try(o, v)
	if err != nil {
		return "", err
	}
	// The concurrent pairs in the oracle's scope (on all keys, or on the same key), sampled if they are more than
	// maxPairs.
	pairs := findConcurrentPairs(v, o.AllKeys, maxPairs)
	var b strings.Builder
	fmt.Fprintf(&b, "%s; %s\n", phrase.Counted(v.N, "operation", "operations"), pairs)
	table := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "rule\toperations with its hints\tconcurrent pairs ordered")
	var hard []order.Source // of all rules
	hardRules := 0          // how many rules give hard order
	for _, rule := range ruleEffects {
		fmt.Fprintf(table, "%s\t%s (%s)\t%s\n", quoteIfUnprintable(rule.Rule), phrase.Number(rule.Hinted),
			percent(rule.Hinted, v.N), describeEffect(rule.Rules, pairs))
		hard = append(hard, rule.Rules.Hard...)
		if len(rule.Rules.Hard) > 0 {
			hardRules++
		}
	}
	if hardRules > 1 {
		fmt.Fprintf(table, "all hard rules\t\t%s\n", pairs.describeOrdered(hard))
	}
	err = table.Flush()
	return b.String(), err
}

// describeEffect says how many of the pairs one rule orders, and how often the history breaks it. r holds what
// the rule produced. Its Findings are the places where hints contradict the rule, such as two writes that share
// a unique hint.
func describeEffect(r *order.Rules, pairs *concurrentPairs) string {
	text := "-"
	switch {
	case r.Hard != nil:
		text = pairs.describeOrdered(r.Hard)
	case r.Soft != nil:
		text = pairs.describeOrdered(r.Soft) + ", soft"
	}
	if r.Findings != nil {
		text += ", violated " + phrase.Counted(len(r.Findings), "time", "times")
		text = strings.TrimPrefix(text, "-, ") // the dash stands only in an otherwise empty cell
	}
	return text
}
