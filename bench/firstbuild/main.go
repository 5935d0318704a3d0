package main

// This file reads the flags, alternates the builds of the versions, and prints the results.

import (
	"cmp"
	"flag"
	"fmt"
	"log"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"
)

var (
	pairs      = flag.Int("pairs", 3, "how often to build each test with each version")
	onlyTest   = flag.String("test", "", "build only this test: porcupine or pinyon")
	byPackage  = flag.Bool("packages", false, "also print the CPU time of each package")
	keptStdDir = flag.String("std", "", "keep the build cache of the standard library in this `directory`, for later runs")
)

// A version is a source tree of Pinyon.
type version struct {
	name string // for the output
	dir  string // absolute
}

func main() {
	log.SetFlags(0)
	flag.Parse()
	if flag.NArg() > 1 || *pairs < 1 {
		flag.Usage()
		os.Exit(2)
	}
	if err := run(flag.Arg(0)); err != nil {
		log.Fatal(err)
	}
}

// run measures the working tree, and also the commit unless that is "".
func run(commit string) error {
	scratch, err := os.MkdirTemp("", "firstbuild")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)

	here, err := os.Getwd()
	if err != nil {
		return err
	}
	versions := []version{{name: "working tree", dir: here}}
	if commit != "" {
		earlier := version{name: commit, dir: filepath.Join(scratch, "earlier")}
		if err := exportCommit(commit, earlier.dir); err != nil {
			return err
		}
		versions = append(versions, earlier)
	}
	stdCache, err := filepath.Abs(cmp.Or(*keptStdDir, filepath.Join(scratch, "std")))
	if err != nil {
		return err
	}
	// stdCache is a build cache with only the standard library, of which each build gets a copy.
	b := builder{scratch: scratch, stdCache: stdCache}
	tests := []string{"porcupine", "pinyon"}
	if *onlyTest != "" {
		tests = []string{*onlyTest}
	}
	for _, test := range tests {
		if err := compare(b, test, versions); err != nil {
			return err
		}
	}
	return nil
}

// compare builds one test with each version in turn, several times, and prints the medians.
func compare(b builder, test string, versions []version) error {
	// A cost has one build's CPU time, in total and by package, and the size of its binary. costs is indexed by
	// version, and has one for each build.
	costs := make([][]cost, len(versions))
	for range *pairs {
		for i, v := range versions {
			c, err := b.firstBuild(test, v)
			if err != nil {
				return err
			}
			fmt.Printf("%s, %s: %.1f s, then %.1f s with the cache kept; test binary %.1f MB\n",
				test, v.name, c.total.Seconds(), c.again.Seconds(), float64(c.binarySize)/1e6)
			costs[i] = append(costs[i], c)
		}
	}
	medians := make([]cost, len(versions))
	for i, builds := range costs {
		slices.SortFunc(builds, func(a, b cost) int { return cmp.Compare(a.total, b.total) })
		medians[i] = builds[len(builds)/2]
		if *byPackage {
			fmt.Printf("%s, %s, by package:\n", test, versions[i].name)
			printPackages(medians[i].byPackage)
		}
	}
	if len(versions) == 2 {
		ratio := medians[0].total.Seconds() / medians[1].total.Seconds()
		fmt.Printf("%s: the working tree takes %.2f of the CPU time of %s\n", test, ratio, versions[1].name)
	}
	return nil
}

// printPackages prints the times, the longest first.
func printPackages(times map[string]time.Duration) {
	longestFirst := func(a, b string) int { return cmp.Compare(times[b], times[a]) }
	for _, name := range slices.SortedFunc(maps.Keys(times), longestFirst) {
		fmt.Printf("%8.2f s  %s\n", times[name].Seconds(), name)
	}
}
