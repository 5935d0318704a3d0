// Package jit decides a history of any model whose writes follow real time, by going through it with the set of
// possible configurations. It extends just-in-time (JIT) linearization (Lowe, "Testing for linearizability", 2017) to
// reads that may be late, to further hard order, and to several keys.
//
// A configuration is the set of placed operations, with the state after them. Real time lets only a few writes come
// next. Reads are another matter: under a bound of 100 ms, dozens are ready at once, and a read refutes a wrong order
// of two writes only when it ends, dozens of writes later. So only writes are choices:
//
//   - A read is placed as soon as it is ready and fits the state. It changes nothing, and only frees its successors.
//     It is a choice only if a pending write may still precede it, or if it rules out some of several possible states.
//   - Of two configurations with the same completed writes and the same state, one is redundant if the other has placed
//     all its reads, and can still place all the pending operations that it can.
//   - Of the writes that step alike, only the one that precedes most is tried.
//
// For example, add(1) and add(2) overlap on a counter, and a late read returns 2. Both orders end in the state 3, but
// only the one that begins with add(2) has placed the read. The other order is dropped there, and not when the read
// ends. The invariant: if there is a linearization, some configuration that is not redundant can be extended to one.
//
// A pending operation loses its chance when a successor is placed, as happens after its deadline. Configurations that
// differed only in that operation then merge. So if pending writes expire and staleness is bounded, the work grows
// linearly with the history. It is exponential in the number of writes that are in flight at once.
//
// A pass needs only one path. So [Search.Decide] extends the most promising configurations first (sweep.go), and has
// extended all of them by the time that it reports a violation.
//
// Read problem.go and search.go first. precedence.go follows hard order, reads.go has the first rule, and
// configurations.go the second. fresh.go chains short searches, to find an order without a given bound on staleness.
//
// # Keys on demand
//
// In a service, most calls that overlap touch different keys, and the configurations are all combinations of what may
// have happened to each. A [Product] therefore keeps them as independent factors, of which one object would be a single
// one. A factor is a table. Its columns are some keys and open operations, and its rows are their possible values.
//
//   - When an operation begins, its factor is filled with all that it can lead to, by the first two rules above
//     (fill.go). If a step turns out to read or change a key of another factor, the two are multiplied (factors.go).
//   - When an operation ends, the rows that lack it are dropped. If none is left, that is a violation.
//   - After each event, a factor falls apart into any parts whose product it is (split.go). A key that has one value in
//     all rows belongs to no factor, so any number of operations can read it and stay independent.
//
// The invariant: the product of the factors has every configuration that is possible by now, apart from redundant ones.
// So the work is linear in the history, and exponential only in the open writes that are connected by shared keys.
//
// Unlike a Search, a Product cannot put off any configuration. Which keys an operation touches may depend on the state,
// so only a full factor shows that it is independent of the others.
//
// Read round.go first. timeline.go turns hard order into its events, trail.go finds the order of a pass, overdue.go
// applies a bound on staleness to each key, and sessions.go monotonic reads. listings.go keeps a read of all keys from
// joining all factors, and inversions.go repairs the order of a pass.
package jit
