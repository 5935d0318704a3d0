// Package read is the first stage of a check. [History] parses a file, several files, or the directory of a continuous
// run. Package interpret then settles what the operations mean.
package read
