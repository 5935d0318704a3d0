// Package fifo decides a first-in, first-out queue whose elements repeat.
//
// A general search places operations in the order in which they took effect, so its state has the whole content of the
// queue. If two concurrent enqueues can have either order, it keeps both until the elements come out, and a long queue
// has exponentially many contents. This package never stores a content. It builds the sequence of the enqueues and the
// sequence of the operations at the front (dequeues and peeks) in step: it chooses the next enqueue only when every
// earlier element has been dequeued. The idea is from Lee and Mathur, "Fixed Parameter Tractable Linearizability
// Monitoring" (PLDI 2026, doi 10.1145/3808315). We explore the configurations lazily, prune them by the rules below,
// and add pending operations.
//
// # Configurations
//
// Hard order must be one interval order: each operation takes effect at an instant from its in to its out, ends
// included. A pending operation has no out, and need not take effect at all.
//
// A configuration has the operations that are placed in each of the two sequences, and the head: the element of the
// last enqueue, if that has not been dequeued yet. The deadline of a sequence is the least out of the completed
// operations that it still lacks. These moves lead from one configuration to the next:
//
//   - If there is no head, place an enqueue whose in is at most both deadlines. Its element becomes the head.
//   - Place a dequeue or a peek that returned the head, if its in is at most the deadline of the front.
//   - If there is no head, place an operation that found the queue empty. All that is placed then precedes all that is
//     not, so the greatest in so far, including its own, must be at most both deadlines.
//
// The history is linearizable exactly if the moves can place all completed operations at the front. The two sequences
// of any linearization obey these conditions. Conversely, let each operation take effect as early as its in, its
// sequence, the enqueue of its element and the earlier empty results allow. The conditions say that this is never
// after its out. Sorting by these instants gives a linearization (linearization.go).
//
// If at most k operations overlap, each sequence has about n * 2^k sets that can be placed. Both sequences have the
// same number of elements, so few pairs of these sets occur, and the search usually takes linear time for a fixed k.
//
// # Moves that need not be tried
//
// Each rule follows from an exchange in a sequence of moves that succeeds, which does not make that sequence longer.
//
//  1. Of the enqueues of one element that may come next, only the one with the least out is tried. Any other can take
//     its later place. Pending enqueues come last, in the order of their ins, because they differ in nothing else.
//  2. An empty result is placed as soon as it may be. It changes nothing, and its in is within both deadlines.
//  3. Placing a dequeue or a peek with a late in can rule out a later empty result. That cannot happen up to an instant
//     that moves.go calls harmless. A peek with such an in is placed at once.
//  4. A dequeue is not tried if another one for the head has no greater out, and an in that is harmless or no greater.
//     Pending dequeues fit any head. They too come last, in the order of their ins.
//  5. A configuration is dropped if another differs only in having used fewer pending operations of each kind.
//
// Read problem.go first, and then moves.go and search.go.
package fifo
