package redact

// This file knows the clients that take a password after one letter, as in "mysql -pX". In other programs, the same
// letter may stand for a port.

import (
	"regexp"

	"pinyon/internal/lazyregexp"
)

// A clientFamily has the patterns of the programs' names, and of the flag as in secretStarts.
type clientFamily struct{ program, flag func() *regexp.Regexp }

// mysqlTools are the ends of the names of the tools that come with MySQL and MariaDB.
const mysqlTools = `(?:admin|backup|binlog|check|client|dump|hotcopy|import|pump|secure.installation|sh|show|slap|upgrade)`

var clientFamilies = []clientFamily{
	newClientFamily(`(?:mysql|mariadb|maria)(?:[-_]?`+mysqlTools+`)?\d*`, `-p()\S`), // after a space comes a database
	newClientFamily(`(?:mongo(?:sh|dump|export|files|import|restore|stat|top)?|cqlsh\d*|sshpass)`, `-p *()`),
	newClientFamily(`(?:redis|valkey)\d*-(?:cli|benchmark)\d*`, `-a\b *()`),
}

func newClientFamily(program, flag string) clientFamily {
	const versionOrExtension, end = `(?:-\d+|-?\d*\.[\w.]+)?`, `()(?:[^\w:/-]|:[^/])` // mysql://h and mysql/x are no programs
	return clientFamily{
		program: lazyregexp.New(wordStart + program + versionOrExtension + end),
		flag:    lazyregexp.New(wordStart + flag),
	}
}

// findClientPasswords returns the value of each such flag that follows the name of a client. It does not try to tell
// where that command ends, since errors often print arguments without their quotes.
func findClientPasswords(text string) (values []namedValue) {
	for _, family := range clientFamilies {
		if name := family.program().FindStringSubmatchIndex(text); name != nil {
			values = append(values, findAfter(family.flag(), text, name[2])...)
		}
	}
	return values
}
