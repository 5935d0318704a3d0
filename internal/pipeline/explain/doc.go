// Package explain is the last stage of a check. It adds warnings, notices and measurements to a verdict, which it does
// not change. [Measure] serves every history, and [Input] those of recorded values. A violation itself is explained
// only on demand, by package consistency/anomaly.
package explain
