package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"

	"pinyon/internal/algo"
)

func main() {
	r := &runner{out: os.Stdout}
	only := flag.String("only", "", "run only the mutations whose rule, file or test this regular expression matches")
	since := flag.String("changed", "", "run only the mutations that are new since this `commit`, or whose files differ from it")
	part := flag.String("part", "1/1", "run every Nth mutation only, from the I-th on: `I/N`")
	list := flag.Bool("list", false, "print the table and run nothing")
	flag.DurationVar(&r.limit, "for", 0, "give up after this time, builds included")
	flag.IntVar(&r.workers, "workers", 2, "mutations at a time")
	flag.Parse()
	if err := run(r, *only, *since, *part, *list); err != nil {
		fmt.Fprintln(os.Stderr, "mutations:", err)
		os.Exit(1)
	}
}

// run selects mutations, and lists them or runs them.
func run(r *runner, only, since, part string, list bool) (err error) {
	if r.root, err = moduleRoot(); err != nil {
		return err
	}
	table, err := readTable(r.root)
	if err != nil {
		return err
	}
	ms, err := chosen(table, only)
	if err == nil && since != "" {
		ms, err = changed(r.root, since, ms)
	}
	ms, badPart := share(ms, part)
	if err = errors.Join(err, badPart, standing(r.root, table)); err != nil {
		return err
	}
	if list {
		for _, m := range ms {
			fmt.Fprintf(r.out, "%s\n\t%s, %s in %s\n", m.Name, m.File, m.Test, m.Package)
		}
		return nil
	}
	if len(ms) == 0 && since == "" {
		return errors.New("no mutation matches")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	return r.all(ctx, ms)
}

// chosen returns the mutations that -only names.
func chosen(table []mutation, only string) (ms []mutation, err error) {
	re, err := regexp.Compile("(?i)" + only)
	if err != nil {
		return nil, err
	}
	return algo.Filter(table, func(m mutation) bool {
		return re.MatchString(m.Name) || re.MatchString(m.File) || re.MatchString(m.Test)
	}), nil
}

// share returns the part of the mutations that I/N names.
func share(ms []mutation, part string) (mine []mutation, err error) {
	var i, n int
	if _, err := fmt.Sscanf(part, "%d/%d", &i, &n); err != nil || n < 1 || i < 1 || i > n {
		return nil, fmt.Errorf("-part %s: expected I/N, I from 1 to N", part)
	}
	for k := i - 1; k < len(ms); k += n {
		mine = append(mine, ms[k])
	}
	return mine, nil
}

// standing checks that the fragment of every mutation stands exactly once in
// its file, also of those that do not run now.
func standing(root string, ms []mutation) (err error) {
	for _, m := range ms {
		text, readErr := os.ReadFile(filepath.Join(root, m.File))
		if readErr != nil {
			return readErr
		}
		if n := strings.Count(string(text), m.Old); n != 1 {
			err = errors.Join(err, fmt.Errorf("%s: its fragment stands %d times in %s, not once:\n%s", m.Name, n, m.File, m.Old))
		}
	}
	return err
}

// moduleRoot returns the folder of the module that holds the working directory.
func moduleRoot() (string, error) {
	out, err := exec.Command("go", "env", "GOMOD").Output()
	return filepath.Dir(strings.TrimSpace(string(out))), err
}
