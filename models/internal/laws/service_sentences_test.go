package laws

// This file has the law that explanations are true, for a service. Such an explanation is worked out on a few keys, but
// some of its sentences are about the whole history. The reference is the list of the states of a correct store.

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/internal/testkit/effort"
)

// The words by which the sentences are recognized.
const (
	saysNodeIsLate   = "does not seem to be lost"
	saysAllRefused   = "The model refused every call of"
	saysCallsLeftOut = "The legal order leaves out"
)

func TestExplanationsOfServicesAreTrue(t *testing.T) {
	effort.Slow(t)
	t.Run("keys on demand", func(t *testing.T) {
		told := confirmServiceSentences(t, func(h *blobHistory) (*pinyon.Result, error) {
			return pinyon.Check(t.Context(), &h.Of, h.modelOnDemand(), pinyon.Options{})
		})
		requireSentences(t, told, saysNodeIsLate, saysAllRefused, saysCallsLeftOut)
	})
	t.Run("an object for each key", func(t *testing.T) {
		told := confirmServiceSentences(t, func(h *blobHistory) (*pinyon.Result, error) {
			return pinyon.Check(t.Context(), h.byProject(), h.modelOfOneProject(), pinyon.Options{})
		})
		requireSentences(t, told, saysAllRefused, saysCallsLeftOut)
	})
}

// confirmServiceSentences fails unless the explanations of many histories are true, and returns their sentences.
func confirmServiceSentences(t *testing.T, check func(*blobHistory) (*pinyon.Result, error)) (told string) {
	for i := range 3 * *histories {
		h := runBlobs(*firstSeed+uint64(i), blobFaults[i%len(blobFaults)])
		r, err := check(h)
		if err != nil {
			t.Fatal(err)
		}
		a := r.Report.Anomaly(r.Report.FirstViolation())
		if a == nil || a.Facts == nil {
			continue
		}
		if problem := h.findUntruth(a); problem != "" {
			t.Fatalf("history %d, with the fault %q: %s:\n%v\n%v", i, h.fault, problem, r, h)
		}
		told += a.Conclusion + strings.Join(slices.Concat(a.Context, a.Advice), "\n")
	}
	return told
}

// findUntruth says what is wrong with an explanation, or returns "".
func (h *blobHistory) findUntruth(a *anomaly.Anomaly) string {
	culprit := int(a.Facts.Refused[0].Op.ID)
	sentences := slices.Concat(a.Context, a.Advice)
	sentenceWith := func(words string) string {
		at := slices.IndexFunc(sentences, func(sentence string) bool { return strings.Contains(sentence, words) })
		if at < 0 {
			return ""
		}
		return sentences[at]
	}
	lateness := sentenceWith(saysNodeIsLate)
	leftOut := opsCitedIn(sentenceWith(saysCallsLeftOut))
	isNoFailedWrite := func(op int) bool { return h.Ops[op].Outcome != history.Fail || op > culprit }
	switch {
	case culprit != h.firstRefused(h.Ops[culprit].In.Project):
		return "the refused call is not the first wrong one of its project"
	case lateness != "" && !h.isLateNode(culprit, opsCitedIn(a.Conclusion)[1], opsCitedIn(lateness)):
		return "the node's reads do not fit a late node"
	case strings.Contains(a.Conclusion, saysAllRefused) && h.acceptsSomeCallOf(h.Ops[culprit].F):
		return "the model accepts some of those calls"
	case slices.ContainsFunc(leftOut, isNoFailedWrite):
		return "a call that is left out is no earlier failed write"
	}
	// Only keys on demand tell which failed calls matter even if a cause has been named.
	mustCite := a.Facts.Keys != nil || a.Name == anomaly.Impossible && !a.DoubtsModel
	blamesFailedCall := slices.ContainsFunc(a.Causes, func(c anomaly.Cause) bool { return c.Kind == "failed" })
	if failed := h.failedJustBefore(culprit); failed >= 0 && mustCite && !blamesFailedCall && !slices.Contains(leftOut, failed) {
		return "the failed call just before the wrong result is not shown"
	}
	return ""
}

var citedOp = regexp.MustCompile(`\bop (\d+)`)

// opsCitedIn is citedIn for a history without lines.
func opsCitedIn(text string) (ops []int) {
	for _, match := range citedOp.FindAllStringSubmatch(text, -1) {
		op, _ := strconv.Atoi(match[1])
		ops = append(ops, op)
	}
	return ops
}

// firstRefused returns the first call on a project that the model refuses, or the length of the history.
func (h *blobHistory) firstRefused(project int) int {
	for i, op := range h.Ops {
		_, right := h.right[i][project].apply(op.In)
		if op.In.Project == project && op.Outcome == history.OK && !h.accepts(op.In, right, &op.Out) {
			return i
		}
	}
	return len(h.Ops)
}

// acceptsSomeCallOf reports whether a call with this name comes before the first wrong result of its project.
func (h *blobHistory) acceptsSomeCallOf(name string) bool {
	for i, op := range h.Ops {
		if op.F == name && op.Outcome == history.OK && i < h.firstRefused(op.In.Project) {
			return true
		}
	}
	return false
}

// isLateNode reports whether the node of the culprit may have stopped before the missed write. Its reads since that
// write must fit the states in which the culprit would have been right, and the other failures must be its stale reads.
func (h *blobHistory) isLateNode(culprit, missed int, otherFailures []int) bool {
	node := h.Ops[culprit].Node
	oldest := missed + 1
	for oldest > 0 && h.right[oldest-1].fits(h.Ops[culprit]) {
		oldest--
	}
	fitsSome := func(op blobOp, states []projects) bool {
		return slices.ContainsFunc(states, func(s projects) bool { return s.fits(op) })
	}
	for _, op := range h.Ops[missed : culprit+1] {
		if op.In.isRead() && op.Node == node && !fitsSome(op, h.right[oldest:missed+1]) {
			return false
		}
	}
	return !slices.ContainsFunc(otherFailures, func(i int) bool {
		op := h.Ops[i]
		return op.Node != node || h.right[i].fits(op) || !fitsSome(op, h.right[:i])
	})
}

// failedJustBefore returns the last call on the project of a read, if that has failed, and would have changed the right
// result of the read. Otherwise it returns -1.
func (h *blobHistory) failedJustBefore(read int) int {
	call := h.Ops[read].In
	for i, op := range slices.Backward(h.Ops[:read]) {
		if op.In.Project != call.Project {
			continue
		}
		without := h.right[i][call.Project]
		with, _ := without.apply(op.In)
		_, resultWithout := without.apply(call)
		_, resultWith := with.apply(call)
		if op.Outcome == history.Fail && resultWith != resultWithout {
			return i
		}
		break
	}
	return -1
}
