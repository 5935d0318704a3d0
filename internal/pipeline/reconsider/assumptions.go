package reconsider

// This file runs the tests that an oracle in Go may have for its assumptions (order.Assumption.Test). If the history
// breaks one, the hints of the affected keys are not used, or else the one rule that rests on it, and a warning gives
// the evidence. Values and times are still checked. The built-in oracles have no such tests; see designs.go.

import (
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline/decide"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/hints"
	"pinyon/internal/remark"
)

// findBreaches tests the assumptions of an oracle on s. It returns the keys whose hints must not be used, the rules
// that must not be used, and a warning for each assumption that is broken.
func findBreaches(s *spec.Subject, oracle order.Oracle) (keys map[string]bool, rules []string, warnings []spec.Warning) {
	keys = map[string]bool{}
	if s.View.Read == nil { // the model cannot tell reads from writes, which every test needs
		return keys, nil, nil
	}
	for _, assumption := range oracle.Assumptions {
		if assumption.Test == nil {
			continue
		}
		breach := assumption.Test(s.View)
		if breach == nil {
			continue
		}
		affected := map[string]bool{}
		for key, isAffected := range breach.Keys {
			if isAffected {
				affected[s.View.KeyName[key]] = true
				keys[s.View.KeyName[key]] = true
			}
		}
		unused := fmt.Sprintf("the hints were not used%s, because they", hints.OnKeys(affected))
		lost := "those hints show"
		if breach.Rule != "" {
			rules = append(rules, definitions.RuleName(oracle.Name, breach.Rule))
			unused = fmt.Sprintf("the rule %s was not used, because the hints", breach.Rule)
			lost = "that rule shows"
		}
		evidence := fmt.Sprintf(breach.Evidence, algo.Map(breach.Ops, func(op int32) any { return s.Where(op) })...)
		warnings = append(warnings, remark.AssumptionBroken.OfOracle(oracle.Name).About(assumption.Text).Warning(
			"the history breaks an assumption of oracle "+oracle.Name,
			fmt.Sprintf("%s break an assumption of oracle %s: %s. "+
				"The assumption is: %s Pinyon may miss a violation that only %s. %s",
				unused, oracle.Name, evidence, assumption.Text, lost, breach.Remedy)))
	}
	return keys, rules, warnings
}

// exemptBreachedKeys takes the named oracles off the keys on which s breaks one of their assumptions, and records that
// in r.OracleScope. All oracles get the same scope, since a proof records only one.
func exemptBreachedKeys(r *decide.Result, s *spec.Subject) {
	var warnings []spec.Warning
	var exemptRules []string
	exempt := map[string]bool{}
	for _, oracle := range r.Definitions.Oracles {
		keys, rules, found := findBreaches(s, oracle)
		exemptRules = append(exemptRules, rules...)
		warnings = append(warnings, found...)
		for key := range keys {
			exempt[key] = true
		}
	}
	if len(exempt) == 0 && len(exemptRules) == 0 {
		return
	}
	r.OracleScope = definitions.OracleScope{
		ExceptKeys: algo.SortedKeys(exempt), ExceptRules: exemptRules, Warnings: warnings,
	}
	limited := []order.Oracle{} // not nil, which would ask for a guess
	for _, oracle := range r.Definitions.Oracles {
		// An oracle that is left without hints would make a pass vacuous, and claim that none were recorded. That
		// verdict is right only if the oracle has a bound, which is then untested.
		if oracle.Bound != nil || !hasHintsOnlyOn(exempt, s.View, oracle) {
			limited = append(limited, r.OracleScope.Limit(oracle))
		}
	}
	r.Definitions.Oracles = limited
}

// hasHintsOnlyOn reports whether some operations have hints of the oracle, and all of them are on the given keys.
func hasHintsOnlyOn(keys map[string]bool, v *history.View, oracle order.Oracle) bool {
	found := false
	for op := range int32(v.N) {
		if !slices.ContainsFunc(oracle.Hints, func(name string) bool { return v.Hints[name].Has(op) }) {
			continue
		}
		if !keys[v.KeyName[v.Key[op]]] {
			return false
		}
		found = true
	}
	return found
}
