package history

// hintLists are the hints of operations, as they were recorded: most have none,
// or one.
type hintLists struct {
	first []int32 // by operation: where its hints begin, and 1; 0: it has none. nil: none has any
	name  []int32 // by hint: into names; ^name where it is the operation's last
	value Values
	names words
}

// set gives operation i of n the hints hs.
func (l *hintLists) set(i, n, room int, hs []Hint) {
	if len(hs) == 0 {
		if i < len(l.first) {
			l.first[i] = 0
		}
		return
	}
	l.first = grown(l.first, n, room)
	l.first[i] = int32(len(l.name)) + 1
	for k, h := range hs {
		code := l.names.number(h.Name)
		if k == len(hs)-1 {
			code = ^code
		}
		at := len(l.name)
		l.name = append(l.name, code)
		l.value.set(at, at+1, 0, h.Value)
	}
}

// each calls visit with the hints of operation i, in order.
func (l *hintLists) each(i int, visit func(name string, v Value)) {
	if i >= len(l.first) || l.first[i] == 0 {
		return
	}
	for k := int(l.first[i]) - 1; ; k++ {
		code := l.name[k]
		visit(l.names.names[max(code, ^code)], l.value.At(k))
		if code < 0 {
			return
		}
	}
}

func (l *hintLists) list(i int) (hs []Hint) {
	l.each(i, func(name string, v Value) { hs = append(hs, Hint{name, v}) })
	return hs
}
