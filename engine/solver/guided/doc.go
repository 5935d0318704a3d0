// Package guided looks for a linearization of one object by guessing. It is meant for custom
// models, which offer nothing but a step function, so that no fast path applies. It proves nothing
// if it finds no linearization, and so its rules need only be right most of the time.
//
// # The idea
//
// The values in inputs and outputs give the order away, even if their meaning is unknown. Suppose
// that the overlapping calls f(7) and f(9) are followed by g() = 7 and then g() = 9. Without
// knowing that the object is a queue, one would try f(7) before f(9). The rules are:
//
//  1. A legal operation that leaves the state equal is placed at once.
//  2. Updates are tried in the order in which outputs show their values.
//  3. A value that an unplaced output still shows is not dropped from the state.
//  4. An update whose value nobody saw goes just before one that overwrites it. So does an update
//     that must take effect while the value of the other is still needed.
//  5. A pending operation whose value nobody saw comes last.
//  6. If the search is stuck at a slow read, it tries again with that read as early as possible.
//
// A wrong guess often shows only many steps later, when a depth-first search would first try all
// orders of those steps. This search is best first instead: it prefers the order that has come
// farthest with the fewest departures from the rules, like limited discrepancy search (Harvey and
// Ginsberg, IJCAI 1995). The invariant is that every order it builds obeys hard order and is legal
// in the model.
//
// # Terms
//
//   - An operation is an int32 index into a history.View, the table of the recorded operations.
//     View.Info[x] says that x is pending: its outcome is unknown, so it may be left out.
//     View.Read[x] says that x cannot change the state, and View.Idle[x] that x is a pending read.
//     Both slices may be nil.
//   - Hard order is given as intervals: a must precede b if Out[a] < In[b]. Comments call In the
//     call and Out the return. order.InNever is before all times, and order.OutNever after all
//     times.
//   - A spec.Machine is the model as a step function over numbered states. spec.Contents gives the
//     Go values behind those numbers: the input and output of an operation, and a state.
//   - A value is an integer or a string, identified by a number (see dictionary). A writer of a value
//     is an update that has the value in its input or, if the model stores values in another form,
//     adds it to the state. A reader of a value is a completed operation that shows the value in its
//     output.
//   - An operation is placed if it is in the order that is being extended. The due operation is the
//     unplaced completed operation that returns first; only operations that were called by then can
//     come next.
//   - A node is one such order, and a choice is an operation that may extend it. The spares are the
//     pending operations of rule 5.
//
// # Names that many files use
//
//   - A [Search] embeds the [Problem] and the clues. Its current node is the one whose operations are
//     placed. byReturn has the completed operations by return, and node.due is the index there of the
//     due operation. waiting is a linked list, by call, of the unplaced operations other than spares.
//     Search.spares has two lists, and node.spares says how many of each are left to try. node.tried
//     counts the children so far. changesState marks the operations that were seen to change a state.
//   - The clues have, by value, its writers and its readers, in the order of their calls. These are
//     algo.Lists: Of(v) is the list for v, and All has all lists end to end. By operation, written has
//     the rarest of its values, and showsValue says that it is a reader. An update is unread if
//     no output shows its values and nothing else writes them.
//   - The discipline says whether values come out as from a queue (firstInFirstOut), as from a stack
//     (lastInFirstOut), or in anyOrder. overtakenAt has, by update, the time by which a queue would
//     have handed out its value. outputsAreLists says that outputs list values in the order of their
//     updates, or in the reverse. predecessor then has, by update, the one just before it, or -1.
//   - dictionary.find(x, limit) returns the values within the Go value x, and a hash of x. It fails if x
//     has more than limit parts. Search.statesTooLarge says that this has happened to a state.
//
// # Files
//
// Start with guided.go, the search. values.go finds the values by reflection, and stored.go decides
// whether to take them from the inputs or from the states. clues.go works out what they suggest about
// the order, and choices.go applies the rules to rank the choices of a node. retry.go has rule 6.
// states.go drops the states that the search has left behind.
package guided
