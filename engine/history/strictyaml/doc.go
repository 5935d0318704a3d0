// Package strictyaml reads the YAML files that people write for Pinyon (oracles, levels, models) so that nothing
// in them can mean two things. Tags, anchors, aliases, merge keys and repeated keys are refused, and an error
// gives the line, the column and what to do. A file may ask for its anchors to be expanded instead.
//
// [File.Parse] turns the text into a tree of [Node], each of which is a single value, a list or a mapping, and knows
// its place in the file.
package strictyaml

// Start reading at strictyaml.go. The source calls a mapping a table. read.go has helpers that check keys and values,
// and position.go finds the line and column of an offset inside a value, for errors in expressions.
