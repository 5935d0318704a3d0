package history

// This file supports asynchronous clients. The checks assume that a process has one call in flight at a time, so a
// process whose calls overlap is divided into several. For example, if process 7 makes the calls [0, 10], [5, 8]
// and [12, 14], the second becomes process 7/2.
//
// The work is done by siblings (clockstep.go), a helper that adds processes to a history. It embeds a recording
// (sessions.go), which reaches the history's columns (calls). Its method interval returns the call and return
// time of an operation, sibling makes a new process of the same client, and processName names a process by its code.
// process.code is the column with the process of each operation, and process.count is the number of codes.

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"pinyon/internal/algo"
)

// SplitAsync divides each process of h that has several calls in flight into processes that have only one. It
// changes h, and returns a notice if there was such a process. It is the meaning of --async. Call it before
// AbsorbClockSteps, which repairs the times of a process whose clock was set back, and would take an overlap for that.
//
// The new processes (7/2, 7/3, ...) belong to the same client. A call joins the idle process whose last operation
// returned most recently. So session order holds only between operations that did follow each other, and is kept
// where calls do not overlap.
func SplitAsync(h *Raw) (notices []string) {
	s := &siblings{recording: recording{About: &h.About, calls: &h.calls}}
	// lengths returns an error if the columns differ in length, which is left for Validate to report. inTurn is a
	// quick test that no process has overlapping calls.
	if s.lengths() != nil || s.inTurn() {
		return nil
	}
	byProcess := make([][]int, s.process.count)
	for i, p := range s.process.code {
		byProcess[p] = append(byProcess[p], i)
	}
	for _, ops := range byProcess {
		algo.SortStableFunc(ops, func(a, b int) int {
			callA, retA := s.interval(a)
			callB, retB := s.interval(b)
			return cmp.Or(cmp.Compare(callA, callB), cmp.Compare(retA, retB))
		})
		if !s.overlap(ops) {
			continue
		}
		if notices == nil {
			notices = []string{fmt.Sprintf("process %s has several calls in flight; such calls count as separate "+
				"processes of one client, without session order between them", s.processName(s.process.code[ops[0]]))}
		}
		s.assignProcesses(ops)
	}
	return notices
}

// overlap reports whether one of ops, which are sorted by call, is called while another is in flight.
func (s *siblings) overlap(ops []int) bool {
	for k := 1; k < len(ops); k++ {
		_, ret := s.interval(ops[k-1])
		if call, _ := s.interval(ops[k]); call < ret {
			return true
		}
	}
	return false
}

// assignProcesses gives each of ops, which are the operations of one process sorted by call, a process that is
// idle at its call. A return and a call at the same instant count as overlapping.
func (s *siblings) assignProcesses(ops []int) {
	ret := func(i int) int64 {
		call, ret := s.interval(i)
		return max(call, ret)
	}
	byReturn := slices.Clone(ops)
	algo.SortStableFunc(byReturn, func(a, b int) int { return cmp.Compare(ret(a), ret(b)) })
	original := s.process.code[ops[0]]
	// idle is a stack of the processes without a call in flight. The one that returned last is on top.
	idle := []int32{original}
	used := 1
	for _, i := range ops {
		// The processes of the operations that returned before this call become idle.
		for call, _ := s.interval(i); ret(byReturn[0]) < call; byReturn = byReturn[1:] {
			idle = append(idle, s.process.code[byReturn[0]])
		}
		if len(idle) == 0 {
			used++
			idle = append(idle, s.sibling(original, "/"+strconv.Itoa(used)))
		}
		s.process.code[i] = idle[len(idle)-1]
		idle = idle[:len(idle)-1]
	}
}
