package probe

import (
	"fmt"
	"path/filepath"
	"slices"
	"sync/atomic"

	"pinyon/engine/history"
	"pinyon/harness"
)

// This file tests what reads and listings of S3 return: after a write, during a write, and across the pages of a
// listing.
//
// The functions that take a writer, a reader and a key are run by pairs of clients. They report whether the
// guarantee had a chance to break, and leave the judging to the checker. Before a write, an unrecorded read gives
// any cache the opportunity to keep the old answer.

// readAfterWrite creates an object and reads it.
func (a *s3Test) readAfterWrite(writer, reader *client, key history.Value) bool {
	reader.doUnrecorded(get(key))
	return writer.do(put(key, a.probe.newValue())).ok() && reader.do(get(key)).ok()
}

// readAfterOverwrite replaces an object and reads it.
func (a *s3Test) readAfterOverwrite(writer, reader *client, key history.Value) bool {
	return a.readAfter(writer, reader, put(key, a.probe.newValue()))
}

// readAfterDelete deletes an object and reads it.
func (a *s3Test) readAfterDelete(writer, reader *client, key history.Value) bool {
	return a.readAfter(writer, reader, remove(key))
}

// readAfter creates an object, lets the reader see it, applies the change, and reads the object again.
func (a *s3Test) readAfter(writer, reader *client, change harness.Operation) bool {
	writer.do(put(change.Key, a.probe.newValue()))
	writer.trial.restKey(change.Key) // before the read, so that a cache still has the object at the change
	seen := timedResult{Result: reader.doUnrecorded(get(change.Key))}.foundValue()
	return writer.do(change).ok() && reader.do(get(change.Key)).ok() && seen
}

// prepare tells the adapter how to make the client's next write of value: with a body of the given size, and, if
// multipart is set, by completing a multipart upload, whose parts the adapter uploads at once. It reports whether
// that succeeded.
func prepare(c *client, key, value history.Value, bytes int64, multipart bool) bool {
	in := history.Array(value, history.Int(bytes), history.Bool(multipart))
	return c.doUnrecorded(harness.Operation{F: "prepare", Key: key, In: in}).Outcome == history.OK
}

// readWhileWriting writes and reads one key concurrently. Starting with the client numbered first, one client writes
// each of the values, and the given number of readers read the key twice. It reports whether a read overlapped a
// write.
func (a *s3Test) readWhileWriting(key history.Value, values []history.Value, first, readers int) bool {
	writes := make([]timedResult, len(values))
	reads := make([]timedResult, 2*readers)
	a.trial.restKey(key) // or the reads would be over before a write began
	a.trial.togetherFrom(first, len(values)+readers, func(i int, c *client) {
		if reader := i - len(values); reader >= 0 {
			reads[2*reader] = c.do(get(key))
			reads[2*reader+1] = c.do(get(key))
		} else {
			writes[i] = c.do(put(key, values[i]))
		}
	})
	return slices.ContainsFunc(writes, func(w timedResult) bool {
		return w.ok() && slices.ContainsFunc(reads, func(r timedResult) bool { return r.foundValue() && r.overlaps(w) })
	})
}

// bodySize picks the size of a body that is read while it is written.
func (a *s3Test) bodySize() int64 {
	return []int64{1 << 10, 16 << 10, 128 << 10}[a.probe.random.IntN(3)]
}

// overwriteOneKey plays a round in which two clients write a key while all others read it. Every twenty rounds have
// a new key.
func (a *s3Test) overwriteOneKey(round int) int {
	key := a.trial.key(round / 20)
	values := []history.Value{a.probe.newValue(), a.probe.newValue()}
	if a.probe.storeIsSlow { // some stores make each writer of a key wait for seconds
		values = values[:1]
	}
	for i, v := range values {
		prepare(a.trial.client(i), key, v, a.bodySize(), false) // a plain put, not multipart
	}
	// All clients take part, starting with number 0. The round gives one chance or none.
	return countTrue(a.readWhileWriting(key, values, 0, a.trial.clientCount()-len(values)))
}

