// Package oracles turns what a store reports about its own order into facts that a check can use. A store may return a
// hint with each operation, such as a log index or a revision. An oracle reads the hints, and says which operation came
// before which. The check then has to find an order that obeys the oracle, which is faster, and tests the hints too. An
// oracle is a Go function (see the example) or a YAML file (see [Load]). The built-in ones exist in both forms, and a
// test checks that the two agree.
//
// Rules that hold everywhere:
//
//  1. An oracle adds relations in the cheapest form that expresses it: a
//     clock where it can, a function of pairs where it must.
//  2. Every edge can say why: the rule and the values behind it.
//  3. An operation without a hint is not ordered by it, and is counted.
//  4. An oracle that orders an operation before itself, or two operations both
//     ways by one rule, is at fault itself: that is an error ([ErrOwn]), never a
//     verdict about the store.
//  5. A built-in oracle states what it assumes about the hints. Where real stores differ, the
//     user can state the design, and a check tries the other designs before it reports a violation.
//  6. No oracle knows an operation by its name. The model says what each one does (history.Effect). Only the rules that
//     users write, such as only, match recorded names.
//  7. An oracle lists what it states (order.Statement), and never knows the level. Where it cannot apply a statement, it
//     says so with Rules.OmitFrom.
//
// # Writing an oracle in Go
//
// The simplest way is pinyon.NewOracle, which takes a function of two operations. An order.Oracle can say more.
//
// An oracle gets a history.View, v. That is a history in columns, in which an operation is an int32 index.
// v.Hints[name] is the column of one hint, v.Read says which operations are reads, and v.Info which are pending, that
// is, have an unknown outcome. The oracle adds relations to an order.Rules, r. A hard relation must be obeyed, so a
// history that cannot obey it is a violation. A soft one only guides the search. An oracle orders only the operations
// of one key, unless it is for all keys. It may also add findings: hints that contradict each other, which are
// violations by themselves.
//
// The cheapest relation is a clock (order.Clock): each operation has two numbers, and a precedes b if the first number
// of a is less than the second of b. Its Within, if set, limits it to operations with equal entries there, and its
// Reason words why a precedes b. An order.Filter selects operations.
package oracles

// For maintainers: read oracles.go first, which is the registry, then etcd.go, which is one built-in oracle, and then
// load.go. statements.go lists what a document says. Rule 5 is implemented in assumptions.go and design.go.
// unnumbered.go has the operations that need no number under any design, and printed.go reads the positions of a
// built-in oracle.
//
// Glossary of names in oracles.go, load.go and plan.go, whose own comments are brief:
//
// A built-in oracle is a function that returns a builtin. Its doc is the text that "pinyon oracles" prints, and its
// hints are the names of the hints that it reads. If the store numbers its operations, the function calls numberedBy
// with a document, as a file would give. Otherwise it calls native with functions that add relations.
//
// An oracle file is parsed into a document. Each of its parts is optional: orderBy sorts by hints (orderby.go), each of
// rules is a pairRule, with a condition on two operations in the language of package rule, unique names the hints that
// no two writes may share, readsFrom names the write that a read saw, deps is a graph of dependencies as in EPaxos, and
// staleness bounds how far reads may lag. document.order (apply.go) applies them all, and document.plan describes each
// in a PlanLine. Before that, hints.go reads the hints by their declared types, and scope.go finds the shards.
// Conditions have three truth values (rule.Tri), ordered False < Unknown < True, where Unknown means that a hint is
// missing.

// # Store designs
//
// Stores differ in whether a write that changes nothing gets a new number, and whether a delete resets the numbers of a
// key. An oracle takes the strictest design that the user has not ruled out, and each other design is a reading. So
// they cost nothing if the history passes under that design. A design of deletes is tried only if the store can have it
// and no key contradicts it (design_deletes.go). If a model joins keys, oracles still see the recorded ones
// (order.ByRecordedKeys).
//
// Under a weaker design, order depends on which writes changed something, and that is known only within a
// linearization. The oracle therefore gives hard order for what holds in any case, and an order.Numbering for the exact
// rule (design_order.go). Such a rule about a whole order is a condition (consistency/internal/question/monitor.go).
//
// A guessed design may be narrower than the stated one (Alternative.Guess). If a model joins keys, each recorded key
// keeps its own numbering and, in short histories, its own log.
//
// # Notations
//
// Hints such as 0/16B3748 are read by a notation (internal/notation), which turns each into a string that sorts as the
// position does. An oracle file sorts by the ranks of these strings (hints.go), and so still yields one clock. Ranks
// have no distances, so they never become an order.Log. The analysis stream reads its ids in the same way.
