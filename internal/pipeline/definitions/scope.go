package definitions

// If nobody names an oracle, package pipeline may guess one from the names of the hints. The history may agree
// with that guess only in part: some keys may contradict it, or the hints may give order only within each key.
// And an oracle in Go may find that some keys break its assumptions. This file limits the oracle accordingly. A proof
// records the scope, so that the verifier can limit the oracle in the same way.

import (
	"slices"
	"strings"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// OracleScope limits an oracle to the part of a history that agrees with it.
// The zero value leaves an oracle as it is.
type OracleScope struct {
	WithinKeys bool     // order only operations of the same key, even if the oracle would order all
	ExceptKeys []string // ignore the hints of these keys
	// ExceptRules are hard rules that are not used on any key, such as "skyros: write-read". Only stored proofs have any.
	ExceptRules []string
}

// Limit returns the oracle, limited to the scope.
func (scope OracleScope) Limit(oracle order.Oracle) order.Oracle {
	if withSettings := oracle.WithSettings; withSettings != nil {
		oracle.WithSettings = func(settings []string) (order.Oracle, error) {
			other, err := withSettings(settings)
			return scope.Limit(other), err
		}
	}
	if scope.WithinKeys {
		oracle.AllKeys = false
	}
	if len(scope.ExceptRules) > 0 {
		addAllRules := oracle.Order
		oracle.Order = func(v *history.View, rules *order.Rules) error {
			err := addAllRules(v, rules)
			rules.Hard = slices.DeleteFunc(rules.Hard, func(rule order.Source) bool {
				return slices.Contains(scope.ExceptRules, oracle.Name+": "+rule.Name)
			})
			return err
		}
	}
	if len(scope.ExceptKeys) == 0 {
		return oracle
	}
	excepted := algo.Set(scope.ExceptKeys)
	addOrder := oracle.Order
	oracle.Order = func(v *history.View, rules *order.Rules) error {
		limited := *v
		// Hide the hints of the operations on those keys. v.Key[op] is an index into v.KeyName.
		limited.Hints = v.Hints.Without(func(op int32) bool { return excepted[v.KeyName[v.Key[op]]] })
		if err := addOrder(&limited, rules); err != nil {
			return err
		}
		// The oracle's notices and gaps would claim that the excepted operations were recorded without hints.
		rules.Notices = nil
		rules.Gaps = nil
		return nil
	}
	return oracle
}

// BoundsStaleness reports whether a built-in level limits how stale a read may be. Only hints can tell that where values
// repeat, so a check at such a level infers an oracle if none is named.
func BoundsStaleness(level consistency.Level) bool {
	family, _, _ := strings.Cut(level.Name, ":")
	_, isBound := level.StalenessBound() // also true of a copy under another name
	return isBound || strings.HasSuffix(family, "-staleness") && level.Text() == ""
}
