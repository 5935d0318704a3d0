package importers

import "pinyon/engine/history"

// plainEvent is a shortcut of entries and newEvent for a map of Jepsen's six usual
// fields, with plain values. If it gives up, it does not move, and ev is half filled.
func (r *edn) plainEvent(ev *event) bool {
	s, start := r.s, r.at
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
		seen, at = seen|field, end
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

// plainField reads the key at r.s[at] and its value into ev. It returns 0 if it gives up.
// Unlike strings.HasPrefix, these comparisons compile to no call.
func (r *edn) plainField(ev *event, at int) (field eventField, end int) {
	s, ok := r.s, false
	switch rest := s[at:]; {
	case len(rest) > 14 && rest[:14] == ":type :invoke,":
		ev.kind, field, end, ok = evInvoke, typeField, at+len(":type :invoke,"), true
	case len(rest) > 10 && rest[:10] == ":type :ok,":
		ev.kind, field, end, ok = evOK, typeField, at+len(":type :ok,"), true
	case len(rest) > 7 && rest[:7] == ":type :":
		name := plainKeyword(s, at+len(":type "))
		ev.kind, ok = kinds[name]
		field, end = typeField, at+len(":type :")+len(name)
	case len(rest) > 4 && rest[:4] == ":f :":
		ev.f = plainKeyword(s, at+len(":f "))
		field, end, ok = fField, at+len(":f :")+len(ev.f), ev.f != ""
	case len(rest) > 7 && rest[:7] == ":value ":
		r.at = at + len(":value ")
		ev.value, end = r.plainLiteral()
		field, ok = valueField, ev.value != ""
	case len(rest) > 9 && rest[:9] == ":process ":
		var n int64
		n, end, ok = plainInt(s, at+len(":process "))
		field, ev.process = processField, history.Int(n)
	case len(rest) > 6 && rest[:6] == ":time ":
		ev.time, end, ev.hasTime = plainInt(s, at+len(":time "))
		field, ok = timeField, ev.hasTime && ev.time >= 0
	case len(rest) > 7 && rest[:7] == ":index ":
		ev.index, end, ev.hasIndex = plainInt(s, at+len(":index "))
		field, ok = indexField, ev.hasIndex && ev.index >= 0
	}
	if !ok {
		return 0, 0
	}
	return field, end
}
