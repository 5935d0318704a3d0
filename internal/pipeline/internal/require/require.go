package require

// This file parses a requirement, and counts the operations of a history to see whether it holds. The syntax is an
// outcome, and then, each optional, names of operations in parentheses, a period, and a comparison with a number
// or a percentage. Without a comparison, at least one such operation is required.

import (
	"cmp"
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"sort"
	"strings"

	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/remark"
)

// requirement is one of Options.Require: how many operations must have an outcome.
type requirement struct {
	text    string
	outcome history.Outcome
	names   []string // nil: all operations
	period  string   // "", "during faults", "during each fault" or "after faults"
	compare string   // "<", "<=", "=", "==", ">=" or ">"
	bound   *big.Rat // exact, so that a percentage is not rounded
	percent bool     // bound is a percentage of the operations that were called in the period
}

const requirementSyntax = `^(ok|fail|failed|pending|info) ?` + // group 1: the outcome
	`(?:\(([^()]+)\))? ?` + // 2: the names of operations
	`(during faults|during each fault|after faults)? ?` + // 3: the period
	`(?:([<>=]=?) ?(\d+(?:\.\d+)?) ?(%?))? ?` + // 4: the comparison, 5: the bound, 6: a percent sign
	`(during faults|during each fault|after faults)?$` // 7: the period may also come last

func parseRequirement(text string) (requirement, error) {
	req := requirement{text: strings.Join(strings.Fields(text), " ")}
	m := regexp.MustCompile(requirementSyntax).FindStringSubmatch(strings.ToLower(req.text))
	if m == nil || m[3] != "" && m[7] != "" {
		return req, errs.Usagef("--require: invalid requirement %q; expected complete, or e.g. 'ok(put) > 100', "+
			"'pending < 5%%', 'ok during faults', 'ok during each fault' "+
			"or 'ok(get) after faults'", text)
	}
	// The first letter tells the outcomes apart. "info" is Jepsen's word for pending.
	outcomes := map[byte]history.Outcome{'o': history.OK, 'f': history.Fail, 'p': history.Info, 'i': history.Info}
	req.outcome = outcomes[m[1][0]]
	req.period = m[3] + m[7]
	req.compare = cmp.Or(m[4], ">")
	req.percent = m[6] != ""
	req.bound, _ = new(big.Rat).SetString(cmp.Or(m[5], "0"))
	if m[2] != "" {
		for name := range strings.SplitSeq(m[2], ",") {
			req.names = append(req.names, strings.TrimPrefix(strings.TrimSpace(name), ":"))
		}
	}
	switch {
	case slices.Contains(req.names, ""):
		return req, errs.Usagef("--require %q: empty operation name", text)
	case req.percent && req.bound.Cmp(big.NewRat(100, 1)) > 0:
		return req, errs.Usagef("--require %q: a percentage cannot exceed 100", text)
	}
	return req, nil
}

// Calls are the operations that requirements count, such as those of a history.Raw. F is the name of an operation,
// and Invoke and Return are its times.
type Calls interface {
	Len() int
	F(i int) string
	Outcome(i int) history.Outcome
	Invoke(i int) int64
	Return(i int) int64
}

// Validate returns an error if text is not a requirement.
func Validate(text string) error {
	if remark.IsComplete(text) {
		return nil
	}
	_, err := parseRequirement(text)
	return err
}

// Apply adds a remark to v for each of the requirements, which must be valid, that the history does not meet. about has
// the notes of the history.
func Apply(requirements []string, v *spec.Verdict, calls Calls, about *history.About) {
	for _, text := range requirements {
		if remark.IsComplete(text) { // it counts no operations
			continue
		}
		req, _ := parseRequirement(text)
		if why := req.whyUnmet(calls, anomaly.Faults(about)); why != "" {
			remark.RequirementUnmet.Note(v, fmt.Sprintf("required %s, but %s", req.text, why))
		}
	}
}

