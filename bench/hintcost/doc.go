// Hintcost checks that hints never hurt: that a history which is decided without its hints is also decided with them,
// and at little more cost.
//
//	go run ./bench/hintcost [-ops N] [-seed N] [-histories REGEXP] [-oracles REGEXP] [-level LEVEL] [-again] [-stated] [-v]
//
// It makes histories of every built-in model and of the custom models of package own, with and without timeouts and
// violations. Calls time out one by one, or in outages that stop all clients at once. The simulated stores know in which
// order they executed the operations. From that order, each history gets truthful hints in the form of each built-in
// oracle, and is checked without and with them.
//
// Hints hurt if the check with them stays undecided, or takes more states than allowedStates. That does not depend on
// the machine, and makes the command fail. The command also lists the checks that take more than 1.5 times the processor
// time, plus 10 microseconds for each operation, for reading the hints. A test runs a sample.
//
// With -again, it measures the checks that Pinyon makes unasked, such as those under other designs of a store. It fails
// if all the work of pinyon check --quiet, after reading the file, takes more processor time than four times the first
// verdict plus a second. A check under a design that could be adopted is allowed more than that; -stated rules those out.
//
// Start with main.go, which measures and compares.
package main
