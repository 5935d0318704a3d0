// Command mutations tests the tests. It breaks one rule of Pinyon's code at a time, and requires that the test which
// guards that rule fails.
//
//	go run ./internal/tools/mutations [-only REGEXP] [-changed REV] [-part I/N] [-for DURATION] [-list]
//
// A mutation replaces one fragment of one source file, through go test's -overlay flag, so the working tree is never
// touched. Mutations within functions and composite literals share one build of each test package, and any other
// gets a build of its own. A mutation is killed when its one named test fails with it and passes without it. The
// command also fails if a mutation does not compile, if its fragment does not occur exactly once in the file, if its
// test is skipped, or if the time given with -for runs out first.
//
// -list prints each rule, its file and its test.
//
// A successful run shows that some test guards every rule in the table. It does not show that the table has every rule.
//
// # The table
//
// A rule is one thing that the code must do, stated as a sentence. The table has only the rules on which a verdict
// rests, including those of proofs, of reading input and of judging a run, and the guards against harming a store or
// leaking a secret. Rules of explanations, wording, speed and the example stores are left to ordinary tests.
//
// The directory table has one YAML file for each package of source. For example, table/engine/order.yaml has the rows
// for engine/order. A file is a list of rows, and each row is a mutation with these keys:
//
//	rule     the rule, which no other row may have
//	file     the name of the package's source file that implements it
//	old      a fragment of that file, which must occur there exactly once
//	new      what replaces the fragment, so that the rule is broken; '' deletes it
//	test     the name of the test that must then fail
//	package  the test's directory, from the root of the repository, if the test is in another package
//	args     more arguments for the test binary, if it needs any, such as a number of random cases
//
// Put a fragment in single quotes. If it has several lines, use double quotes, with \n and \t.
//
// A mutant is the program with one mutation applied. It is killed if the test fails, either on its usual cases or
// with PINYON_THOROUGH=1, and otherwise survives. Run a new row before you commit it. A mutant is equivalent if it can
// change no verdict, for example because a later check enforces the same rule. It gets no row, and a comment in its
// package's file says why.
//
// Read main.go first, then table.go, which reads the rows, and runner.go, which builds and runs the mutants.
package main
