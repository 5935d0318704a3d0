// Package timeline puts the logs of all nodes, the faults and the leaders of a run into one file, in the order of the
// run's clock. The report of a failed run quotes the lines around the failure.
//
// Start with Run.Save. Read yields the lines again.
package timeline
