package kvstores

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// txnStep is ["r", key, null], ["append", key, element], ["w", key, value], ["insert", key, value],
// ["delete", key, null] or ["scan", range, null]. A key with a slash is a row, whose value is
// the last element of its list.
type txnStep [3]json.RawMessage

func (s txnStep) f() string { return unquoted(string(s[0])) }

func unquoted(text string) string { return strings.Trim(text, `"`) }

func (s txnStep) writes() bool {
	return slices.Contains([]string{"append", "w", "insert", "delete"}, s.f())
}

func (s txnStep) valid() bool {
	if s.f() == "scan" {
		_, ok := parseRange(s[1])
		return ok && s[2] != nil
	}
	return s[2] != nil && (s.writes() || s.f() == "r")
}

var noRow = json.RawMessage("null")

// keyRange is the range of a scan. Its one form of condition is "value % 3 == 0".
type keyRange struct {
	From, To, Prefix, Where string
	Limit                   int
	Reverse                 bool

	divisor, remainder int
}

func parseRange(text json.RawMessage) (r keyRange, ok bool) {
	if ok, r.divisor = json.Unmarshal(text, &r) == nil, 1; ok && r.Where != "" {
		_, err := fmt.Sscanf(r.Where, "value %% %d == %d", &r.divisor, &r.remainder)
		ok = err == nil && r.divisor > 0
	}
	return r, ok
}

// has takes a key as JSON.
func (r keyRange) has(key string) bool {
	key = unquoted(key)
	return strings.HasPrefix(key, r.Prefix) && key >= r.From && (r.To == "" || key < r.To)
}

func (r keyRange) matches(value json.RawMessage) bool {
	n, err := strconv.Atoi(string(value))
	return !bytes.Equal(value, noRow) && (r.Where == "" || err == nil && n%r.divisor == r.remainder)
}

// execution is a transaction that is running at a node.
type execution struct {
	commit
	node          *txnNode
	bug           string // of reading
	validateReads bool
	seen          map[string][]json.RawMessage
}

// perform returns the result of a step.
func (t *execution) perform(s txnStep) json.RawMessage {
	key := string(s[1])
	switch f := s.f(); {
	case f == "scan":
		r, _ := parseRange(s[1])
		return marshal(t.scan(r))
	case f == "delete" && bytes.Equal(t.row(key), noRow):
		t.noteRead(key)
		return marshal(false)
	case f == "delete":
		t.write(key, noRow)
		return marshal(true)
	case f != "r":
		t.write(key, s[2])
		return s[2]
	}
	if t.noteRead(key); strings.Contains(key, "/") {
		return t.row(key)
	}
	return marshal(t.list(key))
}

func (t *execution) write(key string, element json.RawMessage) {
	t.Validate[key] = t.node.Bug != "lost-update" || t.Appends[key] != nil && t.Validate[key]
	t.Appends[key] = append(t.Appends[key], element)
}

func (t *execution) noteRead(key string) { t.Validate[key] = t.validateReads || t.Appends[key] != nil }

func (t *execution) list(key string) []json.RawMessage {
	if t.seen[key] == nil || t.bug == "read-skew" { // after a newer snapshot, the earlier result would go back in time
		t.seen[key] = t.node.log.read(key, t.Snapshot, t.node.ID, t.bug)
	}
	return append(t.seen[key], t.Appends[key]...)
}

func (t *execution) row(key string) json.RawMessage {
	if list := t.list(key); len(list) > 0 {
		return list[len(list)-1]
	}
	return noRow
}

func (t *execution) scan(r keyRange) [][2]json.RawMessage {
	if t.validateReads && t.node.Bug != "phantom" {
		t.Ranges = append(t.Ranges, r)
	}
	keys := t.node.log.keys(r)
	for key := range t.Appends {
		if r.has(key) && !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	if slices.SortFunc(keys, func(a, b string) int { return strings.Compare(unquoted(a), unquoted(b)) }); r.Reverse {
		slices.Reverse(keys)
	}
	rows := [][2]json.RawMessage{}
	for _, key := range keys {
		if value := t.row(key); r.matches(value) && (r.Limit == 0 || len(rows) < r.Limit) {
			rows = append(rows, [2]json.RawMessage{json.RawMessage(key), value})
			t.noteRead(key)
		}
	}
	return rows
}
