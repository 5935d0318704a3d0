package jit

// This file chooses the configurations to extend next. That affects only speed.
//
// A sweep goes forward through the layers, and takes the most promising tasks of each, as a beam search does. If it
// gets stuck, the next one starts earlier, or takes more tasks of each layer. The tasks that it leaves stay queued, so
// none is lost and none is done twice. Going layer by layer matters: a depth-first search would often extend a
// configuration before it has found the one that makes it redundant.

// task is the extension of a node by a completed operation, or by a pending one.
type task struct {
	index     int32 // in layer.nodes
	byPending bool
}

// What a placed read and a placed pending operation weigh against summary.lateness.
const (
	readWeight    = 8
	pendingWeight = 16
)

// postpone queues a task. Those come first that explain the most reads, with the earliest writes and the fewest
// pending operations.
func (l *layer) postpone(t task) {
	n := l.nodes[t.index]
	cost := int64(n.lateness-l.nodes[0].lateness) + pendingWeight*int64(n.pendingCount) - readWeight*int64(n.readCount)
	value := 2 * t.index
	if t.byPending {
		cost += pendingWeight
		value++
	}
	l.tasks.Push(cost, value)
}

// sweep is the state of the current sweep.
type sweep struct {
	layer int // the one that it has reached
	// It began wait+depth layers before the farthest node. wait comes from layersWaited.
	wait, depth int
	// It earns width tasks in each layer, and credit is what it has not spent.
	width, credit int
	leftTasks     bool // in a layer that it has passed
	since         rank // the stage at which it began, or last became narrower
}

const (
	minDepth = 4
	// stagesToNarrow is the least progress after which a sweep halves its width.
	stagesToNarrow = 8
	// maxLead is how many layers a narrow sweep goes on without progress. If no write has to wait for the read at
	// which the search is stuck, the sweep would otherwise go to the end of the history.
	maxLead = 64
	// maxBatch limits the tasks that are done together, so that a model program need not wait for each request.
	maxBatch  = 256
	unlimited = 1 << 28
)

// nextTasks returns some tasks of one layer, which are valid until the next call. The layer is nil if none is left.
func (s *Search) nextTasks() (*layer, []task) {
	w := &s.sweep
	for s.oldest < len(s.layers) {
		if !s.fillsAll && int(s.stage-w.since) >= stagesToNarrow+w.wait {
			w.narrow(s.stage)
		}
		front := int(s.farthest[0].writeCount)
		if w.layer == len(s.layers) || w.layer > front+w.depth+maxLead {
			w.widen(s.stage)
			w.wait = s.layersWaited(s.oldest)
			w.layer = max(s.oldest, front-w.wait-w.depth)
		}
		l := s.layers[w.layer]
		s.batch = s.batch[:0]
		for len(l.tasks) > 0 && len(s.batch) < min(w.credit, maxBatch) {
			value := l.tasks.Pop()
			if t := (task{index: value / 2, byPending: value%2 == 1}); !l.nodes[t.index].isRedundant {
				s.batch = append(s.batch, t)
			}
		}
		w.credit -= len(s.batch)
		switch {
		case len(s.batch) > 0:
			return l, s.batch
		case len(l.tasks) > 0:
			w.leftTasks = true
		case w.layer == s.oldest:
			s.forgetOldestLayer()
		}
		w.layer++
		w.credit = min(w.credit+w.width, unlimited)
	}
	return nil, nil
}

// layersWaited returns for how many layers the operation at which the search is stuck has been ready. A late read
// refutes a wrong choice only at its end, so the mistake can be anywhere in between.
// Layers before oldest do not count.
func (s *Search) layersWaited(oldest int) int {
	n := s.farthest[0]
	for n.parent != nil && int(n.writeCount) > oldest && n.parent.ofCompleted.isReady(s.stage) {
		n = n.parent
	}
	return int(s.farthest[0].writeCount - n.writeCount)
}

// widen begins a sweep that does more than the one that has just failed.
func (w *sweep) widen(stage rank) {
	if w.leftTasks {
		w.width = min(2*w.width, unlimited)
		w.depth = min(w.depth+w.depth/2, unlimited)
	} else {
		// The mistake lies farther back, if there is one. The depth grows fast, because a violation is proved most
		// cheaply by one sweep from the start, which frees each layer behind it.
		w.depth = int(min(int64(w.depth)*int64(w.depth)/2, unlimited))
	}
	w.credit = w.width
	w.leftTasks = false
	w.since = stage
}

// narrow lets a sweep that makes progress do less.
func (w *sweep) narrow(stage rank) {
	w.width = max(1, w.width/2)
	w.depth = minDepth
	w.credit = min(w.credit, w.width)
	w.since = stage
}
