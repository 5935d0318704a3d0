package models

// In the model versioned-kv, a put names the version that it expects the key to have, and may return the new version.
// But some stores return 1 or 0, or an HTTP status, to say whether the put succeeded. This file tells the two apart
// before the history is decoded, and rewrites such answers as true, false, or noKey for "not found".

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/reading"
	"pinyon/models/internal/decode"
)

// readPutStatuses returns the prepare hook of versioned-kv. consecutive says that a put adds exactly one to the version.
//
// An integer that a put returned may be the new version, or an answer that says whether the put succeeded, such as 1 or
// 412. It is an answer only if it is not among the mentionedVersions, and the history is in one of two styles:
//
//   - All puts answer. Every number could be an answer, and no get confirms a status of success as a version.
//   - Puts return the new version, or the status of a refusal.
func readPutStatuses(consecutive bool) decode.Prepare {
	return func(r *decode.Reading, name func(i int) string) error {
		var doubtful []int // the puts whose output could be an answer
		allAnswer := true
		stated, _ := reading.ParseAnswers(r.History.Header.Answers) // what remains of them says that a result is a version
		for i := range r.History.Len() {
			out := decode.Unquoted(r.History.Out(i))
			if !decode.IsInt(out) || r.History.Outcome(i) != history.OK || name(i) != "put" {
				continue
			}
			// Most versions are too large for an answer, and need no look at the table.
			if len(stated) > 0 && stated.About(r.History.F(i)).For(out) != nil {
				allAnswer = false
			} else if !decode.IsIntAtLeast(out, 600) && (history.ResultOf(out) != history.ResultOther || decode.IsErrorStatus(out)) {
				doubtful = append(doubtful, i)
			} else {
				allAnswer = false
			}
		}
		outOf := func(i int) history.Value { return decode.Unquoted(r.History.Out(i)) }
		if !allAnswer { // only a refusal can be an answer
			doubtful = slices.DeleteFunc(doubtful, func(i int) bool { return !decode.Declines(outOf(i)) })
		}
		if len(doubtful) == 0 {
			return nil
		}
		versions := mentionedVersions(r.History, name)
		// A status of success that cannot be its put's version proves that the numbers are answers.
		proof := slices.IndexFunc(doubtful, impossibleVersions(r.History, consecutive))
		wasRead := func(i int) bool { return isSuccessStatus(outOf(i)) && versions.got[outOf(i)] }
		if allAnswer && proof < 0 && slices.ContainsFunc(doubtful, wasRead) {
			allAnswer = false
			doubtful = slices.DeleteFunc(doubtful, func(i int) bool { return !decode.Declines(outOf(i)) })
		}
		if allAnswer {
			example := slices.IndexFunc(doubtful, func(i int) bool {
				return history.ResultOf(outOf(i)) != history.ResultOther && !versions.has(outOf(i))
			})
			if example < 0 {
				example = proof
			}
			if example < 0 {
				return nil
			}
			return rewritePutStatuses(r, doubtful, doubtful[example])
		}
		refusals, err := refusalsAmongVersions(r.History, doubtful, versions, consecutive)
		if len(refusals) == 0 || err != nil {
			return err
		}
		return rewritePutStatuses(r, refusals, refusals[0])
	}
}

// isSuccessStatus reports whether a number is the HTTP status of a success.
func isSuccessStatus(number history.Value) bool { return history.WordOf(number) == history.WordSuccess }

// impossibleVersions returns a test of whether put i returned a status of success that cannot be its new version. The
// test remembers the puts that it has seen, since a key gets each version only once.
func impossibleVersions(h *history.Raw, consecutive bool) func(i int) bool {
	seen := map[[2]string]bool{} // by key and output
	return func(i int) bool {
		out := decode.Unquoted(h.Out(i))
		if !isSuccessStatus(out) {
			return false
		}
		step, _ := decode.Difference(out, replacedVersion(h.In(i))).Int64()
		repeats := seen[[2]string{h.Key(i), out.Text()}]
		seen[[2]string{h.Key(i), out.Text()}] = true
		return step <= 0 || consecutive && step != 1 || repeats
	}
}

