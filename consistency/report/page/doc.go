// Package page writes the HTML report: a verdict as one HTML file that needs no network. [Write]
// does that for one history, [Index] for a list of them, and [WriteSweep] for many runs of the test
// harness. Package report has their input, and defines the terms.
//
// The words and tables are plain HTML. A script adds the drawings from data packed
// into the file. The same input gives the same bytes, never more than [MaxSize].
// Recorded text enters only as text, and a content security policy allows nothing
// but the page's own script and style. The page follows dark mode, and prints in
// light colors.
//
// To keep its size, a page explains 8 keys, lists 100 and draws 2,000 faults. Of a
// history of more than 3,000 operations it holds the surroundings of each explained
// key, 40 samples of the run and 500 violations. The search finds only these, but the
// overview and the table of faults count all. An index lists 3,000
// histories. The page of a sweep counts every run, marks the worst 100 of a cell and
// 3,000 in all, in up to 100 rows and 25 columns, and lists 200 runs of an anomaly.
// Long texts are shortened, and if that is not enough, all these limits shrink.
//
// A chart of a handful of points is left out: the overview of a history of up to 16
// operations, and the plots of staleness for fewer than 20 reads. On a narrow screen,
// each row of a wide table becomes a card, so that no column is cut off.
//
// Some things cannot be drawn:
//
//   - There is no order where the checker has no single one: at levels such as causal,
//     for analyses, and for some violations that are found without a search.
//   - A pending operation without a linearization point never takes effect. A completed
//     one lacks its point only if the order needs the clock error, or if its recorded
//     times contradict the order of the lines.
//   - Edges by value need a register, queue, stack or log, and a value with one writer.
//   - The failed operations of a typed Go history appear only in the explanation.
package page

// For maintainers: start with page.go. A page has two halves. The type document (document.go) has the words and tables,
// which the templates in assets/*.html print. The type data (data.go) is packed into the page as JSON, and the scripts
// in assets draw from it. Most other files each add one topic to these two.
