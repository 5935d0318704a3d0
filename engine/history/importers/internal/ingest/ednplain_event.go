package ingest

// This file is the fast path for a typical line of a Jepsen history:
//
//	{:type :ok, :f :read, :value 3, :process 0, :time 1200, :index 7}
//
// The reader in importers/jepsen.go tries it on each event. If it gives up, the general parser reads the event and reports
// any error. "Plain" values are those that ednplain.go can parse. :index is Jepsen's number for the event.

import "pinyon/engine/history"

// PlainEvent parses the map at r.At into ev and moves past it. The map must have a :type, only Jepsen's six usual
// fields, none of them twice, and plain values. Otherwise PlainEvent returns false, does not move, and leaves ev
// half filled.
func (r *EDN) PlainEvent(ev *Event) bool {
	s := r.S
	start := r.At
	seen := eventField(0)
	for at := start + 1; s[start] == '{' && at < len(s); {
		if c := s[at]; c == ',' || c == ' ' {
			at++
			continue
		} else if c == '}' && seen&typeField != 0 {
			r.At = at + 1
			return true
		}
		field, end := r.plainField(ev, at)
		if field == 0 || seen&field != 0 {
			break
		}
		seen = seen | field
		at = end
	}
	r.At = start
	return false
}

// eventField is a bit for each field that PlainEvent knows.
type eventField uint8

const (
	typeField eventField = 1 << iota
	fField
	valueField
	processField
	timeField
	indexField
)

// plainField reads the key at r.S[at] and its value into ev. It returns the bit of the field and the offset after
// the value, or 0 if it gives up. The prefixes are compared by slicing because, unlike strings.HasPrefix, that
// compiles to no function call.
func (r *EDN) plainField(ev *Event, at int) (field eventField, end int) {
	s := r.S
	ok := false
	switch rest := s[at:]; {
	case len(rest) > 14 && rest[:14] == ":type :invoke,":
		ev.Kind = EvInvoke
		field = typeField
		end = at + len(":type :invoke,")
		ok = true
	case len(rest) > 10 && rest[:10] == ":type :ok,":
		ev.Kind = EvOK
		field = typeField
		end = at + len(":type :ok,")
		ok = true
	case len(rest) > 7 && rest[:7] == ":type :":
		name := plainKeyword(s, at+len(":type "))
		ev.Kind, ok = Kinds[name]
		field = typeField
		end = at + len(":type :") + len(name)
	case len(rest) > 4 && rest[:4] == ":f :":
		ev.F = plainKeyword(s, at+len(":f "))
		field = fField
		end = at + len(":f :") + len(ev.F)
		ok = ev.F != ""
	case len(rest) > 7 && rest[:7] == ":value ":
		r.At = at + len(":value ")
		ev.Value, end = r.PlainLiteral()
		field = valueField
		ok = ev.Value != ""
	case len(rest) > 9 && rest[:9] == ":process ":
		var n int64
		n, end, ok = PlainInt(s, at+len(":process "))
		field = processField
		ev.Process = history.Int(n)
	case len(rest) > 6 && rest[:6] == ":time ":
		ev.Time, end, ev.HasTime = PlainInt(s, at+len(":time "))
		field = timeField
		ok = ev.HasTime && ev.Time >= 0
	case len(rest) > 7 && rest[:7] == ":index ":
		ev.index, end, ev.hasIndex = PlainInt(s, at+len(":index "))
		field = indexField
		ok = ev.hasIndex && ev.index >= 0
	}
	if !ok {
		return 0, 0
	}
	return field, end
}
