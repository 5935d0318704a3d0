package follow

// This file gives a parsed window to package pipeline, and sorts the verdict by key: into the keys that passed, which
// can be pruned, and the problems, which verdict.go deals with. stream.checkAndPrune calls it in every round.
//
// One check starts all its keys either in known states or in unknown ones. So if some keys have been restarted, a
// window needs two checks.

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/internal/inflight"
	"pinyon/internal/traits"
)

// windowCheck is one check of some operations of a window: what is to be checked, and, after runCheck, the result.
type windowCheck struct {
	*pipeline.Result
	window *window
	ops    []int32 // the operations of the window that are checked, in ascending order
	// joinedOps are those of ops that the result has: one for all the attempts of a request.
	joinedOps []int32
	// recordedEnds has the window.joinedEnd of every operation of the window, from before hideResults made some pending.
	recordedEnds []int64
	// plainSubject has the model's own initial state. Report.Subject is the same, unless some keys continue from a cut.
	plainSubject *spec.Subject

	unknownStart  bool                    // the keys start in an unknown state
	ignoresStarts bool                    // the states that cuts have left are not used
	brief         bool                    // it gets a short time limit, since another check can stand in for it
	onlyKey       *string                 // if set, the other keys are present but are not checked
	adjust        func(*pipeline.Options) // changes the stream's options for this check; may be nil

	hasAllKeys bool // addAllKeys has given the verdict a part for every key of the stream
	// shared caches facts about the check that several failing keys need.
	shared sharedFacts
}

// problem is a part of a verdict that did not pass: a violation, or undecided.
type problem struct {
	*windowCheck
	part *spec.Part
	keys []*keyState // the keys that the part is about; never empty

	// For a guessed oracle; see guess.go.
	needsGuess     bool   // the violation may be none without the oracle
	disputedOracle string // if not "", the key passed, but only because it seems to contradict this oracle
}

// passedKey is a key that has passed a check. Its operations are indexes into the View of that check.
type passedKey struct {
	*keyState
	ops           []int32
	linearization []int32
}

// The groups of operations that are checked separately, by how their keys start.
const (
	knownStartGroup = iota
	unknownStartGroup
)

// checkWindow checks each group of operations of w. Unless there is an error, it returns at least one check.
// final says that no more lines will come.
func (s *stream) checkWindow(ctx context.Context, w *window, final bool) (checks []*windowCheck, err error) {
	groups, recordedEnds := s.hideResults(w, final)
	for g, ops := range groups {
		unknownStart := g == unknownStartGroup
		// If both groups are empty, the one that matches the start of the history is checked anyway.
		// groups[1-g] is the other group, and s.unknownStart says that the history itself starts in an unknown
		// state.
		if len(ops) == 0 && (len(groups[1-g]) > 0 || unknownStart != s.unknownStart) {
			continue
		}
		c := &windowCheck{ops: ops, recordedEnds: recordedEnds, unknownStart: unknownStart}
		s.runCheck(ctx, w, c, true /* quiet */)
		restarted := unknownStart && !s.unknownStart
		switch err := c.Report.Err; {
		case err == nil && (!restarted || c.plainSubject.Separable):
			// The new operations may show that discarded ones were interpreted wrongly.
			if why := s.whyMisread(c); why != "" {
				undecided := fmt.Errorf("undecided: %s; %w", why, errReadingChanged)
				return nil, errs.Located(s.title, errs.In(context.Canceled, undecided)) // exits like an unknown verdict
			}
			checks = append(checks, c)
			// Record whether any write took effect, since a pass without one means little.
			s.noteWriteEffects(c)
		case restarted && (err == nil || errors.Is(err, errs.ErrOptions)):
			// The model or the level cannot take up these keys from an unknown state.
			s.abandonKeys(w, ops)
			if len(checks) == 0 {
				empty := &windowCheck{recordedEnds: recordedEnds}
				s.runCheck(ctx, w, empty, true /* quiet */)
				return []*windowCheck{empty}, empty.Report.Err
			}
		default:
			return nil, err
		}
	}
	return checks, nil
}

