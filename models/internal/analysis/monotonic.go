package analysis

// This file is the analyses monotonic-ids and client-monotonic-ids, for timestamp oracles and id generators. No two
// calls of generate may return the same number, and no operation may return a lower number than one that had returned
// before it was called. For client-monotonic-ids, the second rule applies only among the operations of one client.
//
// The operations are sorted by their numbers. Then equal numbers are adjacent, and one sweep finds each operation that
// precedes one with a lower number. That takes O(n log n).

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/models/internal/decode"
)

func monotonicIDs() Analysis {
	return monotonic(false, Analysis{
		Name: "monotonic-ids",
		Doc: "A timestamp oracle or sequence whose numbers are unique and never go back in real time. Gaps are " +
			"allowed. Each key is a separate generator.",
	})
}

func monotonicIDsPerClient() Analysis {
	return monotonic(true, Analysis{
		Name: "client-monotonic-ids",
		Doc: "Snowflake ids or cached sequences: unique, and never going back for one client. Gaps are allowed. " +
			"Each key is a separate generator.",
	})
}

// stampDoc describes the outputs that can be ordered.
const stampDoc = "a number, a list of numbers such as [physical, logical], or a string of digits or of fixed length"

// generator is the operations on one key. The input of an operation is true for generate, which must return a new
// number, and false for read, which may repeat one. The output is the number.
type generator = object[bool, history.Value]

// stamp is the number that the operation op returned, in a form that can be compared. One of numbers and text is set.
type stamp struct {
	op      int
	numbers []history.Value // a number, or several with the most significant first
	text    string          // a string such as a ULID, which is compared byte by byte
}

func (a stamp) compare(b stamp) int {
	return cmp.Or(slices.CompareFunc(a.numbers, b.numbers, decode.CompareNumbers), strings.Compare(a.text, b.text))
}

// monotonic completes the definition a of either analysis. perClient selects client-monotonic-ids.
func monotonic(perClient bool, a Analysis) Analysis {
	a.FromUnknown = true
	a.Traits.Workload.FollowsClients = perClient
	return perKey(a, []decode.Operation[bool, history.Value]{{
		OpDoc: decode.OpDoc{
			F:       "generate",
			Aliases: []string{"generate-id", "next", "next-id", "new-id", "nextval", "timestamp", "get-timestamp"},
		},
		Takes: unusedInput, Returns: decode.Anything.Called(stampDoc), Input: decode.Always(true),
	}, {
		OpDoc: decode.OpDoc{F: "read", Aliases: []string{"get", "now"}},
		Takes: unusedInput, Returns: decode.Anything.Called("the current number").Noting("it may repeat"),
		Input: decode.Always(false), NilRead: true,
	}}, func(b *generator) { judgeMonotonic(b, perClient) })
}

// judgeMonotonic goes through the operations from the lowest number to the highest.
func judgeMonotonic(b *generator, perClient bool) {
	stamps := stampsOf(b)
	if len(stamps) < 2 {
		b.settle(spec.Vacuous, "fewer than two numbers were returned")
	}
	algo.SortFunc(stamps, func(x, y stamp) int { return cmp.Or(x.compare(y), b.when.ByCall(x.op, y.op)) })
	lowerByClient := map[history.Value]*horizon{} // the operations so far; all under Absent, unless perClient
	lastGenerated := stamp{op: noIndex}
	for _, s := range stamps {
		op := &b.Ops[s.op]
		if op.In { // it is a generate
			if lastGenerated.op != noIndex && lastGenerated.compare(s) == 0 {
				b.report(true, "duplicated id", []int{s.op, lastGenerated.op}, "%s and %s both returned %s",
					b.when.where(lastGenerated.op), b.when.where(s.op), decode.Brief(op.Out))
			}
			lastGenerated = s
		}
		client := history.Absent
		if perClient {
			client = b.h.ClientOf(op.Process)
		}
		lower := getOrCreate(lowerByClient, client)
		lower.when = b.when
		later, found := lower.after(s.op)
		// One low number may follow many higher ones. Report it once.
		isReported := len(b.found) > 0 && b.found[len(b.found)-1].Ops[0] == later
		if found && !isReported {
			b.report(true, "id went back", []int{later, s.op}, "%s returned %s after %s had returned %s",
				b.when.where(later), decode.Brief(b.Ops[later].Out), b.when.where(s.op), decode.Brief(op.Out))
		}
		// The operation is its own tag, so that after returns an operation.
		lower.add(s.op, s.op)
	}
}

// stampsOf decodes the known outputs. If they do not all have the same form, it sets b.err and returns nil.
func stampsOf(b *generator) (stamps []stamp) {
	ops := slices.DeleteFunc(slices.Clone(b.ops), func(i int) bool { return !b.known(i) })
	// Strings are compared as numbers if all of them consist of digits.
	digits := !slices.ContainsFunc(ops, func(i int) bool {
		s, _ := b.Ops[i].Out.Str()
		return strings.Trim(s, "0123456789") != ""
	})
	stamps = make([]stamp, 0, len(ops))
	for _, i := range ops {
		s := stamp{op: i}
		v := b.Ops[i].Out
		switch text, _ := v.Str(); {
		case v.Kind() == history.KindArray:
			s.numbers, _ = v.Elems()
		case v.Kind() != history.KindString:
			s.numbers = []history.Value{v}
		case digits:
			n, _ := history.Number(text)
			s.numbers = []history.Value{n}
		default:
			s.text = text
		}
		stamps = append(stamps, s)
		if slices.ContainsFunc(s.numbers, func(n history.Value) bool { return !decode.IsNumber(n) }) {
			b.err = b.h.Errorf(i, "want %s as output, got %s", stampDoc, decode.Brief(v))
			return nil
		}
		if len(s.text) != len(stamps[0].text) || len(s.numbers) != len(stamps[0].numbers) {
			b.err = b.h.Errorf(i, "cannot order %s and %s; record each id as %s",
				decode.Brief(b.Ops[ops[0]].Out), decode.Brief(v), stampDoc)
			return nil
		}
	}
	return stamps
}
