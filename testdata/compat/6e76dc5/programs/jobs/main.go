// The program of docs/guides/writing-a-model.md.
package main

import (
	"pinyon"
	"pinyon/cmd"
)

type call struct {
	op  string
	job int
}

type jobs []int

func apply(s jobs, c call) (next jobs, job int, possible bool) {
	switch {
	case c.op == "push":
		return append(s, c.job), 0, true
	case c.op != "lease":
		panic("unknown operation " + c.op)
	case len(s) == 0:
		return s, 0, true
	}
	return s[1:], s[0], true
}

func main() {
	cmd.Main(cmd.WithModel(pinyon.Model[jobs, call, int]{Name: "jobs", Apply: apply}))
}
