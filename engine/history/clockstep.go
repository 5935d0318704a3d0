package history

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"pinyon/internal/algo"
)

// AbsorbClockSteps repairs the processes of h whose clock stepped back by at
// most Header.ClockError.All, and returns a notice if there were any. Call it
// before Validate, which rejects such times. A typed history needs no call.
//
// Each time is raised to the latest one that its process had already recorded.
// That adds no false order: the process really was past that earlier event. If a
// step leaves it open which of two operations was issued first, the second moves
// to a process of its own, of the same client, so that neither order is assumed.
func AbsorbClockSteps(h *Raw) (notice string) {
	s := absorbClockSteps(&h.About, &h.calls)
	if s.changed == 0 {
		return ""
	}
	notice = fmt.Sprintf("a client's clock stepped back within the clock error, e.g. at %s; operations adjusted: %d", h.Where(s.example), s.changed)
	if s.detached > 0 {
		notice += fmt.Sprintf(", of which %d were checked without session order, which the step made ambiguous",
			s.detached)
	}
	return notice
}

// stepper is one run of AbsorbClockSteps.
type stepper struct {
	siblings
	slack                      int64
	changed, detached, example int
}

func absorbClockSteps(about *About, c *calls) *stepper {
	s := &stepper{siblings: siblings{recording: recording{about, c}}, slack: about.Header.ClockError.All}
	if s.slack <= 0 || s.slack > MaxTime || about.Header.ClockError.ByNode != nil || about.Order != ByTime ||
		s.inTurn() && s.intervals() == nil || s.lengths() != nil || s.ranges() != nil {
		return s
	}
	byProcess := algo.GroupIndexes(c.process.count, c.process.code)
	for _, listed := range byProcess.NonEmpty() {
		if s.fits(listed, 0) {
			continue
		}
		byTime := slices.Clone(listed)
		algo.Sort32StableFunc(byTime, func(a, b int32) int { return cmp.Compare(s.middle(a), s.middle(b)) })
		consistent := s.fits(byTime, 0)
		switch {
		case s.fits(listed, s.slack) && (!consistent || s.logged(listed[0])):
			s.repair(listed, true)
		case !consistent && s.fits(byTime, s.slack):
			s.repair(byTime, false)
		}
	}
	return s
}

// middle is twice the midpoint of an operation. Of two operations, taking the one
// with the earlier midpoint first needs the smaller clock step.
func (s *stepper) middle(i int32) int64 {
	if s.outcome[i] == Info {
		return Never
	}
	return s.invoke[i] + s.ret[i]
}

// logged reports whether the position of operation i may reflect when it was
// issued. Native operation lines and Go slices are in any order by definition.
func (s *stepper) logged(i int32) bool {
	return s.Origins != nil && (s.Format != "native" && s.Format != "" || s.Origins[i].Line != s.Origins[i].DoneLine)
}

// fits reports whether one client can have issued ops in this order, with a clock
// that is never more than slack behind a time it has shown.
func (s *stepper) fits(ops []int32, slack int64) bool {
	latest := int64(-MaxTime)
	for _, i := range ops {
		for _, t := range [...]int64{s.invoke[i], s.ret[i]} {
			if t < latest-slack {
				return false
			}
			latest = max(latest, t)
		}
	}
	return true
}

// repair makes the times of ops run forwards. An operation stays behind its
// predecessor if the reverse would need too large a step, or if the listed order,
// the calls and the returns all agree.
func (s *stepper) repair(ops []int32, listed bool) {
	lastCall, lastRet := int64(-MaxTime), int64(-MaxTime)
	for k, i := range ops {
		call, ret := s.invoke[i], s.ret[i]
		certain := k == 0 || ret > lastCall+s.slack || listed && call >= lastCall && ret >= lastRet
		if certain {
			s.invoke[i] = max(call, lastCall, lastRet)
			lastCall, lastRet = max(lastCall, call), max(lastRet, ret)
		} else {
			s.detach(i)
		}
		s.ret[i] = max(ret, s.invoke[i])
		if !certain || s.invoke[i] != call || s.ret[i] != ret {
			s.changed, s.example = s.changed+1, int(i)
		}
	}
}

// detach gives operation i a new process of the same client.
func (s *stepper) detach(i int32) {
	s.detached++
	s.process.code[i] = s.sibling(s.process.code[i], "~"+strconv.Itoa(s.detached))
	s.KeepOutOfSession(s.process.numberOf(s.process.code[i]))
}

// siblings adds processes to a history.
type siblings struct {
	recording
	taken map[Value]bool // process names; nil until a new one is needed
}

// sibling returns the code of a new process of the same client as old, named after it.
func (s *siblings) sibling(old int32, suffix string) int32 {
	if s.taken == nil {
		s.ownNames()
	}
	label := s.Processes[old].Label() + suffix
	for s.taken[String(label)] {
		label += "'"
	}
	s.Processes, s.Clients = append(s.Processes, String(label)), append(s.Clients, s.Clients[old])
	return s.process.codeOf(len(s.Processes) - 1)
}

// ownNames numbers the processes by their codes and lists their names and
// clients in new slices, which can then grow.
func (s *siblings) ownNames() {
	s.taken = map[Value]bool{}
	names, clients := make([]Value, s.process.count), make([]Value, s.process.count)
	for _, code := range s.process.code {
		if p := s.process.numberOf(code); names[code] == Absent {
			names[code], clients[code] = s.ProcessValue(p), s.ClientOf(p)
			s.taken[names[code]] = true
		}
	}
	s.Processes, s.Clients = names, clients
	s.process = processes{code: s.process.code, count: s.process.count}
}
