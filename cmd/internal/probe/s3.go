package probe

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"pinyon/cmd/internal/cli"
	"pinyon/engine/history"
	"pinyon/internal/phrase"
)

// This file is the frame of the suite for S3: the list of guarantees, the loop that tests them in order, and the
// helpers that the tests share. The tests themselves are in s3_reads.go and s3_conditions.go.

// The names of the guarantees whose findings later tests look up.
const (
	readAfterWriteName     = "read-after-write"
	readAfterOverwriteName = "read-after-overwrite"
	readAfterDeleteName    = "read-after-delete"
	readDuringWriteName    = "read-during-write"
	ifMatchName            = "if-match"
	listAfterWriteName     = "list-after-write"
)

// s3Level is what Amazon's manual promises of each key: a read shows every write that finished before
// it began, and may or may not show a write that is under way. Unlike linearizability, that lets one
// read return the new object and a later read the old one, until the write has finished.
const s3Level = "regular"

// s3Unclaimed is the one guarantee that is tested although the manual does not promise it.
const s3Unclaimed = "linearizable"

// anyLag is a level at which a read may return any body that was written before it.
const anyLag = "max-staleness:24h"

// s3Guarantee is one guarantee of S3, with its test.
type s3Guarantee struct {
	name    string                // as the report and --require call it
	meaning string                // the guarantee in one plain sentence
	test    func(*s3Test) Finding // runs the test; the caller fills in the finding's name
}

// s3Guarantees lists the guarantees. Each comes after the guarantees on whose findings its test depends. The number
// that is passed to recordAndJudge or testCondition is the test's share of the time; see s3Shares.
//
// testCondition tests a conditional request in two ways: with clients that take turns (the functions named ...Alone),
// and with concurrent clients (...Race). usingMultipart makes each such write the completion of a multipart upload.
func s3Guarantees() []s3Guarantee {
	return []s3Guarantee{{
		name:    readAfterWriteName,
		meaning: "A new object can be read as soon as its put has returned.",
		test:    func(a *s3Test) Finding { return a.recordAndJudge(1, a.inPairs(a.readAfterWrite)) },
	}, {
		name:    readAfterOverwriteName,
		meaning: "Once an object has been overwritten, every later read returns the new body.",
		test:    func(a *s3Test) Finding { return a.recordAndJudge(1, a.inPairs(a.readAfterOverwrite)) },
	}, {
		name:    readAfterDeleteName,
		meaning: "Once a delete has returned, no later read finds the object.",
		test:    func(a *s3Test) Finding { return a.recordAndJudge(1, a.inPairs(a.readAfterDelete)) },
	}, {
		name:    "whole-bodies",
		meaning: "A read during a write returns one complete body, never a mix of two.",
		test:    (*s3Test).wholeBodies,
	}, {
		name:    readDuringWriteName,
		meaning: "A read during a write returns either the last completed write or one that is in progress.",
		test:    (*s3Test).readDuringWrite,
	}, {
		name:    s3Unclaimed,
		meaning: "Concurrent reads and writes of a key behave as if they ran one at a time, in real-time order.",
		test:    (*s3Test).linearizable,
	}, {
		name:    "create-if-absent",
		meaning: "When several clients create an object with If-None-Match: *, exactly one succeeds.",
		test:    func(a *s3Test) Finding { return a.testCondition(3, a.createAlone, a.createRace) },
	}, {
		name:    ifMatchName,
		meaning: "When several clients replace the same version of an object with If-Match, exactly one succeeds.",
		test:    func(a *s3Test) Finding { return a.testCondition(3, a.replaceAlone, a.replaceRace) },
	}, {
		name:    "conditional-delete",
		meaning: "A delete with If-Match removes the object only if it still has that ETag.",
		test:    func(a *s3Test) Finding { return a.testCondition(2, a.deleteAlone, a.inPairs(a.deleteRace)) },
	}, {
		name:    "multipart",
		meaning: "A multipart upload becomes visible all at once, and only when it is completed.",
		test:    (*s3Test).multipart,
	}, {
		name:    "multipart-create-if-absent",
		meaning: "When several multipart uploads create an object with If-None-Match: *, exactly one succeeds.",
		test:    func(a *s3Test) Finding { return a.usingMultipart().testCondition(1, a.createAlone, a.createRace) },
	}, {
		name:    "multipart-if-match",
		meaning: "When several multipart uploads replace the same version with If-Match, exactly one succeeds.",
		test:    func(a *s3Test) Finding { return a.usingMultipart().testCondition(1, a.replaceAlone, a.replaceRace) },
	}, {
		name:    listAfterWriteName,
		meaning: "A listing shows every write, overwrite and delete that returned before the listing began.",
		test:    func(a *s3Test) Finding { return a.recordAndJudge(1, a.inPairs(a.listAfterWrite)) },
	}, {
		name:    "list-paging",
		meaning: "A listing in several pages neither skips nor repeats an object while other objects come and go.",
		test:    (*s3Test).paging,
	}}
}

// s3Shares is the number of equal shares into which Config.Duration is divided. The shares of all tests add up to
// it.
const s3Shares = 20

