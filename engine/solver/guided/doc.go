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
// Start reading at guided.go, the search. clues.go works out what the values suggest about the order,
// and choices.go applies the rules.
package guided
