package laws

// This file simulates a service that stores blobs in several projects. Its calls never overlap, so a history has only
// one order, and the right state before each call is known.

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/spec"
)

const projectCount = 6

// project is the state of one project. With keys on demand, each of its fields is a key.
type project struct{ Used, Latest int }

type projects [projectCount]project

// blobCall is one of the writes "upload" and "clear", or of the reads "used", "latest" and "summary".
type blobCall struct {
	Op            string
	Project, Size int
}

type blobOp = history.Op[blobCall, int]

func (c blobCall) isRead() bool { return c.Op != "upload" && c.Op != "clear" }

// apply returns the state after a call, and its result.
func (p project) apply(c blobCall) (next project, result int) {
	switch c.Op {
	case "upload":
		return project{Used: p.Used + c.Size, Latest: c.Size}, 0
	case "clear":
		return project{}, 0
	case "used":
		return p, p.Used
	case "latest":
		return p, p.Latest
	}
	return p, 100*p.Used + p.Latest
}

// fits reports whether op has the right result in a state.
func (s projects) fits(op blobOp) bool {
	_, result := s[op.In.Project].apply(op.In)
	return result == op.Out
}

// blobFaults are the ways in which the store can go wrong, apart from the last, which is a mistake in the model.
var blobFaults = []string{"lost", "partly", "stall", "miscounted", "failed in part", "model"}

// blobHistory is a recording of the service.
type blobHistory struct {
	history.Of[blobCall, int]
	fault string
	// right has the state that a correct store has before each operation.
	right []projects
}

// runBlobs returns a history whose fault begins at a random call. Writes fail now and then, and most reads go to a replica.
func runBlobs(seed uint64, fault string) *blobHistory {
	const calls = 160
	random := rand.New(rand.NewPCG(seed, 0))
	h := &blobHistory{fault: fault}
	onset := random.IntN(calls / 3)
	names := []string{"upload", "upload", "clear", "used", "latest"}
	// A read of both fields, or one at the other node, makes it easier to tell a fault from a late node.
	if fault == "model" || random.IntN(2) == 0 {
		names = append(names, "summary")
	}
	hasOneReader := random.IntN(2) == 0
	var right, stored, replica projects
	for i := range calls {
		c := blobCall{Op: names[random.IntN(len(names))], Project: random.IntN(projectCount), Size: 1 + random.IntN(9)}
		if i > 0 && random.IntN(4) > 0 { // so that a write is often the only one that the next reads can show
			c.Project = h.Ops[i-1].In.Project
		}
		op := blobOp{Process: i, Node: "n0", F: c.Op, In: c, Invoke: int64(10 * i), Return: int64(10*i + 5), Outcome: history.OK}
		if !c.isRead() && random.IntN(8) == 0 {
			op.Outcome = history.Fail
		}
		if fault != "stall" || i <= onset {
			replica = stored
		}
		served := stored
		if c.isRead() && (hasOneReader || random.IntN(4) > 0) {
			op.Node = "n1"
			served = replica
		}
		_, op.Out = served[c.Project].apply(c)
		h.Ops = append(h.Ops, op)
		h.right = append(h.right, right)
		if op.Outcome == history.OK {
			right[c.Project], _ = right[c.Project].apply(c)
		}
		activeFault := ""
		if i >= onset {
			activeFault = fault
		}
		stored[c.Project] = storeBlob(stored[c.Project], op, activeFault)
	}
	return h
}

// storeBlob returns what a store with some fault makes of op.
func storeBlob(p project, op blobOp, fault string) project {
	next, _ := p.apply(op.In)
	switch {
	case op.Outcome == history.Fail && fault == "failed in part":
		return project{Used: next.Used, Latest: p.Latest}
	case op.Outcome == history.Fail, op.F == "clear" && fault == "lost":
		return p
	case op.F == "clear" && fault == "partly":
		next.Latest = p.Latest
	case !op.In.isRead() && op.In.Project == 0 && fault == "miscounted":
		next.Used += 1000
	}
	return next
}

// accepts is the judgment of both models on a result, given the right one.
func (h *blobHistory) accepts(c blobCall, right int, recorded *int) bool {
	if h.fault == "model" && c.Op == "summary" {
		return false
	}
	return recorded == nil || *recorded == right
}

// modelOnDemand has the whole service as one object. Each read asks only for the keys that it needs.
func (h *blobHistory) modelOnDemand() pinyon.Model[map[string]int, blobCall, int] {
	m := spec.StepOnDemand(func(keys spec.Keys[int], c blobCall, out *int) bool {
		usedKey := fmt.Sprint("used/", c.Project)
		latestKey := fmt.Sprint("latest/", c.Project)
		var p project
		if c.Op != "latest" {
			p.Used = keys.Get(usedKey)
		}
		if c.Op != "used" {
			p.Latest = keys.Get(latestKey)
		}
		next, result := p.apply(c)
		if !c.isRead() {
			keys.Set(usedKey, next.Used)
			keys.Set(latestKey, next.Latest)
		}
		return h.accepts(c, result, out)
	})
	m.ReadOnly = func(c blobCall, _ *int) bool { return c.isRead() }
	return m
}

// modelOfOneProject is for the history that byProject returns.
func (h *blobHistory) modelOfOneProject() pinyon.Model[project, blobCall, int] {
	return pinyon.Model[project, blobCall, int]{
		Init: func() project { return project{} },
		Step: func(p project, c blobCall, out *int) (project, bool) {
			next, result := p.apply(c)
			return next, h.accepts(c, result, out)
		},
		ReadOnly: func(c blobCall, _ *int) bool { return c.isRead() },
	}
}

// byProject returns the history with a key for each project.
func (h *blobHistory) byProject() *history.Of[blobCall, int] {
	keyed := &history.Of[blobCall, int]{}
	for _, op := range h.Ops {
		op.Key = fmt.Sprint("project", op.In.Project)
		keyed.Ops = append(keyed.Ops, op)
	}
	return keyed
}

func (h *blobHistory) String() string {
	var text strings.Builder
	for i, op := range h.Ops {
		fmt.Fprintf(&text, "op %d at %s: %v = %d, %v\n", i, op.Node, op.In, op.Out, op.Outcome)
	}
	return text.String()
}
