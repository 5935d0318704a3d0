package table

// A table with one timestamp for each row, or with none, does not show which operations overlapped. No times are
// invented for it: every operation is at time 0, and only the order within each process counts, as
// history.View.NoRealTime describes. A timestamp serves only to put the rows of each process in order.
//
// With --order file the user vouches that the rows ran one after the other, and their order becomes real time.

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
)

// readTimestamp appends the one timestamp of a row to r.timestamps, if the mapping has such a column.
func (r *tableReader) readTimestamp(row *tableRow) error {
	name := r.m.timestamp
	if name == "" {
		return nil
	}
	time, ok, err := r.time(row, name)
	if err == nil && !ok {
		err = r.fail(cell{line: int(row.line)}, name, "the row has no time")
	}
	r.timestamps = append(r.timestamps, time)
	return err
}

// orderByTime returns the indexes of n rows in the order of their times. Rows with equal times keep their order. But
// many logs list the latest row first, and those are reversed as a whole, ties included.
func orderByTime(n int, timeOf func(i int32) int64) (order []int32, isReversed bool) {
	order = algo.Identity(n)
	if isDescending(algo.Map(order, timeOf)) {
		slices.Reverse(order)
		return order, true
	}
	algo.Sort32StableFunc(order, func(a, b int32) int { return cmp.Compare(timeOf(a), timeOf(b)) })
	return order, false
}

// orderByTimestamps sorts the rows in r.x by their timestamps.
func (r *tableReader) orderByTimestamps() {
	if r.m.timestamp == "" {
		return
	}
	if r.rep.Order != history.ByLine {
		r.rep.Warn("the rows have one time each, which orders the rows of a process but does not show real time; " +
			"for that, map invoke= and return=, or use --order file if no operations overlapped")
	}
	if slices.IsSorted(r.timestamps) {
		return
	}
	order, isReversed := orderByTime(len(r.timestamps), func(i int32) int64 { return r.timestamps[i] })
	if !isReversed {
		r.warnIfRowsDisagree()
	}
	old := r.x
	r.x = &ingest.Intervals{Src: r.src.Source, H: history.NewRaw(len(order))}
	for _, i := range order {
		op := old.H.Op(int(i))
		r.x.Add(old.Names[op.Process], op, old.H.Origins[i].Line)
		// add does not copy Refused, which marks a failure that carries no error and so may be the store's
		// refusal.
		r.x.H.Origins[r.x.H.Len()-1].Refused = old.H.Origins[i].Refused
	}
	if r.txns != nil {
		r.txns.rows = algo.Map(order, func(i int32) statementRow { return r.txns.rows[i] })
	}
}

// setRows sets the event numbers of an operation that spans the rows first to last, as if each row were two
// events. Seq numbers the call, and DoneSeq the return. DoneSeq stays negative if there is no return.
func setRows(origin *history.Origin, first, last int) {
	origin.Seq = int32(2 * first)
	if origin.DoneSeq >= 0 {
		origin.DoneSeq = int32(2*last + 1)
	}
}

// useRowOrder makes the positions of the rows the times of the operations, if --order file asks for that.
func (r *tableReader) useRowOrder(h *history.Raw) {
	if r.rep.Order != history.ByLine {
		return
	}
	r.rep.Warn("the table has no intervals; with --order file, each row is assumed to end before the next one starts")
	for i := range h.Len() {
		origin := &h.Origins[i]
		// For a log of statements, joinStatements has called setRows already.
		if r.txns == nil {
			setRows(origin, i, i)
		}
		h.SetTimes(i, int64(origin.Seq), int64(origin.DoneSeq))
	}
}

// warnIfRowsDisagree tells the user if the timestamps change the order of some process's rows.
func (r *tableReader) warnIfRowsDisagree() {
	latest := map[int]int64{}
	for i, time := range r.timestamps {
		process := r.x.H.Process(i)
		if before, seen := latest[process]; seen && time < before {
			r.rep.WarnMayAccuse("line %d has an earlier time than the previous row of its process; the times decide "+
				"the order, so leave %s= out of the mapping if the clock stepped back",
				r.x.H.Origins[i].Line, r.m.timestamp)
			return
		}
		latest[process] = time
	}
}
