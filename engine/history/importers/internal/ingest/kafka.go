package ingest

// This file saves partial results from the logs of Jepsen's Kafka workload. An operation there is a list of steps:
//
//	[:send partition value]    once done: [:send partition [offset value]]
//	[:poll]                    once done: [:poll {partition [[offset value] ...]}]
//
// A failed or pending operation may have finished some of its steps, and the analysis of the log needs to know
// which. Only a successful operation has an output, so the builder keeps these results as hints.

import (
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// KafkaHints adds up to two hints to op, which failed or is pending. called is the value of its call, and done the
// value of its :fail or :info event. Operations of other workloads are left alone.
//
//   - "offsets", only if op is pending: the offset of each send, or -1 if that is unknown.
//   - "polled": for each partition, the last offset that was received.
func KafkaHints(op *RawOp, called, done history.Literal, pending bool) {
	hasStep := func(verb string) bool { return strings.Contains(string(done), verb) }
	if done == called || !strings.HasPrefix(string(done), "[[") || !hasStep(`"send"`) && !hasStep(`"poll"`) {
		return
	}
	calls, _ := called.Value().Elems()
	steps, _ := done.Value().Elems()
	var offsets []history.Value
	// known says that the offset of some send is known, and unfinished that some step shows no result.
	known := false
	unfinished := false
	polled := map[string]int64{}
	for k, v := range steps {
		step, _ := v.Elems()
		switch {
		case len(step) == 3 && FName(step[0]) == "send":
			offset := history.Int(-1)
			// A sent value may itself be a pair. So a pair is [offset value] only if the step differs from that in
			// the call.
			if n, ok := kafkaOffset(step[2]); ok && k < len(calls) && calls[k] != v {
				offset = history.Int(n)
				known = true
			}
			offsets = append(offsets, offset)
		case len(step) == 2 && FName(step[0]) == "poll" && step[1] != history.Null:
			lastOffsets(polled, step[1])
		default:
			unfinished = true
		}
	}
	if known && pending {
		op.Hints = SetHint(op.Hints, "offsets", history.Array(offsets...))
	}
	if len(polled) > 0 && !(pending && unfinished) { // an unfinished poll may have gone further
		members := algo.Map(algo.SortedKeys(polled), func(key string) history.Member {
			return StringMember(key, history.Int(polled[key]))
		})
		if v, err := history.Object(members...); err == nil && v.Kind() == history.KindObject {
			op.Hints = SetHint(op.Hints, "polled", v)
		}
	}
}

// kafkaOffset returns the offset of a record of the form [offset value], and whether it has that form.
func kafkaOffset(record history.Value) (int64, bool) {
	if pair, _ := record.Elems(); len(pair) == 2 {
		n, err := strconv.ParseInt(FName(pair[0]), 10, 64)
		return n, err == nil
	}
	return 0, false
}

// lastOffsets updates last, the greatest offset seen in each partition, with the result of one poll.
func lastOffsets(last map[string]int64, byPartition history.Value) {
	members, _ := byPartition.Members()
	for _, m := range members {
		records, _ := m.Value.Elems()
		for _, record := range records {
			if n, ok := kafkaOffset(record); ok {
				last[FName(m.Key)] = max(n, last[FName(m.Key)])
			}
		}
	}
}
