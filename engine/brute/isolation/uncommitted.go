package isolation

import "slices"

// everyRead reports whether ok holds for each read i of each OK transaction t.
func (s *search) everyRead(ok func(t, i int) bool) bool {
	for t := range s.txns {
		for i, step := range s.txns[t].Steps {
			if s.required.has(t) && step.Read && !ok(t, i) {
				return false
			}
		}
	}
	return true
}

// plausible reports whether a read shows its transaction's earlier updates, and
// otherwise only what other transactions wrote, whatever became of them.
func (s *search) plausible(t, i int) bool {
	read := &s.txns[t].Steps[i]
	own := updates(s.scratch[:0], s.txns[t].Steps[:i], read.Key)
	others := own[len(own):]
	for u := range s.txns {
		if u != t {
			others = updates(others, s.txns[u].Steps, read.Key)
		}
	}
	switch {
	case read.Kind == Register && len(own) > 0:
		return read.Value == latest(own)
	case read.Kind == Register:
		return read.Value == Nil || slices.Contains(others, read.Value)
	}
	for k, e := range read.Elems {
		if slices.Contains(read.Elems[:k], e) || !slices.Contains(own, e) && !slices.Contains(others, e) {
			return false
		}
	}
	return containsAll(read.Elems, own) && (read.Kind == Set || slices.Equal(read.Elems[len(read.Elems)-len(own):], own))
}

// listsAgree reports whether order[:n] extends to an order of the OK transactions
// in which each list read, restricted to their elements, is a prefix of their appends.
func (s *search) listsAgree(n int) bool {
	for t := range s.txns {
		if s.required.has(t) && !s.first[n].has(t) {
			if s.place(n, t); s.listsAgree(n + 1) {
				return true
			}
		}
	}
	return s.first[n] == s.required && s.everyRead(func(t, i int) bool {
		read := &s.txns[t].Steps[i]
		all, next := s.version(n, read.Key), 0
		for _, e := range read.Elems {
			if at := slices.Index(all, e); at >= 0 && read.Kind == List {
				if at != next {
					return false
				}
				next++
			}
		}
		return true
	})
}