// acceptS3 returns nil if name is a guarantee of this suite.
func acceptS3(name string) error {
	names := phrase.Each(s3Guarantees(), func(q s3Guarantee) string { return q.name })
	if slices.Contains(names, name) {
		return nil
	}
	return unknownGuarantee(name, names, "") // the list is complete, so no more text follows it
}

// unknownGuarantee returns the error for a name that is not among the known ones. It suggests a similar name, or
// else lists them all, followed by the text more.
func unknownGuarantee(name string, known []string, more string) error {
	expected := "expected one of " + strings.Join(known, ", ") + more
	return fmt.Errorf("unknown guarantee %q%s", name, cli.DidYouMean(name, known, expected))
}

// runS3 tests each guarantee in turn. After an interrupt, or once reads fail, the rest are untested.
func runS3(ctx context.Context, p *probe) {
	p.citeManual("s3")
	var stopped string // why the remaining guarantees are not tested
	var bodies *trial
	for _, q := range s3Guarantees() {
		if ctx.Err() != nil {
			stopped = "interrupted"
		}
		f := Finding{State: Untested, Detail: stopped}
		if stopped == "" {
			a := &s3Test{ctx: ctx, probe: p, name: q.name, bodiesTrial: &bodies}
			f = q.test(a)
			if f.State == Untested && a.trial != nil {
				stopped = a.whyReadsFail()
			}
		}
		f.Name = q.name
		f.Meaning = q.meaning
		f.Claimed = q.name != s3Unclaimed
		p.addFinding(f)
	}
	if p.stateOf(s3Unclaimed) == Broken && p.stateOf(readDuringWriteName) == Held {
		p.report.Notes = append(p.report.Notes,
			"While a put was in progress, one read returned the new object and a later read returned the old one. "+
				"Amazon's manual allows that. To fail the probe for it, use --require linearizable.")
	}
}

// s3Test is the state for testing one guarantee.
type s3Test struct {
	ctx          context.Context
	probe        *probe
	name         string // of the guarantee
	trial        *trial // the trial that is being recorded, or was recorded last
	viaMultipart bool   // conditional writes are completions of multipart uploads, not puts
	// bodiesTrial points to a variable that all tests share. The test of whole-bodies stores its trial there, and
	// the next two tests check that history again at other levels.
	bodiesTrial **trial
}

// record records a new history by calling round repeatedly, for the given number of shares of the time, and returns
// the closed trial. round takes the number of the round, and returns how many chances it gave.
func (a *s3Test) record(name string, shares int, round func(n int) int) *trial {
	a.trial = a.probe.trial(name, history.Header{Model: "kv", Level: s3Level})
	defer a.trial.close()
	a.trial.rounds(a.ctx, a.probe.Duration*time.Duration(shares)/s3Shares, round)
	return a.trial
}

// recordAndJudge is record, followed by a check at s3Level.
func (a *s3Test) recordAndJudge(shares int, round func(n int) int) Finding {
	return a.record(a.name, shares, round).finding(a.ctx, a.name, "")
}

// whyReadsFail tries a read. It returns "" if the store still serves that, and otherwise a clause with the error.
func (a *s3Test) whyReadsFail() string {
	c := a.trial.client(0)
	defer c.close()
	r := c.doUnrecorded(get(a.trial.key("alive")))
	if r.Outcome == history.OK || throttled(r) {
		return ""
	}
	return "the store no longer serves reads: " + r.Error
}

// held reports whether all the named guarantees have been tested and held.
func (a *s3Test) held(names ...string) bool {
	return !slices.ContainsFunc(names, func(name string) bool { return a.probe.stateOf(name) != Held })
}

// readsHold reports whether a read can be trusted to show what writes did.
func (a *s3Test) readsHold() bool {
	return a.held(readAfterWriteName, readAfterOverwriteName, readAfterDeleteName)
}

// inPairs returns a round in which the clients form random pairs, and each pair runs play on a new key. play reports
// whether it gave the guarantee a chance to break.
func (a *s3Test) inPairs(play func(one, other *client, key history.Value) (tested bool)) func(int) int {
	return func(round int) int {
		order := a.probe.random.Perm(2 * a.trial.pairCount())
		tested := make([]bool, a.trial.pairCount())
		a.trial.together(len(tested), func(i int, _ *client) {
			tested[i] = play(a.trial.client(order[2*i]), a.trial.client(order[2*i+1]),
				a.trial.key(fmt.Sprint(round, "-", i)))
		})
		return countTrue(tested...)
	}
}

// restingKeys is how many keys are tested side by side if each must rest between writes.
const restingKeys = 12

// inGroups plays one round in which each group of size clients works on a key of its own, and returns how many
// groups gave the guarantee a chance to break. There is one group, unless the store limits the writes of each key.
// play gets the number of its group, and the number of the group's first client.
func (a *s3Test) inGroups(size int, play func(group, first int) (tested bool)) int {
	tested := make([]bool, 1)
	if a.probe.limits.hasKeyLimit {
		tested = make([]bool, a.probe.scaleDown(restingKeys))
	}
	a.trial.together(len(tested), func(group int, _ *client) { tested[group] = play(group, group*size) })
	return countTrue(tested...)
}
