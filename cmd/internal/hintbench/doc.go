// Package hintbench presents the results of "pinyon bench hints", which measures how much hints speed up a
// consistency check. A hint is a value that a store returns with a result, such as a log index, from which a
// checker can derive the order of operations instead of searching for it. Package bench takes the measurements
// and fills a [Table]. This package turns the table into text (table.go), a summary in a few sentences
// (summary.go), and an HTML report with plots (html.go).
//
// A row of the table is one history (the recorded operations of a store's clients), or several of one kind. A
// column is one way to check it. Three checkers are compared:
//
//   - Porcupine, a widely used linearizability checker, which cannot use hints;
//   - the baseline search of Wing and Gong, without and with hints, as in the paper that the benchmark follows
//     (arXiv 2608.17388);
//   - Pinyon, without and with hints.
//
// Read table.go first.
package hintbench
