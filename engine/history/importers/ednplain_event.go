package importers

// This file is the fast path for a typical line of a Jepsen history:
//
//	{:type :ok, :f :read, :value 3, :process 0, :time 1200, :index 7}
//
// The reader in jepsen.go tries it on each event. If it gives up, the general parser reads the event and reports
// any error. "Plain" values are those that ednplain.go can parse. :index is Jepsen's number for the event.

import "pinyon/engine/history"

// plainEvent parses the map at r.at into ev and moves past it. The map must have a :type, only Jepsen's six usual
// fields, none of them twice, and plain values. Otherwise plainEvent returns false, does not move, and leaves ev
// half filled.
func (r *edn) plainEvent(ev *event) bool {
	s := r.s
	start := r.at
	seen := eventField(0)
	for at := start + 1; s[start] == '{' && at < len(s); {
		if c := s[at]; c == ',' || c == ' ' {
			at++
			continue
		} else if c == '}' && seen&typeField != 0 {
			r.at = at + 1
			return true
		}
		field, end := r.plainField(ev, at)
		if field == 0 || seen&field != 0 {
			break
		}
		seen = seen | field
		at = end
	}
	r.at = start
	return false
}

// eventField is a bit for each field that plainEvent knows.
type eventField uint8

const (
	typeField eventField = 1 << iota
	fField
	valueField
	processField
	timeField
	indexField
)

// plainField reads the key at r.s[at] and its value into ev. It returns the bit of the field and the offset after
// the value, or 0 if it gives up. The prefixes are compared by slicing because, unlike strings.HasPrefix, that
// compiles to no function call.
func (r *edn) plainField(ev *event, at int) (field eventField, end int) {
	s := r.s
	ok := false
	switch rest := s[at:]; {
	case len(rest) > 14 && rest[:14] == ":type :invoke,":
		ev.kind = evInvoke
		field = typeField
		end = at + len(":type :invoke,")
		ok = true
	case len(rest) > 10 && rest[:10] == ":type :ok,":
		ev.kind = evOK
		field = typeField
		end = at + len(":type :ok,")
		ok = true
	case len(rest) > 7 && rest[:7] == ":type :":
		name := plainKeyword(s, at+len(":type "))
		ev.kind, ok = kinds[name]
		field = typeField
		end = at + len(":type :") + len(name)
	case len(rest) > 4 && rest[:4] == ":f :":
		ev.f = plainKeyword(s, at+len(":f "))
		field = fField
		end = at + len(":f :") + len(ev.f)
		ok = ev.f != ""
	case len(rest) > 7 && rest[:7] == ":value ":
		r.at = at + len(":value ")
		ev.value, end = r.plainLiteral()
		field = valueField
		ok = ev.value != ""
	case len(rest) > 9 && rest[:9] == ":process ":
		var n int64
		n, end, ok = plainInt(s, at+len(":process "))
		field = processField
		ev.process = history.Int(n)
	case len(rest) > 6 && rest[:6] == ":time ":
		ev.time, end, ev.hasTime = plainInt(s, at+len(":time "))
		field = timeField
		ok = ev.hasTime && ev.time >= 0
	case len(rest) > 7 && rest[:7] == ":index ":
		ev.index, end, ev.hasIndex = plainInt(s, at+len(":index "))
		field = indexField
		ok = ev.hasIndex && ev.index >= 0
	}
	if !ok {
		return 0, 0
	}
	return field, end
}
