// Hintcost checks that hints never hurt: that a history which is decided without its hints is also decided with them,
// and at little more cost.
//
//	go run ./bench/hintcost [-ops N] [-seed N] [-histories REGEXP] [-oracles REGEXP] [-level LEVEL] [-v]
//
// It makes histories of every built-in model and of the custom models of package own, with and without timeouts and
// violations. The simulated stores know in which order they executed the operations. From that order, each history gets
// truthful hints in the form of each built-in oracle, and is checked without and with them.
//
// Hints hurt if the check with them stays undecided, or takes more states than allowedStates. That does not depend on
// the machine, and makes the command fail. The command also lists the checks that take more than 1.5 times the processor
// time, plus 10 microseconds for each operation, for reading the hints. A test runs a sample.
//
// Start with main.go, which measures and compares.
package main
