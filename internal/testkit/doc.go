// Package testkit has no code of its own. Its subpackages support the tests of several other packages, and
// the product imports none of them.
//
// # Which generator of histories to use
//
// Each generator is paired with one way of knowing the right verdict, and that decides which one a test needs.
//
//   - histgen makes tiny histories of single operations on registers, queues, sets and the like, with ties,
//     hints and lagging replicas. Their verdict is unknown. Use it to compare a level or a strategy with
//     engine/brute, which tries every order.
//   - cellgen does the same for transactions, banks and counters, in the form of a *history.Raw, with many
//     pending operations and equal times. Use it for the solvers at levels that have a single order, such as
//     linearizable and sequential.
//   - isolation makes tiny histories of transactions that tell the isolation levels apart, and has the
//     reference implementation of those levels. Use it for anything that depends on an isolation level.
//   - loggen makes histories of a replicated log whose clients time out, and has reference implementations of the
//     rule that a pending write needs a free position. Use it for anything that depends on the gaps in a log.
//   - servicegen makes histories of a service whose calls touch several keys, and has its model in two forms. Use it
//     for anything that depends on keys on demand.
//   - simulated has a correct store for every model and analysis. Its histories pass by construction, and
//     can be given a certain violation. Use it for a property that all models must have.
//   - soak writes a history of any length as text, in constant memory. Use it for --follow.
//   - bench/gen makes large histories of a given shape, with at most one planted error. Use it for speed, and
//     for code that only long histories reach. It is not in this directory because pinyon bench uses it.
//
// The generators do not replace each other. For example, simulated can also make faulty banks and transactions,
// but its histories let nearly half of the mutations survive that a test on those of cellgen kills.
//
// histgen, isolation, loggen and simulated implement their objects themselves, and do not share them with each other
// or with package models. A mistake in one description of an object therefore shows up as a disagreement.
//
// # Other support
//
// Package effort tells slow tests whether to run all their cases or a sample. Package dataset finds the
// recorded histories that are kept outside the repository. Package manual keeps the manual's generated tables current.
// Package compare compares texts and histories, and package quoting spells the secrets that tests leak.
// The module in thirdparty has the test code that needs other libraries, and that in drivers tests "pinyon proxy"
// with real database drivers.
package testkit
