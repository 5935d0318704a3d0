package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"math"
	"os"
	"path/filepath"
	"slices"
	"time"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/internal/remark"
)

type operation = history.Op[history.Value, history.Value]

var positionHint = flag.String("hint", "index", "the hint that is a position in the log")

func main() {
	flag.Parse()
	var lower, upper []time.Duration
	pending := 0
	for _, dir := range flag.Args() {
		ops := read(filepath.Join(dir, "history.jsonl"))
		for _, op := range ops {
			if op.Outcome != history.Info || op.F == "get" {
				continue
			}
			pending++
			if before, by, isSeen := locate(ops, op); isSeen {
				earliest, latest := timeBetween(ops, before, by)
				lower = append(lower, time.Duration(max(0, earliest-op.Invoke)))
				upper = append(upper, time.Duration(latest-op.Invoke))
			}
		}
	}
	fmt.Printf("%d runs, %d pending writes, of which %d were seen\n", flag.NArg(), pending, len(lower))
	if len(lower) > 0 {
		slices.Sort(lower)
		slices.Sort(upper)
		for _, percent := range []int{50, 90, 100} {
			i := (len(lower)*percent - 1) / 100
			fmt.Printf("percentile %d: %.2f to %.2f s late\n", percent, lower[i].Seconds(), upper[i].Seconds())
		}
	}
	for _, milliseconds := range []time.Duration{100, 1000, 2000, 5000, 10_000, 30_000} {
		countVerdicts(flag.Args(), milliseconds*time.Millisecond)
	}
}

func read(path string) []operation {
	text, err := os.ReadFile(path)
	if err != nil {
		log.Fatal(err)
	}
	h, err := history.ParseNative(context.Background(), path, string(text))
	if err != nil {
		log.Fatal(err)
	}
	return h.Records().Ops
}

func countVerdicts(dirs []string, limit time.Duration) {
	verdicts := map[pinyon.Kind]int{}
	for _, dir := range dirs {
		options := pinyon.Options{PendingExpires: limit, NoAdvice: true, Allow: remark.AllWarnings()}
		result, err := pinyon.CheckFile(context.Background(), filepath.Join(dir, "history.jsonl"), options)
		if err != nil {
			log.Fatal(err)
		}
		verdicts[result.Kind]++
	}
	fmt.Printf("--pending-expires %v: %v\n", limit, verdicts)
}

// hint returns an integer hint of an operation that succeeded.
func hint(op operation, name string) (int64, bool) {
	i := slices.IndexFunc(op.Hints, func(h history.Hint) bool { return h.Name == name })
	if i < 0 || op.Outcome != history.OK {
		return 0, false
	}
	return op.Hints[i].Value.Int64()
}

func isRefused(op operation) bool { return op.F == "cas" && op.Out.Text() == "false" }

// values returns the value that op found and the one that it wrote. Either may be Absent.
func values(op operation) (found, written history.Value) {
	switch {
	case op.F == "get":
		return op.Out, history.Absent
	case op.F == "put":
		return history.Absent, op.In
	case op.F == "cas" && !isRefused(op):
		pair, _ := op.In.Elems()
		return pair[0], pair[1]
	}
	return history.Absent, history.Absent
}

// locate returns a position of the log that is before a pending write, and one by which it had taken effect.
func locate(ops []operation, write operation) (before, by int64, isSeen bool) {
	_, written := values(write)
	if written == history.Absent {
		return 0, 0, false
	}
	by = math.MaxInt64
	for _, op := range ops {
		position, ok := hint(op, *positionHint)
		if found, _ := values(op); !ok || op.Key != write.Key || found != written {
			continue
		}
		if exact, ok := hint(op, "mod_revision"); ok && op.F == "get" {
			return exact - 1, exact, true
		}
		by = min(by, position)
	}
	for _, op := range ops {
		if position, ok := hint(op, *positionHint); ok && op.Key == write.Key && position < by && !isRefused(op) {
			before = max(before, position)
		}
	}
	return before, by, by != math.MaxInt64
}

// timeBetween returns the last call up to the position before, and the first return from the position by on.
func timeBetween(ops []operation, before, by int64) (earliest, latest int64) {
	latest = history.Never
	for _, op := range ops {
		position, ok := hint(op, *positionHint)
		if ok && position <= before {
			earliest = max(earliest, op.Invoke)
		}
		if ok && position >= by {
			latest = min(latest, op.Return)
		}
	}
	return earliest, latest
}
