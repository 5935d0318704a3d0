package inflight

import (
	"fmt"
	"slices"
	"strconv"

	"pinyon/engine/history"
)

// showOp makes op pending, without subjecting it to the limit in head.
func showOp[In, Out any](op *history.Op[In, Out], head *history.Header) {
	op.Outcome = history.Info
	op.Return = history.Never
	op.NoOut = false
	if head.PendingExpires > 0 {
		op.Error = history.StillInFlight
	}
}

// Show hides the result of operation i of h, if it has one, and exempts the operation from the limit in h's
// header.
func Show(h *history.Raw, i int) {
	if h.Outcome(i) != history.Info {
		MakePending(h, i)
	}
	op := h.Op(i)
	showOp(&op, &h.Header)
	if h.Request(i) != history.Absent { // even without a limit, package retries must know that an answer may come
		op.Error = history.StillInFlight
	}
	h.Set(i, &op)
}

// ExemptOpenCalls applies Show to the calls of h that no line has completed.
func ExemptOpenCalls(h *history.Raw) {
	for i, origin := range h.Origins {
		if origin.DoneLine == 0 && h.Outcome(i) == history.Info {
			Show(h, i)
		}
	}
}

// Excerpt returns the operations ops of h, with their ids, and those of inFlight
// pending. Both are ascending indexes.
func Excerpt(h *history.Raw, ops, inFlight []int32) *history.Raw {
	part := history.NewRaw(len(ops))
	part.About = h.About
	part.Notes, part.IDs, part.Origins, part.Indexes, part.Parts = nil, nil, nil, nil, nil
	part.Processes = slices.Clip(h.Processes)
	last, spare := map[int]int32{}, max(len(h.Processes), len(h.Clients))
	for _, i := range ops {
		op := h.Op(int(i))
		if j, ok := last[op.Process]; !ok || h.Op(int(j)).Invoke <= op.Invoke {
			last[op.Process], spare = i, max(spare, op.Process+1)
		}
	}
	for _, i := range ops {
		op := h.Op(int(i))
		_, pending := slices.BinarySearch(inFlight, i)
		if pending {
			if op.Outcome != history.Info {
				showOp(&op, &h.Header)
			}
			if i != last[op.Process] { // a pending operation ends its process
				op.Process, spare = spare, spare+1
				if part.Processes != nil {
					part.Processes = append(part.Processes, history.String(fmt.Sprintf("op %d", h.ID(int(i)))))
				}
			}
		}
		part.Add(&op)
		part.IDs = append(part.IDs, h.ID(int(i)))
		if h.Origins != nil {
			part.Origins = append(part.Origins, h.Origins[i])
		}
	}
	return part
}

// FailedAsPending returns a copy of op, which is pending if op has failed.
func FailedAsPending[In, Out any](op history.Op[In, Out], head *history.Header) *history.Op[In, Out] {
	if op.Outcome == history.Fail {
		showOp(&op, head)
	}
	return &op
}

// MakePending turns operation i of h into a timeout. A pending operation must be the last of its process, so it
// moves to a new process of the same client. It loses its hints, but remains an attempt of its request.
func MakePending(h *history.Raw, i int) {
	request := h.Request(i)
	op := h.Op(i)
	client := h.ClientOf(op.Process)
	op.Outcome = history.Info
	op.Return = history.Never
	op.NoOut = false // "the result was not recorded" applies only to a completed operation
	op.Hints = nil
	op.Process = len(h.Processes)
	h.Processes = append(h.Processes, history.String(client.Label()+" (op "+strconv.FormatInt(h.ID(i), 10)+")"))
	_ = h.SetClient(op.Process, client) // this cannot fail for a new process
	h.Set(i, &op)
	h.SetRequest(i, request)
}
