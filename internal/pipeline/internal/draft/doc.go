// Package draft writes the mapping for a table as far as its names tell it, and leaves a hole for all else.
//
// Once a user has pasted a mapping, each part of it counts as the user's statement. So a draft guesses nothing from the
// cells, and checks nothing. It keeps what the user gave, and fills in only what a whole name says: that of a column
// (columns.go), an operation (rows.go) or a status (statuses.go). Any other column, operation or status is a question. All questions
// are asked at once, each with an example and its possible answers (text.go). The cells only choose those answers.
package draft
