package spec

import (
	"cmp"
	"runtime"
	"sync"
	"sync/atomic"

	"pinyon/engine/history"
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

// at returns the input and the output in a row; the output is nil if it is not known.
func (d *Decoded[In, Out]) at(row int32) (in *In, out *Out) {
	if d.Known[row] {
		out = &d.Out[row]
	}
	return &d.In[row], out
}

func newDecoded[In, Out any](n int) *Decoded[In, Out] {
	return &Decoded[In, Out]{In: make([]In, n), Out: make([]Out, n), Known: make([]bool, n)}
}

// rowsByKey gives each operation a row, such that those of one key are adjacent.
// Keys are checked one by one, and would otherwise miss the cache at every step.
func rowsByKey(v *history.View) []int32 {
	next := make([]int32, len(v.KeyName)+1)
	for _, k := range v.Key {
		next[k+1]++
	}
	for k := range v.KeyName {
		next[k+1] += next[k]
	}
	row := make([]int32, v.N)
	for i, k := range v.Key {
		row[i] = next[k]
		next[k]++
	}
	return row
}

// decode decodes all operations for good, if they are not.
func (e *erased[S, In, Out]) decode() error {
	if e.decoded.Load() != nil {
		return nil
	}
	d := newDecoded[In, Out](e.whole.N)
	for i := range d.In {
		known, err := e.from.Decode(int32(i), &d.In[i], &d.Out[i])
		if err != nil {
			return err
		}
		d.Known[i] = known
	}
	e.decoded.Store(d)
	return nil
}

// lent is one operation that was decoded to look at it once.
type lent[In, Out any] struct {
	in  In
	out Out
}

// at returns the input of operation i of the whole View and what it returned; nil: not
// known. Where the operations were not decoded for good, both are valid until the next
// call with the same l.
func (e *erased[S, In, Out]) at(i int32, l *lent[In, Out]) (in *In, out *Out) {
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
	known, _ := e.from.Decode(i, &l.in, &l.out)
	if known {
		out = &l.out
	}
	return &l.in, out
}

// survey looks at every operation once: it makes sense, may be a read, and may have
// returned something. What each finds and leaves is noted in passing where that is
// likely to decide; with several keys, the operations themselves are kept.
func (e *erased[S, In, Out]) survey(v *history.View) (constrained int, err error) {
	if e.model.ReadOnly != nil {
		v.Read, v.Idle = make([]bool, v.N), make([]bool, v.N)
	}
	var values *valueColumns
	if e.model.Values != nil && e.model.Texts == nil && len(v.KeyName) <= 1 {
		values = newValueColumns(v.N)
		e.values.Store(values)
	}
	if d := e.decoded.Load(); d != nil { // and not from what it was made of again
		return e.surveyRange(d, 0, v.N, nil, values)
	}
	if len(v.KeyName) <= 1 {
		return e.surveyRange(e.from, 0, v.N, nil, values)
	}
	kept := newDecoded[In, Out](v.N)
	e.row = rowsByKey(v)
	defer e.decoded.Store(kept)
	return sumInParallel(v.N, func(lo, hi int) (int, error) { return e.surveyRange(e.from, lo, hi, kept, nil) })
}

// surveyRange is survey for the positions in [lo, hi). kept and values may be nil.
func (e *erased[S, In, Out]) surveyRange(from Operations[In, Out], lo, hi int, kept *Decoded[In, Out], values *valueColumns) (constrained int, err error) {
	v, i := e.whole, int32(lo)
	defer e.failed(&i, &err)
	var l lent[In, Out]
	for ; i < int32(hi); i++ {
		known, err := from.Decode(i, &l.in, &l.out)
		if err != nil {
			return 0, err
		}
		var out *Out
		if known {
			constrained++
			out = &l.out
		}
		if e.model.ReadOnly != nil {
			readOnly := e.model.ReadOnly(l.in, out)
			v.Read[i], v.Idle[i] = readOnly && !v.Info[i], readOnly && v.Info[i]
		}
		if kept != nil {
			row := e.row[i]
			kept.In[row], kept.Out[row], kept.Known[row] = l.in, l.out, known
		}
		if values != nil {
			values.note(i, e.model.Values(l.in, out), v.Read != nil && v.Read[i], known)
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
