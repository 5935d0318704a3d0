// Package repair finds out what went wrong with an object of which only the steps are known.
//
// [New] starts from the longest legal order of the whole history, in which every completed operation has its recorded
// result. That gives the facts: the states, and the operations that cannot come next.
//
// If hints sort the operations, a [Replay] follows them. It goes on past every wrong result (course.go), or stops
// at the first, and tries one fault at a time (replay.go).
//
// Otherwise [Diagnosis.Causes] tests hypotheses. A bug is in the code, so it strikes again and again. A [Hypothesis]
// is therefore a kind of fault and the name of an operation, such as "topup is sometimes lost". Its search lets any call of
// that name have the fault, and goes on through the history. So each [Fit] comes with an order as its evidence. The
// search is incomplete: it can miss a cause, but cannot report one that does not fit.
//
// Often several hypotheses fit. They are compared by description length (Rissanen, 1978): the bits that it takes to say
// which calls had the fault, among those that could have had it. Only a call that overlaps a write can be in a race,
// for example, so a race is the better explanation if few calls overlap, and yet all the faulty ones do. A node or a
// stretch of time can be such a condition too (conditions.go), and a fit states it with a [Control].
//
// Read kinds.go first, which defines the faults. search.go has the search under one hypothesis, trials.go shares the
// work among the searches, ranking.go compares their results, and leaders.go chooses those to report.
//
// An order obeys hard order, the limit on pending writes and the gaps of a log. An oracle's rules on numbering are not
// applied, since they do not say how a faulty write is numbered.
//
// Unless there is an [Editor], the model is only ever given states that its own steps have produced.
package repair
