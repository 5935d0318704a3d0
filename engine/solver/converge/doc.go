// Package converge decides the level eventual for one key: whether the replicas of a register, a set or a counter
// came to agree. It needs no search, since the level asks for no order of the operations.
//
// # The definition
//
// "A precedes b" means that a certainly returned before b was called (see history.Clock). Failed operations
// do not count. A set is one register for each element, which is present or absent.
//
//  1. Every result has a source: the initial value, or another operation that writes that value and that the result
//     does not precede. A write that depends on a value, such as a compare-and-set, is a source only if that value has
//     a source too which the result does not precede, and so on, without a cycle. (That is not asked while the initial
//     value is unknown.) A count is the sum of the initial value and some of the adds that it does not precede.
//  2. A write is known to have happened when it returns. A pending write to a register is known to have happened
//     when the first operation returns of which it is the only source.
//  3. A read is settled if it has the hint "final". With a time t, it is also settled if every such moment precedes
//     it by at least t. A key without a settled read is vacuous.
//  4. A write is closed if the moment at which it is known to have happened precedes every settled read. Any other
//     write is open: it may be on its way through the replicas while the settled reads run.
//  5. The settled reads of a register that have no open source return one value. That is the value of any closed
//     write, or the initial value if no closed write was acknowledged. A settled read of a counter is the sum of the
//     initial value, all closed adds, and some of the open adds that it does not precede.
//
// Any closed write may win, even over a later one: last-writer-wins goes by clocks that the history does not show,
// and an observed-remove set ignores a remove that has not seen the add. An update that answers that it changed
// nothing, such as a delete of an absent key, may still leave a tombstone. So it is a write that may win, but that
// does not rule out the initial value.
//
// If each node has a clock error of its own, two questions are asked with the greatest of those errors, which may
// miss a violation but invents none: which adds a count precedes, and whether a result precedes the source of its
// source.
//
// # Reading the source
//
// converge.go has [Check] and rules 3 and 4. describe.go asks the model what the operations write and see.
// registers.go and counters.go apply the other rules, with the help of conditional.go and sums.go. Operations are
// positions in the list that Check was given.
package converge
