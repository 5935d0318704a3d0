package run

// This file keeps "pinyon run DIRECTORY" from starting a program that only the directory names.
//
// Nothing inside a directory can show whose it is, since anybody can write such a file. So Pinyon notes the programs
// that the user starts in the user's cache directory. If a note is lost, the user has to name the program again.

import (
	"bufio"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"pinyon/cmd/internal/cli"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// choosesProgram reports whether a flag, written as NAME=VALUE, names a program to start or its arguments.
func choosesProgram(flag string) bool {
	// The store option "flags" holds further arguments for a real store's server.
	return strings.HasPrefix(flag, "target=") || strings.HasPrefix(flag, "server=") ||
		strings.HasPrefix(flag, "option=flags=") || strings.HasPrefix(flag, "model-command=")
}

// confirmInheritedFlags tells the user of each flag from the earlier run that chooses a program, or the directory to
// write to. Unless this user has run with those flags before, it then asks whether to go on, and without a terminal it
// refuses. typed are the flags that the user gave, each NAME=VALUE, and
// typedOut says whether the user gave --out.
func confirmInheritedFlags(
	console *cli.Console, cmd *cobra.Command, typed []string, typedOut bool, earlier string,
) error {
	var unconfirmed []string // the names of flags
	for _, flag := range flagsToRecord(cmd) {
		if !choosesProgram(flag) || slices.Contains(typed, flag) {
			continue
		}
		console.Say("the earlier run %s decides what is started: %s", earlier, asTyped(withoutSecrets([]string{flag})[0]))
		name, _, _ := strings.Cut(flag, "=")
		if !isOwnFlag(runYAMLOf(earlier), flag) {
			unconfirmed = algo.AppendNew(unconfirmed, name)
		}
	}
	// Pinyon never records --out, so somebody has added it to run.yaml by hand.
	if out := cmd.Flags().Lookup("out"); out.Changed && !typedOut {
		console.Say("the earlier run %s decides where files are written: %s", earlier, asTyped("out="+out.Value.String()))
		unconfirmed = append(unconfirmed, "out")
	}
	if len(unconfirmed) == 0 {
		return nil
	}
	stdin, isFile := console.Stdin.(*os.File)
	canAsk := isFile && term.IsTerminal(int(stdin.Fd()))
	if canAsk && askYesOrNo(console, "this run may have come from somebody else. Repeat it as shown above?") {
		return nil
	}
	return cli.Usagef("nothing was started, because the run may have come from somebody else; "+
		"if you trust it, give %s yourself", phrase.And(prefixed("--", unconfirmed)))
}

// askYesOrNo prints a question, and reports whether the user answers yes. An interrupt counts as no.
func askYesOrNo(console *cli.Console, question string) bool {
	fmt.Fprintf(console.Stderr, "pinyon: %s [y/N] ", question)
	answers := make(chan string, 1)
	go func() { // Ctrl-C does not end a read from the terminal, so the read must not block the caller
		line, _ := bufio.NewReader(console.Stdin).ReadString('\n')
		answers <- strings.ToLower(strings.TrimSpace(line))
	}()
	select {
	case answer := <-answers:
		return answer == "y" || answer == "yes"
	case <-console.Context.Done():
		fmt.Fprintln(console.Stderr)
		return false
	}
}

// runYAMLOf returns the path of the run.yaml of an earlier run, which is given as its directory or as that file.
func runYAMLOf(earlier string) string {
	if cli.IsDir(earlier) {
		return filepath.Join(earlier, "run.yaml")
	}
	return earlier
}

// noteOwnFlags notes that this user has run with the flags, which are saved in the run.yaml at path. Only the flags
// that choose a program need a note. Errors are ignored, because a run must not fail for lack of a cache directory.
func noteOwnFlags(path string, flags []string) {
	cache, err := os.UserCacheDir()
	// A service account may have a home directory that deliberately does not exist. It must not be created.
	if err != nil || !cli.IsDir(filepath.Dir(cache)) {
		return
	}
	for _, flag := range flags {
		for _, note := range notesOfFlag(path, flag) {
			if choosesProgram(flag) && os.MkdirAll(filepath.Dir(note), 0o700) == nil {
				_ = os.WriteFile(note, nil, 0o600)
			}
		}
	}
}

// isOwnFlag reports whether noteOwnFlags has noted this flag of the run.yaml at path.
func isOwnFlag(path, flag string) bool {
	return slices.ContainsFunc(notesOfFlag(path, flag), cli.IsFile)
}

// notesOfFlag returns the empty files in the user's cache directory that stand for a flag. One is for the run.yaml at
// path, and the other for the working directory, which lets the user move the run. The flag alone would not do, since
// "python3 adapter.py" is another program in another directory. A note's name is a hash, and reveals nothing.
func notesOfFlag(path, flag string) (notes []string) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return nil
	}
	for _, place := range []string{path, "."} {
		place, err := filepath.Abs(place)
		if err == nil {
			place, err = filepath.EvalSymlinks(place) // such as runs/latest
		}
		if err == nil {
			name := fmt.Sprintf("%x", sha256.Sum256([]byte(place+"\x00"+flag)))
			notes = append(notes, filepath.Join(cache, "pinyon", "own-runs", name))
		}
	}
	return notes
}
