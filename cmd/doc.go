// Package cmd is the pinyon command as a library. A program that calls [Main] is the pinyon command, and can
// add its own models, levels, oracles and protocols to it with an [Option]. docs/reference/glossary.md defines
// the first three, and package pinyon/harness/simulate the last.
//
// # What callers can rely on
//
//  1. Verdicts and data go to standard output. Errors and progress go to standard error, with the prefix
//     "pinyon: ".
//  2. All subcommands use the same exit statuses, which "pinyon help exit-codes" lists.
//  3. Only the verdict consistent exits with 0, unless --expect names another.
//  4. The first interrupt ends a check, and reports what is known. The second ends the program.
//  5. Text from files and servers is escaped before it is shown, so that it cannot control a terminal.
package cmd

// Read main.go first, then root.go, which lists the subcommands. They are defined with the library cobra, one in each
// file: their help, their flags, and which function they call. Small subcommands do their work in place, and the
// others call a package under cmd/internal:
//
//	cli        what all share: the console, and errors that carry an exit status
//	check      pinyon check, and the outputs that other commands share with it
//	target     finds and opens the store under test
//	run        pinyon run, and the directory of a run
//	sweep      pinyon sweep and merge, also on Slurm and Kubernetes
//	probe      pinyon probe, which tests the guarantees of a running store
//	bench      pinyon bench; hintbench presents its hints suite
//	draft      pinyon oracles --suggest and --try
