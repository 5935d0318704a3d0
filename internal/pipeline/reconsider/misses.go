package reconsider

// This file tests whether a violation of a cache may only be a stale miss.
//
// A miss is an eviction, or else a stale read of the time when the key was absent. The variant for stale reads allows
// both, but a level that needs a known state refuses it unless hints place the reads. The model itself takes every miss
// for an eviction. That proves a pass, but may turn a correct history into a violation.
//
// The exact meaning of a cache is a key-value store in which anybody may delete an entry at any time. To check a whole
// history in that way would take a long search, because every miss could have seen every delete. So only the few
// operations of the violation are checked. If they pass, the history is checked again without its misses.

import (
	"context"
	"errors"
	"slices"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/allowance"
	"pinyon/internal/pipeline/decide"
	"pinyon/internal/pipeline/internal/inflight"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/remark"
	"pinyon/internal/traits"
)

// missesUnchecked qualifies a pass for which misses were ignored.
var missesUnchecked = remark.MissesUnchecked.Warning(
	"misses were not checked",
	"misses were not checked, because some are impossible as evictions, and may have come from a replica that "+
		"was behind. So Pinyon may have overlooked an entry that came back after its eviction. If the cache evicted "+
		"nothing, use --model kv. Otherwise record the exact position of each read, and name an oracle")

// The limits on testing the violations of one check.
const (
	maxRetestedViolations = 8
	maxStatesOfRetest     = 200_000
)

type rawOp = history.Op[history.Value, history.Value]

// withoutStaleMisses returns the change to the variant of the model that ignores misses, if the violation of a may only
// be a stale miss.
func withoutStaleMisses(ctx context.Context, a answer) []change {
	model := a.Definitions.Model
	lenient, hasVariant := decide.VariantOf(model, withoutMisses)
	if !hasVariant || a.Input == nil || model.Name != a.Unbound.Definitions.Model.Name ||
		!mayLackVariant(a.Definitions.Level) || !a.mayBlameStaleMiss(ctx) {
		return nil
	}
	return []change{{
		model: &lenient, effort: allowance.Whole,
		condition: "the misses came from a replica that was behind",
		advice:    "if the cache evicted nothing, use --model kv",
	}}
}

// ignoreMisses adopts the answer without misses, whatever it is.
func ignoreMisses(_ context.Context, t trial) amendment {
	outcome := amendment{adopt: &t.other}
	if t.other.Report.Verdict.Kind == spec.Consistent {
		outcome.warnings = []spec.Remark{missesUnchecked}
	}
	return outcome
}

// accepts reports whether the level of a can be checked for s, although that learns its state from reads.
func (a answer) accepts(ctx context.Context, s *spec.Subject) bool {
	if !a.Definitions.Level.NeedsKnownState() {
		return true
	}
	a.Options = new(*a.Options)
	a.Options.Engine.MaxStates = 1
	_, err := a.checkAgain(ctx, change{subject: s, effort: allowance.Whole})
	return !errors.Is(err, consistency.ErrLearns)
}

// mayBlameStaleMiss reports whether a is a violation that must give way to a check without misses. Its model has the
// trait WithoutMisses, or is a mix with such a model.
func (a answer) mayBlameStaleMiss(ctx context.Context) bool {
	v := a.Report.Verdict
	if v.Kind != spec.Violation {
		return false
	}
	variant, _ := decide.VariantOf(a.Definitions.Model, withoutMisses)
	lenient, _, err := a.Input.BindForKey(variant, a.Options)
	if err != nil {
		return false
	}
	if slices.Equal(lenient.View.Read, a.Subject.View.Read) { // there are no misses
		return false
	}
	explainer := anomaly.Case{
		Subject: a.Subject, Level: a.Definitions.Level, Oracles: a.Report.CheckedOracles,
		Recording: decide.RawRecording(a.Input.Raw, a.Definitions.Model),
	}
	var stands []bool // by violation
	for i := range v.Parts {
		if v.Parts[i].Kind == spec.Violation && len(stands) < maxRetestedViolations {
			stands = append(stands, a.failsWithAnyEvictions(ctx, explainer.Explain(ctx, &v.Parts[i]), lenient.View))
		}
	}
	if slices.Contains(stands, true) && slices.Contains(stands, false) {
		// The history is a violation either way. Prefer the verdict that blames no other key by mistake.
		other, _ := a.checkAgain(ctx, change{subject: lenient, effort: allowance.Whole, purpose: "without the misses"})
		return other.Report.Verdict.Kind == spec.Violation
	}
	return !slices.Contains(stands, true)
}

