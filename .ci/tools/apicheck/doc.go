// Command apicheck reports changes to Pinyon's exported names that would break a user's program.
//
//	apicheck OLD.zip NEW.zip
//
// Both files come from "apidiff -m -w", and hold the type information of every package of the module. The command
// prints each incompatible change to a public package, and exits with status 1 if there is one.
//
//	apicheck -trim FILE.zip
//
// prints a copy of such a file without the private packages, which take most of its space and are never compared.
//
// The comparison itself is that of golang.org/x/exp/apidiff. That library looks at one package at a time, so it
// takes a type that has moved to a private package, and that the public package still offers as an alias, for a
// different type. A user's program cannot tell the two apart. aliases.go therefore makes such types look as if
// they had not moved, and the library then compares their fields and methods as usual.
//
// Start with main.go.
package main
