package history

// parsePlain is a shortcut of parse for a valid line with at most one space after
// each colon and comma. It reports false for any other, and leaves rec half filled.
func (rec *record) parsePlain(line string) bool {
	at := 0
	for before := byte('{'); at+minMember < len(line) && line[at] == before; before = ',' {
		if at++; line[at] == ' ' {
			at++
		}
		f, size := plainField(line[at:])
		next := at + size
		if size == 0 || next == len(line) || rec.has(f) {
			return false
		}
		if line[next] == ' ' {
			next++
		}
		if at = rec.plainMember(line, f, next); at > 0 {
			continue
		}
		var err error
		if at, err = rec.member(line, f, next); err != nil {
			return false
		}
	}
	if at != len(line)-1 || line[at] != '}' {
		return false
	}
	rec.shape, _ = rec.findShape("", 0)
	return rec.shape != nil
}

// plainMember is member for a positive integer or a plain string. It returns 0
// for any other value.
func (rec *record) plainMember(s string, f field, at int) (next int) {
	n, holds := int64(0), fieldTypes[f].holds
	for next = at; next < len(s) && s[next]-'0' <= 9; next++ {
		n = n*10 + int64(s[next]-'0')
	}
	switch {
	case next == at:
		if next = plainString(s, at); next > 0 && holds == aString {
			rec.strs[slots[f]] = s[at+1 : next-1]
		} else if next > 0 && holds == anyValue {
			rec.vals[slots[f]] = String(s[at+1 : next-1])
		} else {
			return 0
		}
	case next-at > 18 || s[at] == '0' || next == len(s) || !endsNumber[s[next]]:
		return 0
	case holds == aTime || holds == anInteger:
		rec.nums[slots[f]] = n
	case holds == anyValue || holds == aName:
		rec.vals[slots[f]] = Int(n)
	default:
		return 0
	}
	rec.seen, rec.starts[f] = rec.seen|1<<f, int32(at)
	return next
}

const minMember = len(`"f":0`)

// plainField reads `"name":` at the start of s. size is 0 unless it names a field.
//
// The usual ones are spelled out: the processor predicts a branch and reads on, but
// would wait for a size from a table.
func plainField(s string) (f field, size int) {
	switch {
	case len(s) < 10:
	case s[:10] == `"process":`:
		return fProcess, 10
	case s[:4] == `"f":`:
		return fF, 4
	case s[:6] == `"key":`:
		return fKey, 6
	case s[:9] == `"invoke":`:
		return fInvoke, 9
	case s[:9] == `"return":`:
		return fReturn, 9
	case s[:10] == `"outcome":`:
		return fOutcome, 10
	case s[:5] == `"in":`:
		return fIn, 5
	case s[:6] == `"out":`:
		return fOut, 6
	case s[:8] == `"event":`:
		return fEvent, 8
	case s[:5] == `"id":`:
		return fID, 5
	case s[:7] == `"time":`:
		return fTime, 7
	}
	for f := range fieldCount {
		name := fieldTypes[f].name
		if size = len(name) + len(`"":`); size <= len(s) && s[size-2:size] == `":` && s[0] == '"' && s[1:size-2] == name {
			return f, size
		}
	}
	return 0, 0
}
