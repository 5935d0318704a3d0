package workload

// This file checks, before a run starts, that the workload can test the model at all: that the model understands the
// operations, and that some result could be wrong.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
)

// WhyVacuous says why a workload cannot test the model of the settings, or returns "" if it can.
func WhyVacuous(claim Claim, c Settings) string {
	model := cmp.Or(c.Model, claim.Model)
	var used []string
	for _, s := range c.Mix {
		if s.Parts > 0 {
			used = append(used, s.F)
		}
	}
	why := c.whyUndecodable(claim, model, used)
	if why == "" && !pinyon.IsFile(model) { // in a file, a name may mean anything
		why = c.whyNoResultCanFail(claim, model, used)
	}
	return why
}

// IsCustom reports whether the model or some operations are the user's own. WhyVacuous then cannot tell which operations
// the others depend on, as orders depend on the one operation that adds stock.
func IsCustom(claim Claim, model string) bool {
	model = cmp.Or(model, claim.Model)
	return len(claim.Generates) > 0 || pinyon.IsFile(model) || len(ModelEntry(model).Ops) == 0
}

// whyUndecodable generates one call of each operation in used, and one final read, and has the model decode each as
// a history of one pending operation. It describes the first call that the model rejects, or returns "". Operations
// that the adapter generates are skipped.
func (c Settings) whyUndecodable(claim Claim, model string, used []string) (why string) {
	var calls []Operation
	// This is the script of the first client, whose number is 0.
	s := New(claim, c).Generator(0, "c1").script
	for _, f := range used {
		if !slices.Contains(claim.Generates, f) {
			calls = append(calls, s.nextOperation(f))
		}
	}
	if claim.Read != "" && !slices.Contains(claim.Generates, claim.Read) {
		calls = append(calls, s.finalRead(claim.Read, KeyName(0)))
	}
	for _, op := range calls {
		// Return is history.Never because the operation is pending. Pack converts the records to the form that
		// CheckRaw takes, and a *history.Error means that the input is malformed.
		h := &history.Records{
			Ops: []history.Op[history.Value, history.Value]{{
				F:       op.F,
				In:      op.In,
				Outcome: history.Info,
				Return:  history.Never,
			}},
		}
		if op.Key != history.Absent {
			h.Ops[0].Key = op.Key.Label()
		}
		h.Header.Initial = claim.Initial
		options := pinyon.Options{Model: model, Workers: 1, Allow: remark.AllWarnings()}
		_, err := pinyon.CheckRaw(context.Background(), history.Pack(h), options)
		if bad, ok := errors.AsType[*history.Error](err); ok {
			return fmt.Sprintf("Pinyon cannot generate the operation %q for the model %s (%s); "+
				"choose other operations with --mix or --workload, or have the adapter generate it", op.F, model,
				bad.Msg)
		}
	}
	return ""
}

// whyNoResultCanFail says why no result of the operations in used could contradict a built-in model, or returns "".
func (c Settings) whyNoResultCanFail(claim Claim, model string, used []string) (why string) {
	entry := ModelEntry(model)
	v := VocabularyOf(entry)
	// The model may need values that never repeat (Unique), a read after the replicas have agreed (Converging), or
	// a final read that returns all that is left (Remains). WriteStep is the verb of a write in its transactions.
	needs := entry.Traits.Workload
	changesNothing := func(f string) bool {
		r := v.Role(f)
		// Taking something away changes nothing in an object that starts empty.
		return r == Reads || r == LooksUp || r > Writes && claim.Initial == history.Absent
	}
	revealsNothing := func(f string) bool { return (v.Role(f) == Writes || v.Role(f) == Removes) && v[f].Out == "" }
	if needs.WriteStep != "" { // the operations are transactions
		changesNothing = func(f string) bool { return f == "read" }
		revealsNothing = func(f string) bool { return f == "write" }
	}
	switch finalRole := v.Role(claim.Read); {
	case len(entry.Ops) == 0: // too little is known of the operations
	case algo.All(used, changesNothing):
		return fmt.Sprintf("the mix %s never writes; add a write to it (%s supports %s)", c.Mix, claim.Name,
			strings.Join(claim.Ops, ", "))
	case algo.All(used, revealsNothing) && (claim.Read == "" || revealsNothing(claim.Read)):
		return fmt.Sprintf(`the mix %s never reads, and the claim of %s names no final "read"`, c.Mix, claim.Name)
	case c.Values > 0 && needs.Unique:
		return fmt.Sprintf(
			"%s needs unique elements, because a duplicate could hide a lost element; leave out --values", model)
	case needs.Converging && claim.Read != "final-read":
		return fmt.Sprintf(
			`%s judges only final reads; in the claim of %s, set "read" to "final-read", `+
				`and answer it once the replicas agree`, model, claim.Name)
	case needs.Remains && finalRole != Reads && finalRole != Takes && finalRole != TakesAll:
		return fmt.Sprintf(
			`%s judges what is left at the end, but the claim of %s names no final "read" that returns it`, model,
			claim.Name)
	}
	return ""
}
