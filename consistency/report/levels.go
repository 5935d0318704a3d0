package report

// This file puts the names of consistency levels into English sentences, for every kind of report. Some names
// are adjectives ("key k is not linearizable"), others are nouns ("key k violates read-atomic"), and an
// analysis needs a third form ("fails the set-full analysis"). The file also has a short explanation of each
// level, for reports that mention a level which the user did not ask for.

import (
	"slices"
	"strconv"
	"strings"

	"pinyon/engine/spec"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/phrase"
)

// A claim is what a history was checked against: a level, and the oracles that were in force.
type claim struct {
	level   string // the level's name, as a sentence shows it
	synonym string // another name to show in parentheses, such as "strict serializable"; may be ""
	oracles []string
	// shares are set for a pass in which analyses checked some keys: what holds, and on how many keys.
	shares []share
}

// A share is a claim that holds on some of the keys.
type share struct {
	claim
	keys int
}

// claimOf returns the claim that v is the verdict on. For a pass, that is what was checked.
func claimOf(v *spec.Verdict) claim {
	isMain := func(c spec.Clause) bool { return c.Kind == spec.ClauseOrder || c.Kind == spec.ClauseAnalysis }
	if v.Kind == spec.Consistent && slices.ContainsFunc(v.Clauses, isMain) {
		return claimOfClauses(v.Clauses)
	}
	return askedClaim(v)
}

// askedClaim returns the level and the oracles that were asked for.
func askedClaim(v *spec.Verdict) claim {
	c := claim{level: v.Level, oracles: v.Oracles}
	if v.Oracles != nil { // v.Level then begins with their names: "etcd-linearizable"
		c.level = strings.TrimPrefix(v.Level, strings.Join(v.Oracles, "-")+"-")
	}
	return c.inWords()
}

// claimOfClauses returns the claim that the clauses of a verdict add up to.
func claimOfClauses(clauses []spec.Clause) claim {
	var oracles []string
	for _, clause := range clauses {
		if clause.Kind == spec.ClauseHints {
			oracles = append(oracles, clause.Name)
		}
	}
	var shares []share
	isShared := slices.ContainsFunc(clauses, func(c spec.Clause) bool { return c.Keys > 0 })
	for _, clause := range clauses {
		if isShared && clause.Keys == 0 {
			continue
		}
		switch clause.Kind {
		case spec.ClauseOrder:
			shares = append(shares, share{claim{level: clause.Name, oracles: oracles}.inWords(), clause.Keys})
		case spec.ClauseAnalysis:
			shares = append(shares, share{claimOfAnalysis(clause.Name), clause.Keys})
		}
	}
	c := shares[0].claim
	if len(shares) > 1 {
		c.shares = shares
	}
	return c
}

func claimOfAnalysis(name string) claim { return claim{level: name + " analysis"} }

// claimOfPart returns the claim that p, a part of v, is the verdict on.
func claimOfPart(v *spec.Verdict, p *spec.Part) claim {
	switch {
	case p.Analysis != "":
		return claimOfAnalysis(p.Analysis)
	case v.Split:
		return askedClaim(v)
	}
	return claimOf(v)
}

// inWords returns c with its level as a sentence shows it.
func (c claim) inWords() claim {
	// Alone, these would read as everyday words.
	if c.level == "session" || c.level == "timeline" || c.level == "eventual" {
		c.level += " consistency"
	}
	if settled, ok := strings.CutPrefix(c.level, "eventual:t="); ok {
		c.level = "eventual consistency within " + settled
	}
	c.level = spellOutBound(c.level)
	return c
}

// spellOutBound returns the name of a level as a text shows it. Only max-staleness changes, and only if its bound has
// a number of writes. That number is spelled out, because the user may have meant a time and forgotten its unit. A
// bound with both parts is not shown as it is typed, because "2,500ms" would read as 2500 ms.
func spellOutBound(level string) string {
	bound, isMaxStaleness := strings.CutPrefix(level, "max-staleness:")
	bound, guarantees, _ := strings.Cut(bound, "+")
	first, duration, hasBoth := strings.Cut(bound, ",")
	writes, err := strconv.Atoi(first)
	switch {
	case !isMaxStaleness || err != nil:
		return level
	case hasBoth:
		return phrase.JoinNonEmpty("+", "max-staleness", guarantees) +
			" (at most " + counted(writes, "write", "writes") + " and " + duration + " behind)"
	}
	return level + " (at most " + counted(writes, "write", "writes") + " behind)"
}

// adjectiveLevels matches the names of levels that are adjectives, and so can follow "is".
var adjectiveLevels = lazyregexp.New(`(^|-)(linearizable|serializable|sequential)$|^(causal|regular|safe)$`)

// isAnalysis reports whether the history was checked by an analysis, which has no level. The
// verdict then has a text such as "set-full analysis" in place of one.
func (c claim) isAnalysis() bool { return strings.HasSuffix(c.level, " analysis") }

// String returns the claim in words: "linearizable, with oracle etcd".
func (c claim) String() string { return c.level + c.qualifiers() }

// qualifiers returns the words that follow the level's name: its synonym and the oracles, or "".
func (c claim) qualifiers() (s string) {
	if c.synonym != "" {
		s = " (" + c.synonym + ")"
	}
	switch len(c.oracles) {
	case 0:
		return s
	case 1:
		return s + ", with oracle " + c.oracles[0]
	}
	return s + ", with oracles " + phrase.And(c.oracles)
}