// hideResults prepares w for a check. It makes those operations pending whose results must not count: results that
// may rest on calls that have not been read yet, or on operations that a restart left out. It marks the left-out
// operations for deletion, and returns the others in their groups. It also returns the ends of all operations as they
// were recorded.
func (s *stream) hideResults(w *window, final bool) (groups [2][]int32, recordedEnds []int64) {
	tooRecent := int64(history.Never) // a result that returned at this time or later is hidden
	if !final && s.hidesRecentResults() {
		// Every unread call is certainly later than a return before this time.
		tooRecent = s.settledBefore()
		s.noteFilesPassedOver()
	}
	recordedEnds = make([]int64, w.Len())
	triedKeys := map[*keyState]bool{}
	for i := range recordedEnds {
		// pendingUntil is Never until a window shows the last call that can depend on the operations that were
		// left out. Try to find that call, once for each key.
		if k := w.key(i); k.restart != nil && k.restart.pendingUntil == history.Never && !triedKeys[k] {
			k.restart.pendingUntil = s.lastDependentCall(w, k, k.restart.skipUntil)
			triedKeys[k] = true
		}
		recordedEnds[i] = w.joinedEnd(i)
	}
	for i, end := range recordedEnds {
		k := w.key(i)
		if k.abandoned || w.callLine(i).isLateRetry || k.restart != nil && end <= k.restart.skipUntil {
			if !w.inFlight(i) { // a call must stay until its completion has come, which could not be parsed without it
				w.mark(i, toNowhere)
			}
			continue
		}
		if end >= tooRecent || k.restart != nil && w.joinedCall(i) <= k.restart.pendingUntil {
			s.makePending(w, i)
		}
		if s.expiry > 0 && w.inFlight(i) && !s.isComplete {
			if s.isOverdue(w, i) {
				s.noteOverdue(w.callLine(i))
				s.assume(fmt.Sprintf("a call that is not completed within %v has timed out", s.longestCall()))
			} else {
				inflight.Show(w.Raw, i)
			}
		}
		g := knownStartGroup
		if k.unknownStart {
			g = unknownStartGroup
		}
		groups[g] = append(groups[g], int32(i))
	}
	return groups, recordedEnds
}

// hidesRecentResults reports whether a result can be in the window before the call of the operation that explains it.
// That happens if clocks differ, if another file is behind, or if operations are written only when they end.
func (s *stream) hidesRecentResults() bool {
	return s.skew > 0 || len(s.files) > 1 || s.isLong && s.hasOneLineOps()
}

// makePending makes operation i of w pending, unless it is so already or has failed and tells nothing.
func (s *stream) makePending(w *window, i int) {
	if w.Outcome(i) != history.Info && !s.isIgnoredFailure(w, i) {
		inflight.Show(w.Raw, i)
	}
}

// isIgnoredFailure reports whether operation i has failed, and so is left out of the check. Under --fail-cas observe,
// a refused compare-and-set is not left out, but counts as a read.
func (s *stream) isIgnoredFailure(w *window, i int) bool {
	if w.Outcome(i) != history.Fail {
		return false
	}
	return !w.Origins[i].Refused || cmp.Or(s.userOptions.FailCas, w.Header.FailCas) != "observe"
}

