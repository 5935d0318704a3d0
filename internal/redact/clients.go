package redact

// This file finds the passwords that some clients take after one letter, as in "mysql -pX". In other programs, the same
// letter may stand for a port.

import (
	"regexp"
	"strings"

	"pinyon/internal/lazyregexp"
)

// gap matches what separates a flag from its value, in a command line or in a list of arguments.
const gap = `(?:\\?["'])?(?:,\s*|\s+)`

// clientValue is a namedValue that may lack its closing quote, since errors shorten commands.
const clientValue = `(?:` + namedValue + `|["']([^\s"']+))`

// A clientFamily has the patterns of the programs' names, and of the flag with its password.
type clientFamily struct{ program, flag func() *regexp.Regexp }

var clientFamilies = []clientFamily{
	// In a list such as ['mysql', '-p', 'shop'], the quote after -p begins no password.
	newClientFamily(`(?:mysql|mariadb)[\w.-]*`, `-p(?:["'], *["']|`+clientValue+`)`),
	newClientFamily(`(?:mongo(?:\.exe)?|(?:mongo[a-z]+|cqlsh|sshpass)[\w.-]*)`, `-p(?:`+gap+`)?`+clientValue),
	newClientFamily(`(?:redis|valkey)-(?:cli|benchmark)[\w.-]*`, `-a(?:`+gap+`|\b)`+clientValue),
}

func newClientFamily(program, flag string) clientFamily {
	return clientFamily{lazyregexp.New(`(?:^|[^\w-])` + program + `[\s"',\\]`), lazyregexp.New(`(?:^|[\s"'])` + flag)}
}

// findClientPasswords returns the value of each such flag that follows the name of a client. It does not try to tell
// where that command ends, since errors often print arguments without their quotes.
func findClientPasswords(text string) (matches []match) {
	for _, family := range clientFamilies {
		for _, name := range family.program().FindAllStringIndex(text, -1) {
			if strings.Contains(text[name[0]:name[1]], "adapter") { // it is named after its store, but has its own flags
				continue
			}
			for _, m := range findWith(family.flag(), text[name[1]:]) {
				matches = append(matches, match{start: name[1] + m.start, end: name[1] + m.end})
			}
			break
		}
	}
	return matches
}
