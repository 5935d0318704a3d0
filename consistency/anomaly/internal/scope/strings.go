package scope

// This file indexes the updates of strings that are appended to, and splits such a string into its pieces.

import (
	"slices"

	"pinyon/engine/history"
)

// Element is a value in a cell. Here a cell is a key of the history, or a cell of a transactional model.
type Element struct {
	Cell  int32
	Value history.Value
}

// stringUpdates indexes the writes and appends of strings.
type stringUpdates struct {
	Pieces
	// ByPiece lists the updates by their key (Element.Cell) and by the text that they append or write
	// (Element.Value).
	ByPiece map[Element][]int32
	// SourcesCache has the results of stringSources in package cores, by operation.
	SourcesCache map[int32][]int32
}

// newStringUpdates indexes the updates of the scope. It returns nil unless the argument at the top of cores/strings.go
// applies: the history has appends, the initial values are known (Subject.Guess is set only if they are not), all
// values are strings, and each result that depends on the string shows all of it.
func (sc *Scope) newStringUpdates() *stringUpdates {
	r := sc.Registers
	if r == nil || r.Appends == nil || !sc.SeesLatest || sc.Subject.Guess != nil ||
		!slices.ContainsFunc(sc.View.Positions(), r.IsAppend) {
		return nil
	}
	m := &stringUpdates{ByPiece: map[Element][]int32{}, SourcesCache: map[int32][]int32{}}
	for key := range sc.Updates {
		initial, ok := r.Appends.Text(r.Held(r.Machine.Init(key)))
		m.Add(initial)
		if !ok {
			return nil
		}
	}
	for x := range int32(sc.View.N) {
		sc.Pace.Check()
		text, ok := r.Appends.Piece(x)
		switch {
		case ok:
			ok = text != "" && r.Found[x] < 0 // an empty piece leaves no trace
		case r.Written[x] >= 0:
			text, ok = r.Appends.Text(r.Written[x])
		default:
			ok = !sc.IsUpdate(x) && (r.Found[x] >= 0 || sc.Blind(x))
		}
		if !ok {
			return nil
		}
		if sc.IsUpdate(x) {
			what := Element{Cell: sc.View.Key[x], Value: m.Add(text)}
			m.ByPiece[what] = append(m.ByPiece[what], x)
		}
	}
	return m
}

// Pieces is the set of texts that the strings of a history can be made of.
type Pieces struct {
	values map[string]history.Value
	// lengths has the distinct lengths of the pieces, in ascending order.
	lengths []int
}

// Add makes text a piece, unless it is empty, and returns it as a value.
func (p *Pieces) Add(text string) history.Value {
	v := history.String(text)
	if text == "" {
		return v
	}
	if p.values == nil {
		p.values = map[string]history.Value{}
	}
	if i, known := slices.BinarySearch(p.lengths, len(text)); !known {
		p.lengths = slices.Insert(p.lengths, i, len(text))
	}
	p.values[text] = v
	return v
}

// Split lists the pieces that occur in some way of writing text as a concatenation of pieces. Mere substrings do
// not count: with the pieces "13 " and "3 ", the text "13 " has only the first. unique says that there is exactly
// one way. If there is no way, Split lists all pieces that are substrings.
//
// A forward pass finds the occurrences that a concatenation can reach from the start of text, and a backward pass
// keeps those from which one reaches the end. That takes one lookup for each offset and length.
func (p *Pieces) Split(text string) (values []history.Value, unique bool) {
	type span struct{ from, to int }
	// find lists occurrences of pieces in ascending order of their start: those that can be reached from the start
	// of text, or with anywhere, all. complete says that the end was reached.
	find := func(anywhere bool) (spans []span, complete bool) {
		reached := make([]bool, len(text)+1)
		reached[0] = true
		for i := range len(text) {
			for _, n := range p.lengths {
				if !reached[i] && !anywhere || i+n > len(text) {
					break
				}
				if _, ok := p.values[text[i:i+n]]; ok {
					spans = append(spans, span{from: i, to: i + n})
					reached[i+n] = true
				}
			}
		}
		return spans, reached[len(text)]
	}
	spans, complete := find(false)
	if !complete {
		spans, _ = find(true)
	}
	leadsToEnd := make([]bool, len(text)+1) // by offset
	leadsToEnd[len(text)] = true
	size := 0 // the total length of values, which exceeds len(text) if there are several ways
	for _, s := range slices.Backward(spans) {
		if leadsToEnd[s.to] || !complete {
			leadsToEnd[s.from] = true
			values = append(values, p.values[text[s.from:s.to]])
			size += s.to - s.from
		}
	}
	return values, complete && size == len(text)
}