// runCheck checks the operations c.ops of w, and fills in the result of c. A quiet check prepares no explanation.
func (s *stream) runCheck(ctx context.Context, w *window, c *windowCheck, quiet bool) {
	c.window = w
	h := w.Raw
	if len(c.ops) < w.Len() {
		h = w.Select(c.ops)
	}
	h.Header.InitialUnknown = c.unknownStart
	o := s.windowOptions
	o.InitUnknown = c.unknownStart
	if c.unknownStart {
		o.Init = history.Absent
	}
	o.Engine.Mute = quiet
	if c.brief {
		o.Engine.Timeout = briefTimeout
	}
	// For a small window, one worker takes less processor time in all, which the store under test may need.
	if o.Engine.Workers == 0 && s.isLong && w.Len() < s.shortHistory {
		o.Engine.Workers = 1
	}
	// The guess of an oracle builds on the evidence of earlier windows.
	o.EarlierGuess = s.guess.evidence
	o.FirstCall = s.remarks.firstCall
	o.Key = cmp.Or(c.onlyKey, o.Key)
	if c.adjust != nil {
		c.adjust(&o)
	}
	// After a violation, package pipeline would try the more lenient model that Relaxed names. That model cannot use
	// the states of the cuts.
	o.Definitions.Model.Traits.Relaxed = traits.Relaxation{}
	if s.totals.Partial && o.Definitions.Model.Traits.Family != traits.Computed {
		// The test for an unsuitable model goes by the beginning of the history, such as the first position of a log. Only
		// that of etcd goes by operations which are never discarded.
		o.Definitions.Model.Traits.Unsuited = nil
	}
	// Package pipeline calls Resume just before it checks. withStarts begins each key where its last cut left it.
	o.Resume = func(plain *spec.Subject) *spec.Subject {
		c.plainSubject = plain
		c.shared.indexByID = nil
		return s.withStarts(w, h, c)
	}
	c.shared = sharedFacts{}
	c.Result, _ = pipeline.Raw(ctx, h, o) // the error is in the report
	c.Report.Path = s.title
	c.joinedOps = c.withoutRetries()
}

// recordPasses is classifyKeys, and also records the verdict of each key that passed.
func (s *stream) recordPasses(c *windowCheck) (passed []passedKey, problems []problem) {
	return s.classifyKeys(c, func(k *keyState, kind spec.Kind) {
		k.suspicion = nil
		k.lastPass = kind
	})
}

// classifyKeys returns the keys that passed c and can be pruned, and the problems. It calls onPass for every key that
// passed, even one that cannot be pruned.
func (s *stream) classifyKeys(
	c *windowCheck, onPass func(*keyState, spec.Kind),
) (passed []passedKey, problems []problem) {
	v := c.Report.Subject.View
	verdict := c.Report.Verdict
	linearizations := make([][]int32, len(v.KeyName))
	keys := algo.Map(v.KeyName, s.keyNamed)
	if s.keysJoined { // the View has one object for all keys; see spanning.go
		keys = s.allKeys()
	}
	failing := map[*keyState]bool{}
	for i := range verdict.Parts {
		part := &verdict.Parts[i]
		partKeys := keys
		// Culprit is the key whose operations alone show the violation of a part with all keys.
		if !s.keysJoined && (verdict.Split || part.Culprit != "") {
			partKeys = []*keyState{s.keyNamed(cmp.Or(part.Key, part.Culprit))}
		}
		if len(partKeys) > 0 && (part.Kind == spec.Violation || part.Kind == spec.Unknown) {
			problems = append(problems, problem{windowCheck: c, part: part, keys: partKeys})
			if !verdict.Split {
				return nil, problems
			}
			failing[partKeys[0]] = true
			continue
		}
		for _, k := range partKeys {
			onPass(k, part.Kind)
		}
		// The Witness of a pass is the linearization that was found.
		for _, x := range part.Witness {
			linearizations[v.Key[x]] = append(linearizations[v.Key[x]], x)
		}
	}
	if s.keysJoined { // nothing more is discarded
		return nil, problems
	}
	opsByKey := v.Keys()
	completed := func(x int32) bool { return !v.Info[x] }
	for code, k := range keys {
		// Pruning needs a linearization with every completed operation, which not every pass comes with.
		if !failing[k] && algo.Count(linearizations[code], completed) == algo.Count(opsByKey[code], completed) {
			passed = append(passed, passedKey{keyState: k, ops: opsByKey[code], linearization: linearizations[code]})
		}
	}
	return passed, problems
}

// abandonKeys stops checking the keys of some operations of w.
func (s *stream) abandonKeys(w *window, ops []int32) {
	for _, i := range ops {
		if k := w.key(int(i)); !k.abandoned {
			k.abandoned = true
			s.notify(describeKeys([]*keyState{k}) +
				" is not checked any further, since the check cannot start from an unknown state")
		}
	}
}
