package main

// This file has the mutations for the rules of the models of caches and bounded queues, and of the recorders with
// which Go tests check such objects. doc.go explains the columns of a row.

func init() {
	const choices, kinds = "TestCacheAgreesWithEveryChoice", "TestRecordersOfEveryKind"
	add([]mutation{
		by("models/internal/laws", choices, "An entry that a cache has missed does not come back.", "models/cache.go",
			`case found == history.Null:
		s = s.settle(in.call)
		s.held = noCacheItem`, `case found == history.Null:
		s = s.settle(in.call)`),
		by("internal/pipeline", "TestStaleMissesHideNoViolation", "A violation that no eviction explains stands.",
			"internal/pipeline/decide_misses.go", `return !slices.Contains(stands, true)`, `return true`),
		by("models/internal/laws", choices, "An entry is gone after its time to live.", "models/cache.go", `case in.time > held.expires:`, `case false:`),
		by("models/internal/laws", choices, "A late put is gone after a delete and a wait.", "models/cache.go", `case in.call > held.deleted:`, `case false:`),
		by("models/internal/laws", choices, "A put is not later than the next wait.", "models/cache.go", `if puts.settled < now {`, `if puts.settled < now && false {`),
		by("internal/recorder", kinds, "A bounded queue is full at its capacity.", "models/bounded.go",
			`} else if size(s) >= capacity {`, `} else if size(s) > capacity {`),
		by("internal/recorder", kinds, "A try may be refused during another call.", "internal/recorder/encoding_client.go",
			`h.Ops[i].In.Spurious && overlapped &&`, `false && overlapped &&`),
	})
}
