package workload

import (
	"fmt"
	"strings"

	"pinyon/engine/history"
)

// This file has the script for the workload scans, whose transactions scan ranges of rows, and insert and delete
// rows. It is made to expose phantoms: rows that a scan missed because another transaction was inserting them.

// scanScript makes transactions that resemble the booking of rooms. Each key of the workload, such as k0, is a room.
// It has the rows k0/a and k0/b, which are overwritten, and bookings such as k0/c1-000007, which are inserted once
// and may be deleted.
//
// No key comes back after its deletion, since a database would take that for another row. And a transaction either
// scans rooms and inserts, or reads only the rows that it changes. So under snapshot isolation, every cycle of
// dependencies goes through a phantom.
type scanScript struct {
	basicScript
	inserted int             // how many bookings this client has made
	bookings []history.Value // the keys of the bookings that its latest scans returned
}

func newScanScript(g *Generator) script { return &scanScript{basicScript: basicScript{g}} }

// stepOf returns one step of a transaction, such as ["w", "k0/a", 7].
func stepOf(f string, target, value history.Value) history.Value {
	return history.Array(history.String(f), target, value)
}

// nextOperation returns a transaction on one or two rooms. A "read" scans each room twice. Any other transaction
// either books each room after a scan, or changes a row in each.
func (s *scanScript) nextOperation(f string) Operation {
	var steps []history.Value
	books := s.rng.IntN(2) == 0
	for range 1 + s.rng.IntN(2) {
		room := s.key(f != "read").Label() + "/"
		switch {
		case f == "read":
			steps = append(steps, s.scan(room), s.scan(room))
		case books:
			s.inserted++
			key := history.String(fmt.Sprintf("%s%s-%06d", room, s.client, s.inserted))
			steps = append(steps, s.scan(room), stepOf("insert", key, s.value()))
			if s.rng.IntN(4) == 0 {
				steps = append(steps, s.scan(room))
			}
		default:
			steps = append(steps, s.change(room)...)
		}
	}
	return Operation{F: f, In: history.Array(steps...)}
}

// scan returns a step that scans a room. Half of the scans ask for only a part: a range of keys, the even or odd
// values, or the first or last few rows.
func (s *scanScript) scan(room string) history.Value {
	r := fields{"prefix": history.String(room)}
	switch s.rng.IntN(6) {
	case 0:
		// This range has the row b, and the bookings of the clients whose names sort before c4.
		r = fields{"from": history.String(room + "b"), "to": history.String(room + "c4")}
	case 1:
		r["where"] = history.String(fmt.Sprintf("value %% 2 == %d", s.rng.IntN(2)))
	case 2:
		r["limit"] = history.Int(1 + s.rng.Int64N(3))
		r["reverse"] = history.Bool(s.rng.IntN(2) == 0)
	}
	return stepOf("scan", object(r), history.Null)
}

// change returns steps that read a row and then overwrite it, or read a booking and then delete it. Half of the
// time, a scan for that row follows.
func (s *scanScript) change(room string) []history.Value {
	key := history.String(room + []string{"a", "b"}[s.rng.IntN(2)])
	write := stepOf("w", key, s.value())
	if n := len(s.bookings); n > 0 && s.rng.IntN(3) > 0 {
		key = s.bookings[s.rng.IntN(n)]
		write = stepOf("delete", key, history.Null)
	}
	again := stepOf("scan", object(fields{"prefix": key}), history.Null)
	return []history.Value{readStep(key), write, again}[:2+s.rng.IntN(2)]
}

// observe collects the bookings that the transaction's scans returned. The result of a scan is a list of [key,
// value] pairs, and only the key of a booking has a hyphen.
func (s *scanScript) observe(_ Operation, r Result) {
	var bookings []history.Value
	steps, _ := r.Out.Elems()
	for _, step := range steps {
		if parts, _ := step.Elems(); len(parts) == 3 {
			rows, _ := parts[2].Elems()
			for _, row := range rows {
				if pair, _ := row.Elems(); len(pair) == 2 && strings.Contains(pair[0].Label(), "-") {
					bookings = append(bookings, pair[0])
				}
			}
		}
	}
	if bookings != nil {
		s.bookings = bookings
	}
}

func (*scanScript) finalRead(f string, room history.Value) Operation {
	return Operation{
		F:  f,
		In: history.Array(stepOf("scan", object(fields{"prefix": history.String(room.Label() + "/")}), history.Null)),
	}
}
