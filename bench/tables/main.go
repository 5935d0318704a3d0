//go:build linux

package main

// This file builds the checkers, measures every row, and has the pages rewritten.

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"regexp"
	"runtime"
	"strings"
	"syscall"

	"pinyon/internal/testkit/manual"
)

// running ends at an interrupt, so that the checks are killed and their directory is removed.
var running = context.Background()

func main() {
	log.SetFlags(0)
	if len(os.Args) > 1 {
		log.Fatal("usage: go run ./bench/tables")
	}
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() error {
	var stop func()
	running, stop = signal.NotifyContext(running, os.Interrupt, syscall.SIGTERM)
	defer stop()
	old, err := readResults()
	if err != nil {
		return err
	}
	now, err := describeRun()
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "pinyon-tables")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := errors.Join(
		command(".", "go", "build", "-o", dir, "./cmd/pinyon", "./bench/stream").Run(),
		command("bench/rivals", "go", "build", "-o", dir, ".", "./replicas", "./timeouts", "./wallet").Run(),
	); err != nil {
		return err
	}
	fmt.Printf("stored: %s on %s\nnow:    %s on %s\n", old.Commit, old.Machine, now.Commit, now.Machine)
	if now.Figures, err = measureTables(dir, old.Figures); err != nil {
		return err
	}
	if err := now.write(); err != nil {
		return err
	}
	// As with every generated part of the manual, the test that compares it also rewrites it.
	rewrite := command(".", "go", "test", "-count=1", "-run=^TestManualHas", "./bench/tables")
	rewrite.Env = append(rewrite.Environ(), manual.UpdateVariable+"=1")
	rewrite.Stdout = os.Stdout
	return rewrite.Run()
}

// measureTables returns all figures by key, and prints each beside the old one.
func measureTables(dir string, old map[string]figure) (map[string]figure, error) {
	all := map[string]figure{}
	movedCount := 0
	for _, t := range tables {
		for _, r := range t.rows {
			figures, err := r.measure(dir)
			if err != nil {
				return nil, fmt.Errorf("%s: %s: %w", t.name, r.name, err)
			}
			for i, f := range figures {
				k := key(t.name, r.name, t.columns[i])
				all[k] = f
				text, moved := f.compare(old[k], t.showMemory)
				if moved {
					movedCount++
					text += " MOVED"
				}
				fmt.Printf("%s: %s\n", k, text)
			}
		}
	}
	fmt.Printf("%d of %d figures moved by more than the noise, a factor of %v\n", movedCount, len(all), noise)
	return all, nil
}

// describeRun returns results that lack only the figures.
func describeRun() (results, error) {
	var errs []error
	output := func(dir, program string, args ...string) string {
		out, err := command(dir, program, args...).Output()
		errs = append(errs, err)
		return strings.TrimSpace(string(out))
	}
	r := results{
		Commit:    output(".", "git", "rev-parse", "--short=8", "HEAD"),
		Porcupine: output("bench/rivals", "go", "list", "-m", "-f={{.Version}}", "github.com/anishathalye/porcupine"),
	}
	if output(".", "git", "status", "--porcelain", "--", ":!*.md", ":!"+resultsFile) != "" {
		r.Commit += " with uncommitted changes"
	}
	processor := "unnamed processor"
	info, _ := os.ReadFile("/proc/cpuinfo")
	if m := regexp.MustCompile(`model name\s*: (.*)`).FindSubmatch(info); m != nil {
		processor = string(m[1])
	}
	r.Machine = fmt.Sprintf("%d cores (%s, linux/%s, %s)",
		runtime.GOMAXPROCS(0), processor, runtime.GOARCH, runtime.Version())
	return r, errors.Join(errs...)
}
