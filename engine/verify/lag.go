package verify

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/leveldef"
)

// countsAsMissed reports whether op counts against the read's limit on missed writes, if the read comes before op.
func countsAsMissed(d leveldef.Definition, v *history.View, op, read int32) bool {
	return v.MakesVersion(op) && (d.MissingAll || v.Key[op] == v.Key[read]) && d.Old(v, op, read)
}

// lag follows an order and knows what a read at its end would miss, and which
// versions of a key the log still holds.
type lag struct {
	piece  *piece
	placed []bool
	left   []int32         // answered writes by return; those placed already are dropped from its front
	log    int             // writes placed
	since  map[int32][]int // by key: the place in the log of each of its writes, from 1
}

func (p *piece) newLag() *lag {
	l := &lag{piece: p, placed: make([]bool, p.view.N), since: map[int32][]int{}}
	if !p.LimitsMisses(p.view) {
		return l
	}
	l.left = slices.DeleteFunc(p.completedByReturn(), func(x int32) bool { return !p.view.MakesVersion(x) })
	return l
}

// missed counts the writes that precede x, a read, by the bound, and are not
// placed. None does that returned after x was invoked.
func (l *lag) missed(x int32) int {
	var missed []int32
	for _, w := range l.left {
		if l.piece.view.Ret[w] > l.piece.view.Call[x] {
			break
		}
		if !l.placed[w] && countsAsMissed(l.piece.Definition, l.piece.view, w, x) {
			missed = append(missed, w)
		}
	}
	return l.piece.VersionsBehind(l.piece.view, x, missed)
}

// window is how many versions of x's key, counted from the newest, were the
// key's at one of the last LogVersions prefixes of the log, the whole included.
// Version i, the initial one being 0, held from its place in the log until the
// next one's.
func (l *lag) window(x int32) int {
	since := l.since[l.piece.view.Key[x]]
	n := 1
	for i := len(since) - 1; i >= 0 && since[i]-1 >= l.log-l.piece.LogVersions+1; i-- {
		n++
	}
	return n
}

func (l *lag) place(x int32) {
	l.placed[x] = true
	for len(l.left) > 0 && l.placed[l.left[0]] {
		l.left = l.left[1:]
	}
	if l.piece.LogVersions > 0 && l.piece.view.MakesVersion(x) {
		l.log++
		l.since[l.piece.view.Key[x]] = append(l.since[l.piece.view.Key[x]], l.log)
	}
}
