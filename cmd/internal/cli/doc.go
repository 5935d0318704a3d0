// Package cli holds what all subcommands of pinyon share: the terminal, lists that fit it, the exit statuses,
// interrupts, output files and the parsing of flag values. It knows no particular subcommand.
//
// A subcommand writes through a [Console] and returns an error. The error decides the exit status of the
// program: a [Status] carries an explicit one, and [CodeOf] classifies any other error. A Status without an Err
// ends the program silently, which is how a command that has printed a violation exits with 1.
//
// Text from files and servers is escaped (phrase.Printable), so that a file name or a server's error cannot give
// commands to a terminal or a CI system.
//
// Read console.go first, then exit.go.
package cli
