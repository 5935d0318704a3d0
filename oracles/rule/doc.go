// Package rule compiles the conditions of oracles: when operation a comes
// before operation b, written over the hints that a store returned.
//
// A condition is a Go expression, parsed with go/parser and bounded by grammar:
//
//	rule       = quantifier: rule | condition
//	quantifier = all s in domain | some s in domain | at least n of s in domain
//	           | at most n of s in domain
//	domain     = the name of a list | a.array (its indexes) | a.object (its names), or b's
//	n          = a whole number from 1 | majority | supermajority
//	condition  = comparison | condition && condition | condition || condition
//	           | !condition | (condition)
//	comparison = operand (< <= > >= == !=) operand
//	operand    = a.field | b.field | a.field[operand] | b.field[operand] | s | integer | "text"
//	           | operand (+ - * / %) operand | -operand | (operand) | (operand, operand, ...)
//
// where s is the variable of a quantifier. A supermajority of 2f+1 is
// f + ceil(f/2) + 1 (Ge, Sahu and Ganesan, "Exploiting nil-externality for fast
// replicated storage", 2021). There are
// no calls, so that a condition always ends and never
// depends on anything but the two operations. Beside the declared fields every
// operation has f, kind ("read" or "write"), key, process, node, invoke and
// return (nanoseconds), in and out (recorded values).
//
// Rules that hold everywhere:
//
//  1. Types are checked when a condition is compiled, with line and column.
//  2. Evaluation is three-valued (Kleene): a comparison on a missing field, on
//     an index out of range, on the return of an operation without an answer
//     or on values that have no order is Unknown. Only True orders.
//  3. Recorded values are compared with == and != exactly, and with < where
//     both are integers.
//     All is the least of the truth values of its instances, some the greatest;
//     at least n is True where n are, False where n can no longer be. A quantifier
//     over a missing array, or over nothing, is Unknown.
//  4. Arithmetic is Go's, on 64-bit integers. Where it would overflow or divide by
//     zero, Bind fails.
//  5. Objects are vector clocks: an entry that one lacks is 0, and a.v < b.v holds
//     if no entry of a's is greater and some entry is less.
//  6. Tuples are compared item by item, and are Unknown if any item is missing.
//  7. A hint that has a notation is compared as the position that it writes, and so is an integer beyond 64 bits.
package rule

// For maintainers: read rule.go first, then parse.go and bind.go.
//
// Glossary of names in parse.go, quantifier.go, bind.go and split.go, whose own comments are brief:
//
// A compiler parses and types the text. A condition becomes a tree of cond, whose leaves are comparisons of two
// operands, l and r. An operand is a constant (konst, with the value num or str), a field of a or b (name; the flag b
// says of which), an element of such a field (index), the variable of a quantifier, or arithmetic (l op r). Its at is
// its position in the text. Its sides are the operations that it mentions: sideA, sideB or sideBoth. own is the side of
// its field alone, without the index. A quantifier has its elements, which are constants, and over, the array or object
// that it ranges over, if any. An instance of a quantifier is its condition with one element in place of the variable
// (cond.with). The conjuncts of a condition are the parts that && joins at its top.
//
// Binding turns the tree into closures over a history.View, v. That is a history in columns, in which an operation is
// an int32 index, and v.Hints[name] is the column of one hint. An operand becomes a getter, such as intOf: a function
// of the operations a and b that returns the value, and false if it is missing. operand.checked makes the getter of an
// integer, and pick makes one from a column. The outcome of comparing two values is one of the bits less, equal and
// greater; the function order computes it, and satisfies has the outcomes that each operator accepts.
//
// Evaluating a condition on all pairs takes quadratic time. So split.go tries to take it apart into Compares, each of
// which compares one number of a (Out) with one number of b (In). Package oracles turns those into relations that need
// only sorting. Values that are no integers are replaced by their ranks for that (ranked). Before that,
// cases.go splits a rule at ||. Positions (positions.go) and tuples (tuple.go) become strings that sort as they do.
