package levels

// This file helps LookupLevel with the names that other tools use for levels, above all Elle
// (elle.consistency-model) and Maelstrom. It also words the error for a name that Pinyon does not know.

import (
	"fmt"
	"strings"

	"pinyon/engine/history/suggest"
)

// aliases maps other names, in lower case, to those of built-in levels. The empty name selects the default level.
var aliases = map[string]string{
	"":     "linearizable",
	"osc":  "ordered-sequential",
	"rsc":  "regular-sequential",
	"pram": "pram", // so that PRAM is accepted in capitals

	// Names that start with "pl-" are the portable levels of Adya's thesis.
	"pl-ss":                 "strict-serializable",
	"strong-serializable":   "strict-serializable",
	"session-serializable":  "strong-session-serializable",
	"pl-3":                  "serializable",
	"1sr":                   "serializable", // one-copy serializability
	"conflict-serializable": "serializable",
	"view-serializable":     "serializable",
	"pl-2.99":               RepeatableRead,
	"pl-si":                 "snapshot-isolation",
	"pl-2+":                 "consistent-view",
	"pl-2":                  "read-committed",
	"pl-1":                  "read-uncommitted",

	"strong-session-consistent-view":       "strong-session-parallel-snapshot-isolation",
	"strong-session-monotonic-atomic-view": "strong-session-read-committed",
}

// unsupportedLevels are levels that Pinyon does not check. Each entry has the level's names, separated by spaces,
// and the nearest weaker and stronger levels that Pinyon does check.
var unsupportedLevels = []struct{ names, weaker, stronger string }{
	{names: "cursor-stability pl-cs", weaker: "read-committed", stronger: "consistent-view"},
	{names: "monotonic-view pl-2l", weaker: "monotonic-atomic-view", stronger: "consistent-view"},
	{names: "monotonic-snapshot-read pl-msr", weaker: "read-committed", stronger: "snapshot-isolation"},
	{names: "forward-consistent-view pl-fcv", weaker: "consistent-view", stronger: "snapshot-isolation"},
	{names: "update-serializable pl-3u", weaker: "consistent-view", stronger: "serializable"},
	{names: "update-atomic", weaker: "read-atomic", stronger: "parallel-snapshot-isolation"},
	{names: "causal-cerone", weaker: "read-atomic", stronger: "transactional-causal"},
	{
		names:  "strong-session-read-uncommitted strong-session-pl-1",
		weaker: "read-uncommitted", stronger: "strong-session-read-committed",
	},
	{names: "strong-session-pl-2", weaker: "read-committed", stronger: "strong-session-read-committed"},
	{names: "strong-read-uncommitted strong-pl-1", weaker: "read-uncommitted", stronger: "strong-snapshot-isolation"},
	{names: "strong-read-committed strong-pl-2", weaker: "read-committed", stronger: "strong-snapshot-isolation"},
}

// unknownLevel returns the error for a name that is no built-in level, with the best advice that there is.
func unknownLevel(name string) error {
	if strings.EqualFold(name, "prefix") {
		return fmt.Errorf("level %q has several meanings; use transactional-prefix for transactions, as Elle "+
			"means it, or prefix-sequential for single operations", name)
	}
	for _, l := range unsupportedLevels {
		if strings.Contains(" "+l.names+" ", " "+strings.ToLower(name)+" ") {
			return fmt.Errorf("level %q cannot be checked directly; "+
				"a history satisfies it if it passes %s, and violates it if it fails %s", name, l.stronger, l.weaker)
		}
	}
	if near := suggest.Closest(name, Names()); near != "" {
		return fmt.Errorf("unknown level %q; did you mean %q? (pinyon levels lists them)", name, near)
	}
	return fmt.Errorf("unknown level %q; expected one of %s", name, strings.Join(Names(), ", "))
}
