package analysis

// This file reads the offsets of the analysis stream. An offset is a non-negative integer of 64 bits, or an id in one
// of the well-known notations of package notation, such as Redis's 1767000000000-9 or Pulsar's 12:9. Each id gets an
// integer that sorts as the id does, so the checks need not know which kind a history has.
//
// Those integers depend on all ids of the history. So the first scan stops at the first id, which gives the notation. A
// second scan collects the ids, and a third has their integers.

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/notation"
	"pinyon/models/internal/decode"
)

// offsetIDs are the ids of one history.
type offsetIDs struct {
	notation *notation.Notation
	numbers  map[string]int64 // by the text of an id; all are 0 until number has been called
	texts    map[int64]string
}

// scanStreams reads h, as often as its kind of offsets requires.
func scanStreams(h *history.Raw, o decode.Options) (*streams, error) {
	scanWith := func(ids *offsetIDs) (*streams, error) {
		s := newStreams(h, ids)
		return s, scan(&s.scanner, o, s, streamOps())
	}
	s, err := scanWith(nil)
	if s.firstID == nil {
		return s, err
	}
	ids := &offsetIDs{notation: s.firstID, numbers: map[string]int64{}, texts: map[int64]string{}}
	if _, err := scanWith(ids); err != nil {
		return nil, err
	}
	ids.number()
	return scanWith(ids)
}

// number gives the ids their integers. The checks take n+1 for the position right after n, so two ids get consecutive
// integers only if one is the successor of the other. An id of zeros gets 0, the beginning of the stream.
func (ids *offsetIDs) number() {
	const gap = 4 // leaves room for a position after one id, and for another before the next
	texts := algo.SortedKeys(ids.numbers)
	keys := algo.Map(texts, func(text string) string { key, _ := ids.notation.Key(text); return key })
	ranks := notation.Ranks(keys)
	sorted := algo.Identity(len(texts))
	algo.SortStableFunc(sorted, func(a, b int32) int { return int(ranks[a] - ranks[b]) })
	number := int64(0)
	for k, at := range sorted {
		switch {
		case notation.IsZero(keys[at]) && k == 0, k > 0 && keys[sorted[k-1]] == keys[at]:
		case k > 0 && isSuccessor(texts[sorted[k-1]], texts[at]):
			number++
		default:
			number += gap
		}
		ids.numbers[texts[at]] = number
		ids.texts[number] = texts[at]
	}
}

// isSuccessor reports whether the id next differs from id only in its last digits, which are greater by one.
func isSuccessor(id, next string) bool {
	prefix := strings.TrimRight(id, "0123456789")
	last, err := strconv.ParseUint(id[len(prefix):], 10, 64)
	return err == nil && next == prefix+strconv.FormatUint(last+1, 10)
}

// idText returns the text of l, if l is a string or a number.
func idText(l history.Literal) string {
	if l.Kind() == history.KindString {
		return decode.NameIn(l)
	}
	return string(l)
}

// notationOfID returns the notation of l, or nil if l is no id. A time or a decimal is none, since a send that returns
// one more likely reports when or how fast it was done. Nor is a GTID, whose key leaves out its log.
func notationOfID(l history.Literal) *notation.Notation {
	if kind := l.Kind(); kind != history.KindString && kind != history.KindBigInt {
		return nil
	}
	text := idText(l)
	n := notation.Guess(text)
	if n == nil || strings.HasPrefix(text, "-") || slices.Contains([]string{"time", "decimal", "gtid"}, n.String()) {
		return nil
	}
	if value, fits := n.Int64(text); fits && value < endOffset && n.String() == "int" {
		return nil
	}
	return n
}

// isOffset reports whether l is an offset of either kind.
func isOffset(l history.Literal) bool {
	_, ok := offsetOf(l)
	return ok || notationOfID(l) != nil
}

// offsetIn decodes an offset of either kind that operation i has, and notes the kind.
func (sc *scanner) offsetIn(i int, l history.Literal) (int64, bool) {
	if sc.isID(l) {
		if sc.firstWithID == nil {
			sc.firstWithID = new(i)
		}
		text := idText(l)
		number, known := sc.ids.numbers[text]
		if !known {
			sc.ids.numbers[text] = 0
		}
		return number, true
	}
	n, ok := offsetOf(l)
	if ok && n > 0 && sc.firstWithInteger == nil { // 0 also stands for the beginning of a stream with ids
		sc.firstWithInteger = new(i)
	}
	if ok || sc.ids != nil {
		return n, ok
	}
	written := notationOfID(l)
	sc.firstID = cmp.Or(sc.firstID, written)
	return 0, written != nil
}

// isID reports whether l is in the notation of the history's ids.
func (sc *scanner) isID(l history.Literal) bool {
	if sc.ids == nil {
		return false
	}
	text := idText(l)
	if _, known := sc.ids.numbers[text]; known {
		return true
	}
	_, ok := sc.ids.notation.Key(text)
	return ok && !strings.HasPrefix(text, "-")
}

// checkOneKindOfOffset fails if the history has both kinds, which cannot be compared.
func (sc *scanner) checkOneKindOfOffset() error {
	if sc.firstWithID == nil || sc.firstWithInteger == nil {
		return nil
	}
	return sc.h.Errorf(*sc.firstWithInteger, "%s has an integer as its offset, but %s has an id with several parts; "+
		"write every offset as an id, such as %s", sc.h.F(*sc.firstWithInteger), sc.where(*sc.firstWithID),
		algo.SortedKeys(sc.ids.numbers)[0])
}

// offsetText writes an offset as the history does.
func (sc *scanner) offsetText(offset int64) string {
	if sc.ids != nil {
		if text, known := sc.ids.texts[offset]; known {
			return text
		}
	}
	return strconv.FormatInt(offset, 10)
}
