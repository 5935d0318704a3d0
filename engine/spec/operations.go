package spec

import (
	"cmp"
	"reflect"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// Operations gives the operations of a View, by position, in the types of a model.
type Operations[In, Out any] interface {
	// Decode stores the input of operation i and what it returned, and reports
	// whether that is known: it was answered, and its output recorded. It may be
	// called from several goroutines at once.
	Decode(i int32, in *In, out *Out) (known bool, err error)
}

// Decoded are Operations that are in these types already.
type Decoded[In, Out any] struct {
	In    []In
	Out   []Out
	Known []bool
}

// Decode implements Operations.
func (d *Decoded[In, Out]) Decode(i int32, in *In, out *Out) (known bool, err error) {
	*in, *out = d.In[i], d.Out[i]
	return d.Known[i], nil
}

// rows hold decoded operations.
type rows struct {
	known []bool
	slots func(row int32) call // the variables of a row, the output too
}

// at returns the operation in a row.
func (r *rows) at(row int32) call { return r.slots(row).answered(r.known[row]) }

// answered returns c, without its output unless that is known.
func (c call) answered(known bool) call {
	if !known {
		c.out = nil
	}
	return c
}

// rowsByKey gives each operation a row, such that those of one key are adjacent.
// Keys are checked one by one, and would otherwise miss the cache at every step.
func rowsByKey(v *history.View) []int32 {
	row := make([]int32, v.N)
	for at, op := range algo.GroupIndexes(len(v.KeyName), v.Key).All {
		row[op] = int32(at)
	}
	return row
}

// decode decodes all operations for good, if they are not.
func (e *erased) decode() error {
	if e.decoded.Load() != nil {
		return nil
	}
	d := e.from.newRows(e.whole.N)
	for i := range int32(e.whole.N) {
		var err error
		if d.known[i], err = e.from.decode(i, d.slots(i)); err != nil {
			return err
		}
	}
	e.decoded.Store(d)
	return nil
}

// at returns operation i of the whole View. Where the operations were not decoded for
// good, it is decoded into lent, and valid until the next call with that.
func (e *erased) at(i int32, lent *call) call {
	if d := e.decoded.Load(); d != nil {
		if e.row != nil {
			i = e.row[i]
		}
		return d.at(i)
	}
	// A fast path takes one pass and a few more looks. Beyond that, many will follow.
	if e.lends.Add(1) == int64(e.whole.N+e.whole.N/8)+1 {
		_ = e.decode() // they made sense in survey
	}
	if lent.in == nil {
		*lent = e.from.newVariables()
	}
	known, _ := e.from.decode(i, *lent)
	return lent.answered(known)
}

// newVariables returns room for one operation.
func (s *source) newVariables() call {
	return call{reflect.New(s.in).Interface(), reflect.New(s.out).Interface()}
}

// survey looks at every operation once: it makes sense, may be a read, and may have
// returned something. What each finds and leaves is noted in passing where that is
// likely to decide; with several keys, the operations themselves are kept.
func (e *erased) survey(v *history.View) (constrained int, err error) {
	v.OnDemand = e.model.keyed != nil
	if e.model.readOnly != nil {
		v.Read, v.Idle = make([]bool, v.N), make([]bool, v.N)
		v.Rewrite = make([]bool, v.N)
		defer func() {
			if !slices.Contains(v.Rewrite, true) {
				v.Rewrite = nil
			}
		}()
	}
	var values *valueColumns
	if e.model.values != nil && e.model.texts.Piece == nil && len(v.KeyName) <= 1 {
		values = newValueColumns(v.N)
		e.values.Store(values)
	}
	if d := e.decoded.Load(); d != nil { // and not from what it was made of again
		return e.surveyRange(0, v.N, values, func(i int32) (call, error) { return d.at(i), nil })
	}
	if len(v.KeyName) <= 1 {
		lent := e.from.newVariables()
		return e.surveyRange(0, v.N, values, func(i int32) (call, error) {
			known, err := e.from.decode(i, lent)
			return lent.answered(known), err
		})
	}
	kept := e.from.newRows(v.N)
	e.row = rowsByKey(v)
	defer e.decoded.Store(kept)
	keep := func(i int32) (c call, err error) {
		row := e.row[i]
		c = kept.slots(row)
		kept.known[row], err = e.from.decode(i, c)
		return c.answered(kept.known[row]), err
	}
	return sumInParallel(v.N, func(lo, hi int) (int, error) { return e.surveyRange(lo, hi, nil, keep) })
}

// surveyRange is survey for the positions in [lo, hi), which it gets from get. values
// may be nil.
func (e *erased) surveyRange(lo, hi int, values *valueColumns, get func(i int32) (call, error)) (constrained int, err error) {
	v, i := e.whole, int32(lo)
	defer e.failed(&i, &err)
	for ; i < int32(hi); i++ {
		c, err := get(i)
		if err != nil {
			return 0, err
		}
		if c.out != nil {
			constrained++
		}
		switch {
		case e.model.readOnly == nil || !e.model.readOnly(c):
		case v.Info[i]:
			v.Idle[i] = true
		case e.model.isRewrite(c):
			v.Rewrite[i] = true
		default:
			v.Read[i] = true
		}
		if values != nil {
			demands, writes := e.model.values(c)
			if !writes.isSet && v.IsRewrite(i) { // as in tokened.ask
				writes = demands
			}
			values.note(i, demands, writes, v.Read != nil && v.Read[i], c.out != nil)
		}
	}
	return constrained, nil
}

// minShare is the least number of operations that is worth a goroutine.
const minShare = 1 << 15

// sumInParallel splits [0, n) among the cores. It returns the sum of the results, and
// the error of the first range that has one.
func sumInParallel(n int, count func(lo, hi int) (int, error)) (int, error) {
	errs := make([]error, max(1, min(runtime.GOMAXPROCS(0), n/minShare)))
	var sum atomic.Int64
	work := func(k int) {
		part, err := count(n*k/len(errs), n*(k+1)/len(errs))
		sum.Add(int64(part))
		errs[k] = err
	}
	var wg sync.WaitGroup
	for k := 1; k < len(errs); k++ {
		wg.Go(func() { work(k) })
	}
	work(0)
	wg.Wait()
	return int(sum.Load()), cmp.Or(errs...)
}
