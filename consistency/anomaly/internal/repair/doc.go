// Package repair finds out what went wrong with an object of which only the steps are known.
//
// [New] starts from the longest legal order of the whole history, in which every completed operation has its recorded
// result. That gives the facts: the states, and the operations that cannot come next.
//
// [Diagnosis.Repairs] then tests causes. A [Repair] changes what one operation does, as if the store had lost it, for
// example. It fits if an order is found that goes on to the end of the history, or to a separate, much later failure.
// So each repair comes with evidence, and the search for orders may be incomplete: it can miss a cause, but cannot
// report one that does not fit.
//
// There are hundreds of repairs to test, and a step of a model program costs tens of microseconds. So no repair gets a
// check of its own. Each search (search.go) begins where its repair departs from the longest order, and follows that
// order while it can. The searches share their steps, and take turns (trials.go).
//
// An order obeys hard order, the limit on pending writes and the gaps of a log. An oracle's rules on numbering are not
// applied, since they do not say how a faulty write is numbered.
//
// The model is only ever given states that its own steps have produced.
package repair
