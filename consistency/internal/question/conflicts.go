package question

import (
	"fmt"
	"math/rand/v2"

	"pinyon/consistency/internal/levels"
)

// conflictOps is the number of operations up to which soft order is compared with hard
// order on all pairs. Of more, each operation is paired with the next and with a random one.
const conflictOps = 50

// softConflicts counts the pairs that soft order orders one way and hard order
// the other. Hard order wins; that the two differ is what a failover looks like.
func (q *Question) softConflicts() {
	r, n := q.Rules, int32(q.View.N)
	if len(r.Soft) == 0 || n < 2 {
		return
	}
	ordered, against := 0, 0
	first := ""
	look := func(a, b int32) {
		s, soft := levels.Edge(r.Soft, a, b)
		if !soft {
			return
		}
		ordered++
		h, hard := levels.Edge(r.Hard, b, a)
		if !hard {
			return
		}
		if against++; first == "" {
			first = fmt.Sprintf("first: %s before %s (%s: %s), and the reverse (%s: %s)",
				q.Subject.Where(a), q.Subject.Where(b), s.Name, s.Why(a, b), h.Name, h.Why(b, a))
		}
	}
	of := "pairs"
	if n <= conflictOps {
		for a := range n {
			for b := range n {
				if a != b {
					look(a, b)
				}
			}
		}
	} else {
		of = "sampled pairs"
		rng := rand.New(rand.NewPCG(3, 4))
		for a := range n - 1 {
			look(a+1, a)
			look(a, (a+1+rng.Int32N(n-1))%n)
		}
	}
	if against > 0 {
		r.Notice("soft order contradicts hard order for %d of the %d %s that it orders; hard order wins (%s)", against, ordered, of, first)
	}
}
