// Package story has the [Story] that a pattern returns, and the means to word it.
//
// [New] begins a story with its name, which is a constant of internal/taxonomy, and the operations to draw. The culprit
// is the operation whose result is impossible. A [Link] is an arrow of the drawing. [Story.Ref] names an operation in a
// sentence, and [Story.Clause] states a link. Every story needs a Conclusion.
package story
