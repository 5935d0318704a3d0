// Package yamlmodel compiles a model that a user wrote as a YAML file. models.Load describes the format, and is the
// public way to call Load. The state of such a model is one JSON value. For example:
//
//	model: counter
//	version: 1
//	initial: 0
//	operations:
//	  - {f: add, next: state + input}
//	  - {f: read, output: state}
//
// Read load.go first, which parses the file, and then model.go, which decodes and performs the operations.
//
// # Speed
//
// The engine can check any model by searching for a legal order of the operations. It is much faster if the model, a
// spec.Model, also describes its object. A model in Go states such facts by hand; here they are derived from the
// expressions. derive.go finds which operations are reads, and which values they read and write. counter.go recognizes
// counters, and collections.go logs and sets, for which the engine has special algorithms. A derived fact must be true,
// so whatever is not recognized is left to the search.
package yamlmodel

// Glossary of names in load.go, model.go, expr.go and eval.go, whose own comments are brief:
//
// A modelLoader reads one file into a list of fileOp. A fileOp is one operation, with a name for each part of its
// input, and a list of cases. A fileCase has three optional expressions: when (its condition), next (the new state; nil
// leaves the state as it is) and output.value (what it returns). The first case whose condition holds applies, and
// without one the operation is impossible. output.any says that the case may return anything. fileOp.every tests all
// cases of an operation.
//
// An expr is the tree of an expression (expr.go, eval.go). Its op says what it is: opState for the name state,
// opLiteral for the constant lit, or an operator or function with the operands l and r. text is its source. eval(state,
// in) computes its value, and truth does that for a condition. They fail with ErrKind if an operand has the wrong type.
//
// A fileIn is the decoded input of one call, and points to its fileOp. A fileOut is the recorded output v; any says
// that the call completed, but its output is not known. A nil *fileOut means that the call may be pending. fileStep
// performs one call, and fileCase.fits reports whether a case returns the recorded output.
