// Command levels generates the documentation of Pinyon's consistency levels from their definitions in package
// consistency. Run it in the root of the repository:
//
//	go run ./internal/tools/levels
//
// It writes docs/reference/levels.md, the charts docs/reference/levels.svg and docs/reference/isolation.svg, and
// docs/reference/neighbors.txt, from which pinyon levels NAME prints the next stronger and weaker levels. Package
// consistency tests what these files say against random histories. For a long run:
//
//	go test ./consistency -timeout 2h -run 'TestHierarchy$' -hierarchy.n 1000000
//	go test ./consistency -timeout 2h -run 'TestLocality$' -locality.n 300000
//
// # Terms
//
//   - There are two hierarchies: that of the levels of single operations, such as linearizable, and that of the
//     isolation levels, which are for transactions. A level is stronger if it allows fewer histories.
//   - A levelchart.Chart is a hierarchy as a graph. A node lists levels that allow the same histories, and its
//     first level stands for them all. An edge leads From a stronger node To a weaker one, by their indexes. An
//     edge is Blind if it holds only for histories whose writes are blind: no operation both reads and writes.
//   - A pattern is a level's name with placeholders for its parameters, such as "bounded-staleness:t=T". Charts
//     hold patterns. levelchart.Member fills in the values that the example histories use. K stands for a number of
//     versions, and T for a time.
//   - A level is local if a history passes whenever each of its keys passes alone.
//   - A litmus history is a small example in testdata/litmus. A history separates two levels if one allows it and
//     the other does not.
//   - An entry is one statement of neighbors.txt, followed by the paths of the histories that show it.
//
// Read main.go first.
package main
