// Package txn decides the isolation levels of transactions on registers, lists, sets and counters,
// and explains violations by cycles with reasons.
//
// # The problem
//
// A history satisfies a level if its transactions have a commit order in which every read returned
// a version that the level lets it see. For example, T1 reads x = 0 and writes y = 1, while T2
// reads y = 0 and writes x = 1. Each missed the write of the other, so in a serial order each would
// have to come first. That cycle, write skew, violates serializability. Snapshot isolation allows
// it, since both may start before either commits.
//
// The values read show most of the order (Adya, "Weak Consistency", 1999; Kingsbury and Alvaro,
// "Elle", VLDB 2020). These dependencies and hard order form a graph, in which every cycle is
// forbidden. With unique values, that decides the levels below Prefix, except Parallel, in
// polynomial time. From Prefix on, the problem is NP-complete (Biswas and Enea, "On the Complexity
// of Checking Transactional Consistency", OOPSLA 2019). There, and at Parallel, a search settles
// what the graph leaves open.
//
// # The stages of a check
//
// A cell is one key, which holds a register, a list, a set or a number. The model describes each
// transaction as steps on cells ([spec.CellUses]). A [Problem] has these steps, a [Strength], which says
// which versions a transaction may read, and hard order, which is what sessions, real time and the
// store's hints require on top of that.
//
//  1. Values give each read its source, the transaction that wrote the version which it saw, and give
//     each list the order of its versions. The result is a [History]. A read that is impossible in
//     every order is a [Flaw].
//  2. One graph holds hard order and these dependencies.
//  3. Below Prefix, a write that is visible to a read must commit no later than the read's source. From
//     Prefix on, inference adds the arcs that follow from others, and clause learning repairs the order.
//     Stronger levels get a short try first.
//  4. [Problem.Confirm] checks the commit order of a pass again. A violation is reduced to a few
//     transactions, an [Anomaly], and explained by the simplest cycle among them. That cycle is sought
//     in a second graph, in which each [Edge] carries its reason.
//
// # The contract
//
//  1. Values may repeat.
//  2. [New] looks at values only, never at times or sessions. What it finds holds in every
//     execution that the Strength allows. If there are Flaws, there is no such execution.
//  3. An Edge holds in every such execution, and [History.Cycle] finds a short cycle of edges that
//     the Strength forbids. It may miss a violation that needs a case distinction.
//  4. [Problem.Decide] is exact unless it answers Unknown: it finds a commit order that obeys hard
//     order and explains every read, or proves that there is none. What it cannot decide of one
//     cell does not hide a violation in the others.
//  5. A pending transaction reads nothing. If nobody can have seen it, it writes nothing either.
//     Otherwise, that it never happened is the same as that it came last, so every order here
//     includes all transactions.
//
// Start reading at decide.go, which outlines a check, and then history.go and events.go. Each file has
// its argument at the top.
package txn

// Throughout the code, x is a transaction (an int32 index into a history.View), r a read, w a write, c a
// cell, h a History, p a Problem and e an eventGraph.