// overwriteManyKeys takes the place of overwriteOneKey if keys must rest between writes. Each key has a writer and
// two readers, who form a group. filled says, for each of at most restingKeys groups, whether its key has an
// object yet.
func (a *s3Test) overwriteManyKeys(filled *[restingKeys]bool) int {
	size := a.bodySize()
	return a.inGroups(3, func(group, first int) bool {
		key := a.trial.key(fmt.Sprint("group-", group))
		writer := a.trial.client(first)
		if !filled[group] { // the first write of a key has no old body to mix with
			filled[group] = writer.do(put(key, a.probe.newValue())).ok()
		}
		value := a.probe.newValue()
		prepare(writer, key, value, size, false) // a plain put, not multipart
		return a.readWhileWriting(key, []history.Value{value}, first, 2) && filled[group]
	})
}

// wholeBodies records reads during overwrites, and checks that each returned a whole body that somebody wrote,
// however stale. The adapter reports a torn body as a value that nobody wrote.
func (a *s3Test) wholeBodies() Finding {
	var filled [restingKeys]bool
	// The two tests that follow this one check the same history, which they find through bodiesTrial.
	*a.bodiesTrial = a.record(a.name, 4, func(round int) int {
		if a.probe.limits.hasKeyLimit {
			return a.overwriteManyKeys(&filled)
		}
		return a.overwriteOneKey(round)
	})
	f := a.judgeReads(anyLag) // this level allows any stale read within 24 hours
	// Check the counterexample again at s3Level, which is what Amazon promises, so that its files do not mention that
	// irrelevant bound.
	if f.State == Broken {
		f.Explanation = a.probe.judge(a.name, s3Level, filepath.Join(a.probe.Dir, f.Counterexample)).Explanation
	}
	return f
}

// readDuringWrite checks the history of wholeBodies against what Amazon promises.
func (a *s3Test) readDuringWrite() Finding { return a.judgeReads(s3Level) }

// linearizable checks the history of wholeBodies for linearizability.
func (a *s3Test) linearizable() Finding { return a.judgeReads("linearizable") }

// judgeReads checks the history of wholeBodies at a level. It also checks the histories of the broken read-after-...
// guarantees, which may break this guarantee too.
func (a *s3Test) judgeReads(level string) Finding {
	f := (*a.bodiesTrial).finding(a.ctx, a.name, level)
	for _, name := range []string{readAfterWriteName, readAfterOverwriteName, readAfterDeleteName} {
		if f.State != Broken && a.probe.stateOf(name) == Broken {
			if earlier := a.probe.judge(a.name, level,
				filepath.Join(a.probe.Dir, name+".jsonl")); earlier.State == Broken {
				return earlier
			}
		}
	}
	return f
}

// twoPartSize is a size of body that needs two parts, since every part but the last must have at least 5 MiB. It is
// tried in at most three rounds, until one such upload has been read back. All other uploads have one part.
const twoPartSize = 5<<20 + 16<<10

// multipart overwrites an object by a multipart upload, and reads it before, during and after the completion. No
// round counts until an upload of two parts has been read back.
func (a *s3Test) multipart() Finding {
	if !a.readsHold() { // one of the three read-after-... guarantees did not hold
		return Finding{State: Untested, Detail: "this test depends on guarantees about reads that did not hold"}
	}
	var joined atomic.Bool // two parts have been read back as one body
	return a.recordAndJudge(1, func(round int) int {
		tested := a.inGroups(3, func(group, first int) bool { // a writer and two readers, from the client numbered first
			key := a.trial.key(fmt.Sprint(round, "-", group))
			value := a.probe.newValue()
			size := int64(16 << 10)
			if group == 0 && !joined.Load() && round < 3 {
				size = twoPartSize
			}
			writer := a.trial.client(first)
			reader := a.trial.client(first + 1)
			writer.do(put(key, a.probe.newValue()))
			if !prepare(writer, key, value, size, true) { // uploads the parts
				return false
			}
			reader.do(get(key))
			overlapped := a.readWhileWriting(key, []history.Value{value}, first, 2)
			if reader.do(get(key)).Out == value && size == twoPartSize {
				joined.Store(true)
			}
			return overlapped
		})
		if !joined.Load() {
			return 0
		}
		return tested
	})
}

