package verify

// This file collects the configurations that a sweep reaches at one return, and drops the redundant ones.
//
// Two configurations are rivals if they have the same pasts, and have placed the same completed writes. One covers its
// rival if it has placed all the reads that the rival has, and can still place all the pending operations that the
// rival can. Whatever may follow the rival may then follow it too, less the reads that it has placed already.

import (
	"encoding/binary"
	"slices"
)

// frontier is a set of configurations of which none covers another.
type frontier struct {
	sweep *sweep
	// mayDiffer has the operations in which rivals may differ. If the sweep does not prune, there are none.
	mayDiffer slotSet
	rivals    map[string][]*configuration // by what they have in common
	// layers has the configurations by the number of their settled operations outside mayDiffer. It keeps those that
	// have become redundant. If the layers are extended in order, rivals meet before work is spent on them.
	layers [][]*configuration
	buffer []byte
}

func (w *sweep) newFrontier() *frontier {
	f := &frontier{sweep: w, rivals: map[string][]*configuration{}}
	if w.prunes {
		f.mayDiffer = w.reads.union(w.pending)
	}
	return f
}

// add adds c unless a rival covers it, and marks the rivals that c covers as redundant.
func (f *frontier) add(c *configuration) {
	w := f.sweep
	common := f.commonPart(c)
	rivals := f.rivals[string(common)]
	w.credit -= len(common) + len(rivals)*len(c.settled)
	if slices.ContainsFunc(rivals, func(rival *configuration) bool { return w.covers(rival, c) }) {
		return
	}
	for _, rival := range rivals {
		rival.isRedundant = w.covers(c, rival)
	}
	rivals = slices.DeleteFunc(rivals, func(rival *configuration) bool { return rival.isRedundant })
	f.rivals[string(common)] = append(rivals, c)
	layer := c.settled.countOutside(f.mayDiffer)
	for len(f.layers) <= layer {
		f.layers = append(f.layers, nil)
	}
	f.layers[layer] = append(f.layers[layer], c)
}

// commonPart encodes what c has in common with its rivals. The result is valid until the next call.
func (f *frontier) commonPart(c *configuration) []byte {
	text := f.buffer[:0]
	for _, past := range c.pasts {
		text = append(text, past.code...)
	}
	for i := range max(len(f.sweep.completed), len(f.sweep.pending)) {
		text = binary.AppendUvarint(text, c.settled.word(i)&^f.mayDiffer.word(i))
	}
	f.buffer = text
	return text
}

// all yields the configurations layer by layer, including those that are added meanwhile to this layer or a later one.
func (f *frontier) all(yield func(*configuration) bool) {
	for layer := 0; layer < len(f.layers); layer++ {
		for i := 0; i < len(f.layers[layer]); i++ {
			if c := f.layers[layer][i]; !c.isRedundant && !yield(c) {
				return
			}
		}
	}
}

func (w *sweep) covers(c, rival *configuration) bool {
	return c.settled.includes(rival.settled, w.reads) && rival.settled.includes(c.settled, w.pending)
}
