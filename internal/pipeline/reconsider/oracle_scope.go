package reconsider

// This file keeps an oracle whose scope is one key from blaming a correct service.
//
// To an oracle, a model with keys on demand is one object, so it compares the hints of all calls. That is right for a
// revision or a log position, but not for a version that each key counts by itself. The scope "key" is the default, and
// does not say which of the two the hints are. A pass holds in either case.

import (
	"context"
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/allowance"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/remark"
)

func isPerKey(o order.Oracle) bool { return !o.AllKeys }

// oraclePerKey is the row of alternatives.
func oraclePerKey() alternative {
	return alternative{
		purpose: "in case each key counts its hints by itself",
		after:   []spec.Kind{spec.Violation}, mayBeAdopted: true,
		changes: withoutOraclesPerKey,
		ifPass:  askForScope, ifViolation: preferViolationWithoutScope, ifUntried: failWithError,
	}
}

const scopeAdvice = `if its hints come from one sequence for all keys, state "scope: all" in the oracle (in Go, set ` +
	"AllKeys); if each key counts them by itself, check without it, as with --oracle none"

// oracleWithScopeKey returns the name of the first oracle of a whose scope is one key, or "".
func (a answer) oracleWithScopeKey() string {
	if i := slices.IndexFunc(a.Report.CheckedOracles, isPerKey); i >= 0 {
		return a.Report.CheckedOracles[i].Name
	}
	return ""
}

func withoutOraclesPerKey(_ context.Context, a answer) []change {
	name := a.oracleWithScopeKey()
	if name == "" || a.Subject == nil || !a.Subject.OnDemand {
		return nil
	}
	others := slices.DeleteFunc(slices.Clone(a.Report.CheckedOracles), isPerKey)
	return []change{{
		oracles: others, effort: allowance.Whole,
		condition: "oracle " + name + " must not compare the hints of different keys", advice: scopeAdvice,
	}}
}

func askForScope(_ context.Context, t trial) amendment {
	return amendment{err: errs.Usagef("%s: the history fails only under oracle %s, whose scope is one key. But the model "+
		"asks for its keys on demand, so the oracle has compared the hints of different keys; %s",
		t.first.Report.Path, t.first.oracleWithScopeKey(), scopeAdvice)}
}

// preferViolationWithoutScope adopts the answer without the oracle. The explanation, and any check of other levels,
// might otherwise rest on hints that cannot be compared.
func preferViolationWithoutScope(_ context.Context, t trial) amendment {
	remark.OracleScopeUnclear.Note(&t.other.Report, "the violation was found without oracle "+t.first.oracleWithScopeKey()+
		", whose scope is one key; "+scopeAdvice)
	return amendment{adopt: &t.other}
}