// list returns the operation that lists the keys which begin with prefix. The adapter asks for five keys on each
// page. Every prefix ends in a slash, because Amazon's directory buckets list no other prefixes.
func list(prefix history.Value) harness.Operation {
	return harness.Operation{F: "list", In: jsonObject("prefix", prefix)}
}

// listAfterWrite creates two objects, deletes one and overwrites the other, with a listing after each change.
func (a *s3Test) listAfterWrite(writer, reader *client, key history.Value) bool {
	name, _ := key.Str()
	first := keyOf("%s/a", name)
	second := keyOf("%s/b", name)
	all := list(keyOf("%s/", name))
	var shown []bool
	for _, change := range []harness.Operation{put(first, a.probe.newValue()), put(second, a.probe.newValue()),
		remove(first), put(second, a.probe.newValue())} {
		shown = append(shown, writer.do(change).ok() && reader.do(all).ok())
	}
	// The listings after the second put and after the delete suffice. The last one needs ETags in listings, which
	// some servers leave out.
	return shown[1] && shown[2]
}

// paging lists a dozen permanent keys, while temporary keys are added and removed between them. That exposes a
// server whose pages begin at a position rather than after a key. A round is a chance if a listing had several
// pages, which the adapter reports by the hint "pages".
func (a *s3Test) paging() Finding {
	if a.probe.stateOf(listAfterWriteName) == Broken {
		return Finding{State: Untested, Detail: "this test depends on " + listAfterWriteName + ", which is violated"}
	}
	const permanentKeys, writers, listers = 12, 4, 4
	// Each round adds a batch of temporary keys, one for each writer, or removes the oldest batch.
	var batches [][]history.Value
	adding := true
	var unpaged atomic.Bool // one page had more than five keys
	f := a.recordAndJudge(1, func(round int) int {
		directory := a.name + "/"
		for i := 0; round == 0 && i < permanentKeys; i++ {
			a.trial.client(i % a.trial.clientCount()).do(put(keyOf("%s%02d", directory, i), a.probe.newValue()))
		}
		mostBatches := 1
		if a.probe.limits.hasKeyLimit { // so that one rest serves several rounds
			mostBatches = 3
		}
		adding = len(batches) == 0 || adding && len(batches) < mostBatches
		var temporary []history.Value
		if adding {
			for i := range writers {
				// The name sorts just after a permanent key. The writers' keys are three apart, and shift with the
				// rounds.
				temporary = append(temporary, keyOf("%s%02d-%d", directory, (3*i+round/2)%permanentKeys, round))
			}
			batches = append(batches, temporary)
		} else {
			temporary = batches[0]
			batches = batches[1:]
		}
		for _, key := range temporary {
			a.trial.restKey(key) // or the listings would be over before a write began
		}
		paged := make([]bool, writers+listers)
		a.trial.together(len(paged), func(i int, c *client) {
			switch {
			case i >= writers:
				r := c.do(list(history.String(directory)))
				paged[i] = r.ok() && slices.ContainsFunc(r.Hints,
					func(h history.Hint) bool { return h.Name == "pages" })
				if rows, _ := r.Out.Elems(); !paged[i] && len(rows) > 5 {
					unpaged.Store(true)
				}
			case adding:
				c.do(put(temporary[i], a.probe.newValue()))
			default:
				c.do(remove(temporary[i]))
			}
		})
		return countTrue(slices.Contains(paged, true))
	})
	if f.State == Untested && a.trial.chances == 0 && unpaged.Load() {
		f.State = Unsupported
		f.Detail = "the server returns all keys at once, whatever max-keys says"
	}
	return f
}
