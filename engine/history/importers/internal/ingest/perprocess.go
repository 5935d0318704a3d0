package ingest

import "pinyon/engine/history"

// PerProcess keeps something of each process, its zero value where there is
// nothing: in a list where processes are numbers about as great as they are many,
// as they mostly are, and in a table otherwise. Logs may give each operation a
// process of its own.
type PerProcess[T comparable] struct {
	near []T
	far  map[history.Value]T
	many int // processes that were set
}

// Get returns what was set for a process, or the zero value.
func (p *PerProcess[T]) Get(process history.Value) T {
	if n, isInt := process.Int64(); isInt && n >= 0 && n < int64(len(p.near)) {
		var nothing T
		if v := p.near[n]; v != nothing {
			return v
		}
	}
	return p.far[process]
}

// Set keeps v for a process.
func (p *PerProcess[T]) Set(process history.Value, v T) {
	p.many++
	n, isInt := process.Int64()
	if isInt && n >= 0 && n < int64(2*p.many+64) {
		p.near = append(p.near, make([]T, max(0, int(n)+1-len(p.near)))...)
		p.near[n] = v
		delete(p.far, process) // it was far when there were fewer
		return
	}
	if p.far == nil {
		p.far = map[history.Value]T{}
	}
	p.far[process] = v
}
