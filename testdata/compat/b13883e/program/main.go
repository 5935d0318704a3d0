// This program uses Pinyon as a dependency, as it was at commit b13883e.
package main

import (
	"bytes"
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/faultnet"
	"pinyon/harness"
	"pinyon/models"
	"pinyon/oracles"
)

var ctx = context.Background()

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}

func main() {
	ownModel()
	file()
	v, _, err := harness.Checker{}.Check(ctx, "run/history.jsonl")
	fmt.Println("run:", must(v, err).Kind)
	fmt.Println("faults:", len(must(faultnet.Plan("halves", 1, harness.Topology(3, 6), 8*time.Second)).Steps))
}

func ownModel() {
	sum := spec.Model[int, int, int]{
		Name:  "sum",
		Init:  func() int { return 0 },
		Apply: func(s, in int) (int, int, bool) { return s + in, s + in, true },
	}
	h := &history.Of[int, int]{Ops: []history.Op[int, int]{
		{Process: 0, F: "add", In: 1, Out: 3, Invoke: 0, Return: 10},
		{Process: 1, F: "add", In: 2, Out: 2, Invoke: 20, Return: 30},
	}}
	for _, level := range []string{"linearizable", "sequential"} {
		fmt.Println(level+":", must(consistency.Check(ctx, h, sum, must(consistency.LookupLevel(level)), consistency.Options{})).Kind)
	}
}

func file() {
	h, _, err := importers.Load("histories/revisions.jsonl", importers.Options{})
	s := must(must(models.Lookup("register")).Bind(must(h, err), models.Options{}))
	level := must(consistency.LookupLevel("linearizable"))
	v := must(consistency.CheckSubject(ctx, s, level, consistency.Options{}))
	fmt.Println("file:", v.Kind, must(verify.NewFile(s, level.Name, v).Check(s, nil)).Answer)

	oracle := must(oracles.Load("revision.yaml", must(os.ReadFile("histories/revision.yaml"))))
	v = must(consistency.CheckSubject(ctx, s, level, consistency.Options{Oracles: []order.Oracle{oracle}}))
	var text bytes.Buffer
	err = report.Text(&text, &report.Input{Path: "h", Level: level.Name, Subject: s, Verdict: v}, report.Options{})
	fmt.Println("with hints:", v.Kind, must(text.Len(), err) > 0)
}
