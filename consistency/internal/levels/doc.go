// Package levels defines the consistency levels: the order that each requires, which versions it lets a read see, and
// which levels imply which. It decides no history. Package consistency describes the kinds of levels for users.
//
// Read level.go first, and then levels.go. A family there is an entry in the list of built-in levels, from which
// [LookupLevel] builds a [Level].
package levels
