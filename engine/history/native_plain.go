package history

import "encoding/binary"

// parsePlain is a shortcut of parse for a valid line with at most one space after
// each colon and comma. It reports false for any other, and leaves rec half filled.
func (rec *record) parsePlain(line string) bool {
	at := 0
	for before := byte('{'); at+minMember < len(line) && line[at] == before; before = ',' {
		if at++; line[at] == ' ' {
			at++
		}
		f, next := plainField(line, at)
		if next == 0 || rec.has(f) {
			return false
		}
		if line[next] == ' ' {
			next++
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

const minMember = len(`"f":0`)

// plainField reads `"name":` at s[at]. next is 0 unless it names a field and more follows.
func plainField(s string, at int) (f field, next int) {
	var word uint64
	if rest := s[at+1:]; len(rest) >= 8 {
		word = binary.LittleEndian.Uint64([]byte(rest[:8]))
	} else {
		word = firstWord(rest)
	}
	for _, w := range fieldWords[byte(word)] {
		if next = at + w.size; word&w.mask == w.word && next < len(s) && s[at] == '"' && s[next-1] == ':' {
			return w.f, next
		}
	}
	return 0, 0
}

// fieldWord is a field's name and closing quote, which fit eight bytes.
type fieldWord struct {
	word, mask uint64
	size       int // of `"name":`
	f          field
}

// fieldWords are the fields by their first letter.
var fieldWords = func() (by [256][]fieldWord) {
	for f := range fieldCount {
		name := fieldTypes[f].name + `"`
		by[name[0]] = append(by[name[0]], fieldWord{firstWord(name), 1<<(8*len(name)) - 1, len(name) + 2, f})
	}
	return by
}()

func firstWord(s string) uint64 {
	var b [8]byte
	copy(b[:], s)
	return binary.LittleEndian.Uint64(b[:])
}
