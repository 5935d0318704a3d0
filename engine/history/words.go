package history

import (
	"slices"
	"strings"
)

// words is a column of texts of which few differ: a number for each operation,
// and a list of the texts. While all operations have one text there are no
// numbers.
type words struct {
	code  []int32 // by operation; nil: all have names[0], or "" where there is none
	names []string
	last  int32            // the text that was asked for last
	byStr map[string]int32 // made when there are more than fewNames
	clone bool             // texts may be substrings of a file, which they must not keep alive
}

// fewNames is the number of names up to which looking at each is faster than
// hashing.
const fewNames = 4

// number returns the number of a text.
func (w *words) number(s string) int32 {
	if int(w.last) < len(w.names) && w.names[w.last] == s {
		return w.last
	}
	w.last = w.find(s)
	return w.last
}

// expect returns text k, and lets number find it at once.
func (w *words) expect(k int) string {
	w.last = int32(k)
	return w.names[k]
}

func (w *words) find(s string) int32 {
	if len(w.names) <= fewNames {
		if k := slices.Index(w.names, s); k >= 0 {
			return int32(k)
		}
	} else {
		if w.byStr == nil {
			w.byStr = make(map[string]int32, 2*fewNames)
			for k, name := range w.names {
				w.byStr[name] = int32(k)
			}
		}
		if k, ok := w.byStr[s]; ok {
			return k
		}
	}
	if w.clone {
		s = strings.Clone(s)
	}
	k := int32(len(w.names))
	w.names = append(w.names, s)
	if w.byStr != nil {
		w.byStr[s] = k
	}
	return k
}

// set gives operation i the text s. There are n operations, and there may be
// room for more.
func (w *words) set(i, n, room int, s string) {
	if w.names != nil || s != "" {
		w.store(i, n, room, s)
	}
}

// store is apart from set, so that set is inlined: most columns stay empty.
func (w *words) store(i, n, room int, s string) {
	if w.names == nil && n > 1 {
		w.names = append(w.names, "") // that of the others
	}
	k := w.number(s)
	if w.code == nil && k == 0 {
		return
	}
	w.code = grown(w.code, n, room)
	w.code[i] = k
}

// grown returns list with n entries, the new ones zero.
func grown[T any](list []T, n, room int) []T {
	if cap(list) < n {
		larger := make([]T, len(list), max(n, room, cap(list)+cap(list)/4+16))
		copy(larger, list)
		list = larger
	}
	return list[:n]
}

func (w *words) get(i int) string {
	if i < len(w.code) {
		return w.names[w.code[i]]
	}
	if len(w.names) == 0 {
		return ""
	}
	return w.names[0]
}
