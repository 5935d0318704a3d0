// Package anomaly explains a violation. It finds the few operations that contradict each other, names what went
// wrong, and says why in plain sentences. The terminal, JSON, JUnit and the HTML report are all written from one
// [Anomaly], which [Case.Explain] returns.
//
// An explanation never changes a verdict. Its work is bounded by counts, so the same history gives the same
// explanation unless time or memory runs out.
//
// # How it works
//
// If hints sort the operations, it replays them. It looks for one cause of all wrong results, such as a log that was
// rolled back, and then for the single changes with which all results fit.
//
// Otherwise, unless a late replica explains all results, it reduces the history to a core: a small part of it that is a
// violation by itself. It then tries patterns on the core in a fixed order, such as a value that nobody wrote, or one
// that had been overwritten.
//
// The patterns cannot know what the operations of a custom model do, and the states of a core are not the real ones.
// So such a model gets the [Facts] of the whole history instead, and each [Cause] that a test confirms.
// So does any model if the search for a core would be too costly, as with many timeouts.
// If the model has keys on demand, the facts and the tests cover only the keys that went wrong.
//
// Lost writes are a fact about the whole history, so they are looked for last. An initial value is
// suggested only if the history passes with it, and no recorded operation accounts for it.
//
// An Anomaly is one case. Its [Name] is defined in docs/reference/glossary.md, and each [Op] is one of its operations.
// An [Extent] describes all known cases: the first, their number and nodes, and whether they outlasted the fault before
// them.
//
// # For maintainers
//
// This package has the public types, and fills them in from a story (write.go). The packages in its directory internal
// do the work. Each imports only those on earlier lines:
//
//	opset, wording                       sets of operations; numbers and text for sentences
//	scope                                what the level and the model say about a history
//	faults                               relating an anomaly to faults
//	cores                                choosing the operations to show
//	story                                what a pattern returns
//	origins, losses, staleness, repair   unwritten values, lost writes, stale reads; the test of causes
//	keyed                                the part of a service that bears on a violation
//	causes, replayed                     explanations from the model's steps
//	registers, containers, counters,     the other families of patterns, which do not import each other
//	transactions, proofs
//	patterns                             the table of patterns, and how to add one
package anomaly
