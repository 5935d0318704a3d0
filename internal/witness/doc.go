// Package witness tests an order of operations, which is the usual evidence of a pass. It knows nothing of how the
// order was found, and builds none of the structures that the strategies use, so that their bugs do not carry over.
//
// The gate (package question) uses the three tests one by one: [Complete], [Obeys] and [Legal]. [Check] is all three,
// for the orders that the engine finds on the way to an answer. Call them within budget.Budget.Run.
package witness
