// Package propose drafts the flags with which Pinyon can read a table that it does not know. A draft is only ever shown
// to the user, and never applied.
//
// It first finds the rows (log.go, pairs.go, steps.go) and takes them apart into simple cells (cells.go). Then each
// step of table.draft gives some columns their role: the operation (operations.go, options.go, verbs.go), the times and
// the client (times.go), the key (keys.go), the condition (conditions.go), the values (values.go, others.go) and the
// status (signals.go, statuses.go, statuswords.go). The model, its initial value and the node come last (models.go,
// initial.go, nodes.go).
//
// The steps know little about any store. Three rules keep a wrong guess from becoming a wrong verdict:
//
//   - A step describes the column that it wants, and table.pick finds it (pick.go). What the user has stated in a
//     partial mapping always wins (stated.go).
//   - Where the log allows several readings, the step calls table.choose, and there is a draft for each. The caller
//     checks them all, and proposes one only if their verdicts agree. Otherwise it asks the question. So a step need
//     not work out whether a question matters.
//   - A column without a role is a question too, unless it is plainly harmless (leftovers.go). If it can only hide a
//     violation, or only excuse one, the draft says so in MayHide or MayExcuse, and the caller asks only after that
//     verdict.
//
// Hints and request ids change what is checked, so they are only offered (hints.go, retries.go).
//
// Each answer is a flag or an assignment, with which the next proposal goes further.
package propose
