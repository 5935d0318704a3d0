//go:build linux

package main

// This file turns the stored figures into the tables of the manual and of the README.

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon/internal/testkit/manual"
)

func TestManualHasBenchmarks(t *testing.T) {
	r := storedResults(t)
	parts := map[string]string{}
	for _, table := range tables {
		parts[table.name] = r.markdown(t, table)
	}
	var runs []int
	for _, f := range r.Figures {
		if !f.Undecided {
			runs = append(runs, f.Runs)
		}
	}
	manual.Generated(t, "bench-method", fmt.Sprintf(
		"The tables were measured at commit %s, with Porcupine %s, on %s.\n"+
			"The checkers take turns. A figure is the median of %d to %d runs, with more for the quicker rows.\n"+
			"Treat differences below a factor of %v as noise.\n",
		r.Commit, r.Porcupine, r.Machine, slices.Min(runs), slices.Max(runs), noise))
	manual.Generated(t, "bench-built-in", parts["built-in"])
	manual.Generated(t, "bench-explained", parts["explained"])
	manual.Generated(t, "bench-custom", parts["custom"])
	manual.Generated(t, "bench-fault-test", parts["fault-test"])
	manual.Generated(t, "bench-replicas", parts["replicas"])
	manual.Generated(t, "bench-wallet", parts["wallet"])
	manual.Generated(t, "bench-long", parts["long"])
	manual.Generated(t, "bench-streams", parts["streams"])
}

// The README lies outside the manual's directory, so its table is found by its header instead of a marker.
func TestManualHasTheTimesOfTheReadme(t *testing.T) {
	r := storedResults(t)
	cell := func(table, row, column string) string { return r.figure(t, key(table, row, column)).time() }
	pair := func(name, table, row string) string {
		return line(name, cell(table, row, "Pinyon"), cell(table, row, "Porcupine"))
	}
	const bank = "bank, 16 clients, 10,000 operations, timeouts"
	head := header("history", "Pinyon", "Porcupine")
	want := head +
		pair("a register with unique values: 2,000 operations of 16 clients", "built-in", "unique values, 16 clients") +
		line("the same with 10 million operations", cell("long", "register, 10 million operations", "time"), "not run") +
		line("a custom model of a bank with timeouts: 10,000 operations",
			cell("custom", bank, "typed, with hints")+" with hints, "+cell("custom", bank, "typed")+" without",
			cell("custom", bank, "Porcupine")) +
		pair("a custom model behind lagging replicas: 20,000 operations", "replicas", "stock of three products") +
		pair("a wallet with 200 accounts that loses a transfer: 2,000 operations of 32 clients",
			"wallet", "32 clients, one lost transfer") +
		pair("an easy history: 1,000 operations on 100 keys", "built-in", "100 keys, 20 clients, 1,000 operations")

	readme, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	got := regexp.MustCompile(regexp.QuoteMeta(head) + `(\|.*\n)*`).FindString(string(readme))
	if got == want {
		return
	}
	if got == "" || os.Getenv(manual.UpdateVariable) == "" {
		t.Fatalf("the README has the table\n%s\nbut %s gives\n%s", got, resultsFile, want)
	}
	if err := os.WriteFile("README.md", []byte(strings.Replace(string(readme), got, want, 1)), 0o666); err != nil {
		t.Fatal(err)
	}
}

// storedResults also moves the test to the root of the repository.
func storedResults(t *testing.T) results {
	t.Chdir("../..")
	r, err := readResults()
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func (r results) figure(t *testing.T, key string) figure {
	f, ok := r.Figures[key]
	if !ok {
		t.Fatalf("%s lacks %q; go run ./bench/tables measures it", resultsFile, key)
	}
	return f
}

func (r results) markdown(t *testing.T, table table) string {
	columns := append([]string{"history"}, table.columns...)
	if table.showMemory {
		columns = append(columns, "memory")
	}
	text := header(columns...)
	for _, row := range table.rows {
		cells := []string{row.name}
		for _, column := range table.columns {
			f := r.figure(t, key(table.name, row.name, column))
			cells = append(cells, f.time())
			if table.showMemory {
				cells = append(cells, f.memory())
			}
		}
		text += line(cells...)
	}
	return text
}

func header(columns ...string) string {
	return line(columns...) + strings.Repeat("|---", len(columns)) + "|\n"
}

func line(cells ...string) string { return "| " + strings.Join(cells, " | ") + " |\n" }
