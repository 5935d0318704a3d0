package redact

// This file finds the passwords that some clients take after one letter, as in "mysql -pX". In other programs, the same
// letter may stand for a port.

import (
	"regexp"

	"pinyon/internal/lazyregexp"
)

// gap matches what separates a flag from its value, in a command line or in a list of quoted arguments.
const gap = `(?:\s+|["'], *)`

// restOfPort completes the flag -port, which an adapter may have that is named after its store.
const restOfPort = `ort[= ]\d`

// clientPasswords has a pattern for each family of clients. They are searched apart, so that no match covers another.
var clientPasswords = []func() *regexp.Regexp{
	// In a list such as ['mysql', '-p', 'shop'], the quote after -p begins no password.
	clientPattern(`(?:mysql|mariadb)[\w.-]*`, `-p(?:["'], *["']|`+restOfPort+`|`+namedValue+`)`),
	clientPattern(`(?:mongo|cqlsh|sshpass)[\w.-]*`, `-p(?:`+restOfPort+`|`+gap+`?`+namedValue+`)`),
	clientPattern(`(?:redis|valkey)-(?:cli|benchmark)[\w.-]*`, `-a`+gap+namedValue),
}

// clientPattern matches a command from the name of its program to one of its arguments.
func clientPattern(program, argument string) func() *regexp.Regexp {
	// A command ends with its line, or at an operator of the shell that is not in quotes.
	const otherArguments = `[\s"'](?:(?:[^\n;|&]|\\\n|'[^'\n]*'|"[^"\n]*")*?[\s"'])??`
	return lazyregexp.New(`(?:^|[^\w-])` + program + otherArguments + argument)
}

// findClientPasswords returns the passwords in the commands of those clients.
func findClientPasswords(text string) (matches []match) {
	for _, pattern := range clientPasswords {
		matches = append(matches, findWith(pattern(), text)...)
	}
	return matches
}
