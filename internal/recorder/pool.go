package recorder

// This file lets the stress tester test a pool of resources, such as connections (pinyon.StressPool). Each step
// gets a resource and puts it back. The model checks that no resource is in use twice at once, and that no more
// are in use than the pool's size. Unlike the other built-in tests, it uses a model in Go, which is defined here.

import (
	"errors"
	"fmt"
	"slices"
	"sync"

	"pinyon/engine/spec"
)

// A Pool is a pinyon.Pool with its resources converted to the type any.
type Pool struct {
	Get, TryGet func() (resource any, ok bool)
	Put         func(resource any)
	Close       func() error
	// Size is the most resources that may be in use at once, or 0 for no limit.
	Size int
	// Seen numbers the resources for the history.
	Seen *Resources
}

// Resources numbers the resources of one round from 1, in the order in which they first appear.
type Resources struct {
	mu   sync.Mutex
	list []any
}

func (r *Resources) number(resource any) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	if i := slices.Index(r.list, resource); i >= 0 {
		return i + 1
	}
	r.list = append(r.list, resource)
	return len(r.list)
}

// poolCall is an input of poolModel. The output is the number of the resource that the call got, or 0.
type poolCall struct {
	Op       string // Get, TryGet or Put
	Resource int    // of a Put
}

// poolModel gives each resource to one caller at a time, and at most size resources at once unless size is 0. Its
// state is the sorted list of the resources in use. A TryGet may always be refused. In the model's functions, out
// is nil if the result is unknown. ReadOnly says which calls leave the state unchanged, and Refusable which
// results could have been wrong. With NamesAnomalies, the text of Why before the colon is the name of the anomaly.
func poolModel(size int) spec.Model[[]int, poolCall, int] {
	gotResource := func(_ poolCall, out *int) bool { return out != nil && *out != 0 }
	return spec.Model[[]int, poolCall, int]{
		Name: "pool",
		Step: func(inUse []int, in poolCall, out *int) ([]int, bool) {
			if in.Op == "Put" {
				return slices.DeleteFunc(slices.Clone(inUse), func(r int) bool { return r == in.Resource }), true
			}
			if !gotResource(in, out) {
				return inUse, true
			}
			at, taken := slices.BinarySearch(inUse, *out)
			return slices.Insert(slices.Clone(inUse), at, *out), !taken && (size == 0 || len(inUse) < size)
		},
		ReadOnly:       func(in poolCall, out *int) bool { return in.Op != "Put" && !gotResource(in, out) },
		Refusable:      gotResource,
		Text:           poolText,
		Describe:       func(inUse []int) string { return fmt.Sprint("resources in use: ", inUse) },
		NamesAnomalies: true,
		Why: func(inUse []int, in poolCall, out *int) string {
			if gotResource(in, out) && slices.Contains(inUse, *out) {
				return fmt.Sprintf("resource lent twice: resource %d is still in use", *out)
			}
			return fmt.Sprintf("too many resources: Pool.Size is %d, and that many are in use", size)
		},
	}
}

func poolText(in poolCall, out *int) string {
	switch {
	case in.Op == "Put":
		return fmt.Sprintf("Put(resource %d)", in.Resource)
	case out == nil:
		return in.Op + "()"
	case *out == 0:
		return in.Op + "() = refused"
	}
	return fmt.Sprintf("%s() = resource %d", in.Op, *out)
}

// PoolSpec returns the ObjectSpec of a pool. first is an example that shows which functions the pools have, and
// next makes the *Pool of each round.
func PoolSpec(first *Pool, next func() (any, func() error)) ObjectSpec {
	// The cache of verdicts compares custom inputs by their addresses. So all rounds must use the same Op
	// for the Put of a given resource.
	var puts sync.Map
	putOp := func(number int) *Op {
		op, ok := puts.Load(number)
		if !ok {
			op, _ = puts.LoadOrStore(number, &Op{F: "Put", customIn: &poolCall{Op: "Put", Resource: number}})
		}
		return op.(*Op)
	}
	getAndPut := func(name string, offered bool, get func(*Pool) (any, bool)) StepKind {
		getOp := &Op{F: name, customIn: &poolCall{Op: name}}
		step := Step{Run: func(object any, c *Caller) {
			pool := object.(*Pool)
			var resource any
			var number int
			// record makes the call and logs it. It is Caller.Do for a result that need not be a history.Value.
			_, _ = c.record(getOp, func() (result, error) {
				if got, ok := get(pool); ok {
					resource = got
					number = pool.Seen.number(got)
				}
				return result{customOut: &number}, nil
			})
			if number == 0 {
				return
			}
			c.Pause()
			_, _ = c.record(putOp(number), func() (result, error) {
				pool.Put(resource)
				return result{customOut: new(int)}, nil
			})
		}}
		return StepKind{Name: name, Implemented: offered, HasResult: true, Generate: func(*Generator) Step { return step }}
	}
	objectSpec := ObjectSpec{
		// customModel and customStressModel adapt a Go model, first to the recorder and then to the stress tester.
		custom:     customStressModel[[]int, poolCall, int]{custom: newCustomModel(poolModel(first.Size))},
		New:        next,
		WhyVacuous: "every TryGet was refused",
	}
	objectSpec.StepKinds = func(any) []StepKind {
		return []StepKind{
			getAndPut("Get", first.Get != nil, func(p *Pool) (any, bool) { return p.Get() }),
			getAndPut("TryGet", first.TryGet != nil, func(p *Pool) (any, bool) { return p.TryGet() }),
		}
	}
	if first.Put == nil {
		objectSpec.Err = errors.New("Pool.Put must be set, because each goroutine gives back the resources that it got")
	} else if first.Size < 0 {
		objectSpec.Err = errors.New("Pool.Size must not be negative")
	}
	return objectSpec
}
