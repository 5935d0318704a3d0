// Package propose drafts the flags with which Pinyon can read a table that it does not know. A draft is only ever shown
// to the user, and never applied.
//
// It first finds the rows (log.go), and notes what a partial mapping says already (stated.go).
//
// It takes each row apart into simple cells (cells.go), and gives each cell a role: the operation, its times and its
// client (columns.go, verbs.go, models.go), its key (keys.go), its condition (conditions.go), its values (values.go)
// and its status (signals.go, statuses.go, statuswords.go). Three rules keep a wrong guess from becoming a wrong
// verdict:
//
//   - Every filled cell must have a role in its row, or be shown not to bear on the verdict (leftovers.go). Otherwise
//     there is no draft.
//   - Where the log allows several readings, the code calls table.choose, and there is a draft for each. The caller
//     checks them all, and proposes one only if their verdicts agree. Otherwise it asks the question. Each answer is
//     a flag or an assignment, with which the next proposal goes further.
//   - Where a draft leaves out something that can only hide a violation, or only excuse one, it says so in MayHide or
//     MayExcuse. The caller proposes it only if its verdict could not change for that reason.
package propose
