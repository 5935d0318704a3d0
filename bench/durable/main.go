package main

// This file builds the programs, runs every cell with one seed after another, and prints the table.

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"text/tabwriter"
)

// clusterFiles is the directory of the cluster files, from the root of a clone.
const clusterFiles = "bench/durable/stores"

var (
	seeds    = flag.Int("seeds", 20, "each durable store must pass `N` seeds of each fault")
	only     = flag.String("only", "", "run only the rows whose names match this `regexp`")
	parallel = flag.Int("parallel", 3, "do `N` runs at a time")
	out      = flag.String("out", "", "save the runs in this `directory` (default: a new temporary one)")
	pinyon   = flag.String("pinyon", "", "use this `program`, and boltserver from the PATH (default: build both)")
)

func main() {
	flag.Parse()
	log.SetFlags(0)
	if err := runAll(); err != nil {
		log.Fatal("durable: ", err)
	}
}

func runAll() error {
	if *seeds < 1 || *parallel < 1 || flag.NArg() > 0 {
		return errors.New("-seeds and -parallel must be at least 1, and there are no arguments other than flags")
	}
	pattern, err := regexp.Compile(*only)
	if err != nil {
		return fmt.Errorf("-only: %w", err)
	}
	cells := slices.DeleteFunc(allCells(), func(c *cell) bool { return !pattern.MatchString(c.label()) })
	if len(cells) == 0 {
		return fmt.Errorf("-only %s matches no row; rows have names such as redis-torn-power", *only)
	}
	if err := prepare(); err != nil {
		return err
	}
	// Further seeds replace those of undecided runs, up to a limit.
	for seed := 1; seed <= 3**seeds; seed++ {
		if err := runSeed(cells, seed); err != nil {
			return err
		}
	}
	printTable(cells)
	if slices.ContainsFunc(cells, func(c *cell) bool { return !c.asExpected(*seeds) }) {
		return fmt.Errorf("not every row is as expected; the runs are in %s", *out)
	}
	return nil
}

// prepare creates the directory for the runs, and builds the programs unless the user has named them.
func prepare() (err error) {
	if _, err := os.Stat(clusterFiles); err != nil {
		return fmt.Errorf("run this command at the root of a clone: %w", err)
	}
	if *out == "" {
		if *out, err = os.MkdirTemp("", "durable-"); err != nil {
			return err
		}
	}
	log.Println("saving the runs in", *out)
	if *pinyon != "" {
		return nil
	}
	bin, err := filepath.Abs(filepath.Join(*out, "bin"))
	if err != nil {
		return err
	}
	*pinyon = filepath.Join(bin, "pinyon")
	for _, args := range [][]string{
		{"build", "-o", *pinyon, "./cmd/pinyon"},
		{"build", "-C", "bench/libraries", "-o", filepath.Join(bin, "boltserver"), "./boltserver"},
	} {
		if output, err := exec.Command("go", args...).CombinedOutput(); err != nil {
			return fmt.Errorf("go %v: %w\n%s", args, err, output)
		}
	}
	return os.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
}

// runSeed runs one seed of each cell that needs more runs.
func runSeed(cells []*cell, seed int) error {
	var running sync.WaitGroup
	slots := make(chan struct{}, *parallel)
	errs := make([]error, len(cells))
	for i, c := range cells {
		if !c.needsMore(*seeds) {
			continue
		}
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			r, err := c.run(*pinyon, filepath.Join(*out, c.label(), "seed"+strconv.Itoa(seed)), seed)
			if err != nil {
				errs[i] = err
				return
			}
			c.results = append(c.results, r)
			log.Printf("%s, seed %d: %s", c.label(), seed, r.outcome)
		})
	}
	running.Wait()
	return errors.Join(errs...)
}

func printTable(cells []*cell) {
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	defer table.Flush()
	fmt.Fprintln(table, "row\tpassed\tfailed\tundecided\tverified faults\truns that lost unsynced data\t"+
		"logged checkpoints\tas expected")
	for _, c := range cells {
		var verified, discarded, maintenance int
		for _, r := range c.results {
			verified += r.verified
			maintenance += r.maintenance
			if r.discarded {
				discarded++
			}
		}
		fmt.Fprintf(table, "%s\t%d\t%d\t%d\t%d\t%d\t%d\t%t\n", c.label(), c.count(passed), c.count(failed),
			c.count(undecided), verified, discarded, maintenance, c.asExpected(*seeds))
	}
}
