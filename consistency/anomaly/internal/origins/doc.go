// Package origins explains a value that no completed write accounts for.
//
// [Unwritten] is the pattern. It looks for the value among later, failed and refused writes, and on other keys.
// [SuggestInitialValue] tests whether the store may have started with other data.
package origins