// violatedText returns the end of a sentence that reports a violation:
// "is not linearizable", "violates read-atomic".
func (c claim) violatedText() string {
	switch {
	case c.isAnalysis():
		return "fails the " + c.String()
	case adjectiveLevels().MatchString(c.level):
		return "is not " + c.String()
	}
	return "violates " + c.String()
}

// holdsText says that the claim holds on a number of keys: "3 keys, each linearizable", "read-atomic holds
// on 3 keys". If keys is 0, it says that of the whole history: "linearizable", "read-atomic holds".
func (c claim) holdsText(keys int) string {
	if c.shares != nil {
		return phrase.Join(c.shares, "; ", func(s share) string { return s.holdsText(s.keys) })
	}
	s := c.level + " holds"
	switch adjective := adjectiveLevels().MatchString(c.level); {
	case c.isAnalysis():
		s = "the " + c.level + " passes"
	case adjective && keys == 0:
		return c.String()
	case adjective && keys == 1:
		return "1 key " + c.String()
	case adjective:
		return number(keys) + " keys, each " + c.String()
	}
	if keys > 0 {
		s += " on " + counted(keys, "key", "keys")
	}
	return s + c.qualifiers()
}

// Finding returns the verdict of p, one of in.Verdict.Parts, in a few words:
// "linearizable", "violates read-atomic".
func (in *Input) Finding(p *spec.Part) string {
	switch c := claimOfPart(in.Verdict, p); {
	case p.Skipped: // --fail-fast stopped before this key
		return "not checked"
	case p.Kind == spec.Consistent:
		return c.holdsText(0)
	case p.Kind == spec.Violation:
		return strings.TrimPrefix(c.violatedText(), "is ")
	case p.Kind == spec.Unknown:
		return "undecided"
	}
	return "nothing was tested"
}

// glossed returns the name of a level with its gloss, a reminder of what it promises. It is for a
// reader who did not ask for that level and may not know it.
func glossed(level string) string {
	name, _, _ := strings.Cut(level, ":")
	if gloss := glosses[name]; gloss != "" {
		return level + " (" + gloss + ")"
	}
	return level
}

// glosses has an entry for each level that a report may mention unasked, by its name without parameters.
// The entry is empty for a level that is well known. The exact definitions are in "pinyon levels".
var glosses = map[string]string{
	"linearizable":                      "",
	"sequential":                        "one order for all clients, regardless of real time",
	"ordered-sequential":                "writes follow real time, reads may be stale",
	"real-time-writes":                  "sequential, and writes follow each other in real time",
	"regular-sequential":                "sequential, and reads see the writes that have returned",
	"prefix-sequential":                 "one order of writes, of which a read sees any prefix",
	"prefix-linearizable":               "a key's writes follow real time, and a read sees any prefix of them",
	"per-key-sequential":                "one order for each key, regardless of real time",
	"bounded-staleness":                 "reads may be stale up to that bound",
	"timeline":                          "a key's writes follow real time, and reads may be stale or go back",
	"regular":                           "a read during a write may see the old value or the new",
	"regular-weak":                      "each read, taken alone, sees a latest write or a concurrent one",
	"safe":                              "a read during a write may return anything",
	"pram":                              "each client's writes are seen in their order",
	"causal":                            "no read misses a write in its causal past",
	"causal-memory":                     "causal, and each client keeps to one order of the writes",
	"causal-convergence":                "causal, with one order of the writes for all clients",
	"session":                           "the four session guarantees; a client may see an effect without its cause",
	"read-your-writes":                  "a client sees its own writes",
	"monotonic-reads":                   "a client's reads never go back",
	"monotonic-writes":                  "a client's writes take effect in their order",
	"writes-follow-reads":               "a client's writes come after the writes that it has read",
	"read-your-writes+monotonic-writes": "a client sees its own writes, in their order",

	"strict-serializable":                        "serializable in real-time order",
	"strong-session-serializable":                "serializable in each client's order",
	"serializable":                               "",
	"repeatable-read":                            "serializable except for phantoms",
	"strong-snapshot-isolation":                  "snapshot isolation with fresh snapshots",
	"strong-session-snapshot-isolation":          "snapshot isolation, and clients see their own commits",
	"snapshot-isolation":                         "",
	"strong-session-transactional-prefix":        "snapshots include a client's own commits; updates may be lost",
	"transactional-prefix":                       "snapshots, but updates may be lost",
	"strong-session-parallel-snapshot-isolation": "causal, and no update is lost",
	"parallel-snapshot-isolation":                "a transaction sees all that it depends on; forks are allowed",
	"consistent-view":                            "a transaction sees all that it depends on",
	"transactional-causal":                       "a transaction sees all of its causal past",
	"strong-session-read-atomic":                 "transactions are seen whole, and clients see their own commits",
	"read-atomic":                                "a transaction is seen whole or not at all",
	"strong-session-read-committed":              "only committed writes are read, and never go back within a transaction",
	"monotonic-atomic-view":                      "once one write of a transaction is seen, so are its other writes",
	"read-committed":                             "",
	"read-uncommitted":                           "",
}
