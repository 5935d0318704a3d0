// Package patterns has the table of all patterns (table.go), and [Tell], which tries them in order.
//
// A pattern recognizes one shape of violation, such as a read of an overwritten value. It gets a cores.Explorer of its
// own, and returns a story.Story, or nil if it does not fit. It must only read the history and the engine's evidence.
// It may choose another Core, which counts only if it returns a story. The work of its checks counts in any case.
//
// # Adding a pattern
//
// Write a function in a new file, in the package for its kind of object, such as registers:
//
//	// OnlyRead fits a core that is a single read.
//	func OnlyRead(e *cores.Explorer) *story.Story {
//		if len(e.Core.Ops) != 1 || e.IsUpdate(e.Core.Ops[0]) {
//			return nil
//		}
//		read := e.Core.Ops[0]
//		s := story.New(e, taxonomy.Impossible, read, read)
//		s.Conclusion = "Nothing explains " + s.Ref(read) + "."
//		return s
//	}
//
// Most questions about an operation are methods of scope.Scope, which an Explorer embeds. Story.LinkInOrder draws the
// arrows of hard order. A new name for an anomaly needs a row in internal/taxonomy.
//
// Then add a row to the table, before the more general patterns of its stage. table.go describes the stages.
//
//	{name: "only a read", stage: reduced, tell: registers.OnlyRead},
//
// This package's test fails until testdata/needed.txt has a history to which the row gives a better name or a smaller
// core. A row of the stage shortcut may instead give the same explanation with less than half the work.
package patterns
