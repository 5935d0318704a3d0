// Package levelchart has the hierarchy of the levels as a graph, and the names of the litmus histories that separate
// them. The documentation is generated from it, and the tests of package consistency hold it to random histories.
package levelchart
