// Command mutations tests the tests. It breaks one rule of Pinyon's code at a time, and requires that the test which
// guards that rule fails.
//
//	go run ./internal/tools/mutations [-only REGEXP] [-changed REV] [-part I/N] [-for DURATION] [-list]
//
// A mutation replaces one fragment of one source file, through go test's -overlay flag, so the working tree is never
// touched. Mutations within functions and composite literals share one build of each test package, and any other
// gets a build of its own. A mutation is killed when its one named test fails with it and passes without it. The
// command also fails if a mutation does not compile, or if its fragment does not occur exactly once in the file.
//
// With -for, mutations that are not reached in time are counted, but are not a failure. Nor are those whose tests
// are skipped or depend on timing: they are printed as undecided. -list prints each rule, its file and its test.
//
// A successful run shows that some test guards every rule in the table. It does not show that the table has every rule.
//
// # The table
//
// A rule is one thing that the code must do, stated as a sentence. Each row of the table is a mutation:
//
//	Name     the rule
//	File     the source file that implements it, from the root of the repository
//	Old      a fragment of that file, which must occur there exactly once
//	New      what replaces the fragment, so that the rule is broken
//	Package  the package of the test that must then fail
//	Test     the name of that test
//	Args     more arguments for the test binary, such as a number of random cases
//	Hang     set if the test never ends without the rule, and that counts as failing
//
// A mutant is the program with one mutation applied. It is killed if the test fails, and otherwise survives.
//
// Each file table_*.go adds the rows of one component, by calling add from an init function or from a declaration
// var _ = add(...). Old and New are quoted from the component's source, so read them beside that file. Rows are
// written as literals, or with these helpers, in which from is Old and to is New:
//
//	by(pkg, test, name, file, from, to)   makes one row
//	testsOf(pkg)                          returns a function (test, name, file, from, to)
//	killedBy(pkg, test, args...)          returns a function (name, file, from, to)
//	killedBy(...).in(file)                returns a function (name, from, to)
//	lab(test, name, file, from, to)       makes a row whose test is in package harness
//
// A pkg is a directory below the root of the repository, and "" is the root. Many tables also define a helper of their
// own, which fixes some columns. A constant whose name ends in Go, such as proxyGo, is the path of a source file, and
// one whose name ends in Dir is that of a directory. The prefix of a rule, such as "Run:", names its component.
//
// # Files
//
// Read main.go first, and then runner.go, which builds and runs the mutants. A suite there is the test binary of one
// package, and a baseline is a run of a test without any mutation. schemata.go compiles many mutants into one
// suite, changed.go implements -changed, and group_*.go end the processes that a test leaves behind.
// typechecker_test.go lets this package's own tests check that every mutant compiles, in far less time than building
// them would take.
package main