// possibleEvictions returns the pending operations of a key-value store that the misses among ops may have seen. ops
// are ascending indexes into the history, and in the View lenient a miss is a read.
func (a answer) possibleEvictions(ops []int32, lenient *history.View) (evictions []rawOp) {
	h := a.Input.Raw
	var missedKeys []string
	stored := map[string][]history.Value{} // by key: the values that ops put
	hasOtherWrites := map[string]bool{}    // by key
	for x, i := range lenient.Ops {
		key := h.Key(int(i))
		_, isAmongOps := slices.BinarySearch(ops, i)
		switch value := h.In(int(i)); {
		case a.Subject.View.Read[x]: // a hit
		case lenient.Read[x]:
			if isAmongOps {
				missedKeys = append(missedKeys, key)
			}
		case !isAmongOps:
			hasOtherWrites[key] = true
		case value != history.Absent && value != history.Null:
			stored[key] = append(stored[key], value)
		}
	}
	for _, key := range missedKeys {
		if hasOtherWrites[key] {
			evictions = append(evictions, rawOp{F: "delete", Key: key, Outcome: history.Info})
			continue
		}
		// A compare-and-set also says that an eviction depends on the put whose entry it removes.
		for _, value := range stored[key] {
			in := history.Array(value, history.Null)
			evictions = append(evictions, rawOp{F: "cas", Key: key, In: in, Outcome: history.Info})
		}
	}
	return evictions
}

// failsWithAnyEvictions reports whether the operations that show an anomaly are certainly a violation, whenever
// entries were evicted. It checks them as a key-value store. lenient is as for possibleEvictions.
func (a answer) failsWithAnyEvictions(ctx context.Context, found *anomaly.Anomaly, lenient *history.View) bool {
	if len(found.Needs) == 0 {
		return false
	}
	h := inflight.Excerpt(a.Input.Raw, found.Needs, found.InFlight)
	// The evictions have no names, no place in a file and no deadline.
	h.IDs = nil
	h.Origins = nil
	h.Processes = nil
	h.Clients = nil
	h.Header.PendingExpires = 0
	start := h.Invoke(0)
	lastProcess := 0
	for i := range h.Len() {
		start = min(start, h.Invoke(i))
		lastProcess = max(lastProcess, h.Process(i))
	}
	for k, eviction := range a.possibleEvictions(found.Needs, lenient) {
		eviction.Process = lastProcess + 1 + k
		eviction.Invoke = start
		h.Add(&eviction)
	}
	store, _ := decide.VariantOf(a.Definitions.Model, func(t traits.Of) string {
		if t.WithoutMisses == "" {
			return ""
		}
		return "kv"
	})
	s, err := store.Bind(h, interpret.ModelOptions(h))
	if err != nil { // some operation, such as a put with a time to live, is not one of a key-value store
		return false
	}
	// The user's limit on states must not apply, because an unknown verdict here lets the history pass.
	a.Options = &settings.Options{Engine: consistency.Options{Timeout: a.Options.TimeLeft(), MaxStates: maxStatesOfRetest}}
	retest, _ := a.checkAgain(ctx, change{subject: s, oracles: noOracles, effort: allowance.Whole})
	return retest.Report.Verdict.Kind == spec.Violation
}