// whyUnmet says why the calls do not meet req, or returns "".
func (req *requirement) whyUnmet(calls Calls, faults []anomaly.Fault) string {
	ops, why := req.selectOps(calls)
	switch {
	case why != "":
		return why
	case req.period == "":
		return req.checkBound(calls, ops, anomaly.Fault{From: -history.Never, To: history.Never})
	case len(faults) == 0:
		return "the history records no faults"
	case req.period == "during faults":
		return req.checkBound(calls, ops, mergeFaults(faults)...)
	case req.period == "after faults":
		last := slices.MaxFunc(faults, func(a, b anomaly.Fault) int { return cmp.Compare(a.To, b.To) })
		if last.To == history.Never {
			return "a fault never ended: " + last.Text
		}
		return req.checkBound(calls, ops, anomaly.Fault{From: last.To, To: history.Never})
	}
	// What is left is "during each fault". A fault without a duration can have no operations.
	faults = slices.DeleteFunc(faults, func(f anomaly.Fault) bool { return f.From == f.To })
	if len(faults) == 0 {
		return "no fault has a duration"
	}
	for n, f := range faults {
		if why := req.checkBound(calls, ops, f); why != "" {
			return fmt.Sprintf("%s during fault %d: %s", why, n+1, f.Text)
		}
	}
	return ""
}

// selectOps returns the operations that req names, in the order of their calls. A name that the history lacks is a
// reason to fail, so that a typo cannot satisfy an upper bound.
func (req *requirement) selectOps(calls Calls) (ops []int, why string) {
	var known []string
	chosen := map[string]bool{}
	for i := range calls.Len() {
		f := calls.F(i)
		yes, ok := chosen[f]
		if !ok {
			yes = req.names == nil || slices.Contains(req.names, strings.ToLower(f))
			known = append(known, strings.ToLower(f))
			chosen[f] = yes
		}
		if yes {
			ops = append(ops, i)
		}
	}
	for _, name := range req.names {
		if !slices.Contains(known, name) {
			const maxListed = 12
			listed := cmp.Or(strings.Join(known[:min(len(known), maxListed)], ", "), "no names")
			return nil, fmt.Sprintf("no operation is named %q; the history has %s", name, listed)
		}
	}
	algo.SortFunc(ops, func(a, b int) int { return cmp.Compare(calls.Invoke(a), calls.Invoke(b)) })
	return ops, ""
}

// checkBound compares the number of operations with the required outcome, among those of ops that were called in
// the periods, with the bound. It returns "" if the requirement holds, or else the counts as a text. The periods
// must not overlap. An operation that succeeded only after its period ended does not count as a success.
func (req *requirement) checkBound(calls Calls, ops []int, periods ...anomaly.Fault) (why string) {
	var n, total int64
	for _, p := range periods {
		first := sort.Search(len(ops), func(k int) bool { return calls.Invoke(ops[k]) >= p.From })
		for _, i := range ops[first:] {
			if calls.Invoke(i) > p.To {
				break
			}
			total++
			if calls.Outcome(i) == req.outcome && (req.outcome != history.OK || calls.Return(i) <= p.To) {
				n++
			}
		}
	}
	value := big.NewRat(n, 1)
	if req.percent {
		value = big.NewRat(100*n, max(total, 1))
	}
	// Cmp gives -1, 0 or 1, which picks the character for the true relation. The comparison must contain it.
	if strings.IndexByte(req.compare, "<=>"[value.Cmp(req.bound)+1]) >= 0 {
		return ""
	}
	return fmt.Sprintf("%d of %d %s", n, total, [...]string{"succeeded", "failed", "stayed pending"}[req.outcome])
}

// mergeFaults joins faults that overlap. They are sorted by their start.
func mergeFaults(faults []anomaly.Fault) (merged []anomaly.Fault) {
	for _, f := range faults {
		if n := len(merged) - 1; n >= 0 && f.From <= merged[n].To {
			merged[n].To = max(merged[n].To, f.To)
		} else {
			merged = append(merged, f)
		}
	}
	return merged
}