// refusalsAmongVersions returns those of the puts whose output is a refusal, in a history whose other puts return
// versions. Each of the puts returned a number such as 412. It fails if one could be either.
func refusalsAmongVersions(h *history.Raw, puts []int, versions versionSet, consecutive bool) (refusals []int, err error) {
	type keyOutput struct {
		key string
		out history.Value
	}
	returned := map[keyOutput]int{} // how often; a key gets each version only once
	for _, i := range puts {
		returned[keyOutput{h.Key(i), h.Out(i)}]++
	}
	for _, i := range puts {
		out := decode.Unquoted(h.Out(i))
		step, _ := decode.Difference(out, replacedVersion(h.In(i))).Int64()
		repeats := returned[keyOutput{h.Key(i), h.Out(i)}] > 1
		switch {
		case step == 1, step > 1 && !consecutive && versions.has(out) && !repeats:
			// It is the new version.
		case step <= 0 || consecutive || repeats && !versions.has(out):
			refusals = append(refusals, i)
		case repeats || !versions.hasNear(out):
			return nil, h.Errorf(i, "%s returned %s, which may be its new version or the status of a refusal; record "+
				"a refusal as false, or the status in a column of its own (outcome= in the mapping)", h.F(i), decode.Brief(out))
		}
	}
	return refusals, nil
}

// rewritePutStatuses replaces the outputs of the puts by the answers that they are. example is one for the notice.
func rewritePutStatuses(r *decode.Reading, puts []int, example int) error {
	r.Notice("results of %s such as %s are read as success or refusal, not as versions",
		r.History.F(example), decode.Brief(r.History.Out(example)))
	r.Provisional = "later operations may show that the results of puts are versions"
	for _, i := range puts {
		switch history.ResultOf(r.History.Out(i)) {
		case history.ResultSucceeded:
			r.SetOp(i, r.History.Key(i), r.History.In(i), history.True)
		case history.ResultRefused:
			r.SetOp(i, r.History.Key(i), r.History.In(i), history.False)
		case history.ResultNotFound:
			r.SetOp(i, r.History.Key(i), r.History.In(i), noKey)
		default:
			return r.History.Errorf(i, "%s returned the status %s, which does not say whether it stored its value%s",
				r.History.F(i), decode.Brief(r.History.Out(i)), errorAdvice)
		}
	}
	return nil
}

// versionSet is the versions that a history mentions outside the outputs of its puts.
type versionSet struct {
	got  map[history.Value]bool // those that gets returned
	read map[history.Value]bool // the same, and those that puts replace; never 0
	next map[history.Value]bool // the successors of the latter, and 1, the first version
}

func (s versionSet) has(version history.Value) bool { return s.read[version] || s.next[version] }

// nearVersions is how far a number may be from a mentioned version, and still be taken for a version without doubt.
const nearVersions = 100

// hasNear reports whether the history's versions have come close to a number.
func (s versionSet) hasNear(number history.Value) bool {
	n, _ := number.Int64()
	for near := n - nearVersions; near <= n+nearVersions; near++ {
		if s.read[history.Int(near)] {
			return true
		}
	}
	return false
}

// mentionedVersions collects the versions of h.
func mentionedVersions(h *history.Raw, name func(i int) string) versionSet {
	s := versionSet{read: map[history.Value]bool{}, next: map[history.Value]bool{history.Int(1): true}}
	s.got = map[history.Value]bool{}
	for i := range h.Len() {
		if name(i) == "get" {
			held, _ := versionedPair(h.Out(i))
			s.got[held.Version] = true
			s.read[held.Version] = true
		} else if pair, isPut := putVersionShape.Read(h.In(i)); isPut {
			_, replaced := decode.Pair(pair)
			next, _ := decode.Sum(replaced, history.Int(1))
			s.read[replaced] = true
			s.next[next] = true
		}
	}
	delete(s.read, history.Int(0))
	return s
}
