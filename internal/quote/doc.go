// Package quote quotes text in the same way under every release of Go, for whatever goes into a stored hash.
//
// Package strconv escapes the characters that its version of Unicode lacks, so its output changes with that version.
// Format version 1 was written under Unicode 15.0.
package quote
