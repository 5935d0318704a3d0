package follow

// A call that stays in flight for too long is taken to have timed out (stream.isOverdue), and may then be discarded.
// This file remembers such calls, because a completion that comes after all cannot be parsed without its call.

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"pinyon/engine/history"
)

// callID is what a call and its completion have in common.
type callID struct {
	file int32
	id   int64
}

// identify returns the call that l makes or completes, and the outcome that it states, if any.
func (l *line) identify() (call callID, outcome string) {
	var fields struct {
		ID      int64
		Outcome string
	}
	_ = json.Unmarshal([]byte(l.text), &fields) // the parser has accepted the line
	return callID{file: l.file, id: fields.ID}, fields.Outcome
}

// statesID reports whether l has the field id.
func (l *line) statesID() bool {
	if !strings.Contains(l.text, `"id"`) {
		return false
	}
	var fields struct{ ID *int64 }
	_ = json.Unmarshal([]byte(l.text), &fields) // the parser has accepted the line
	return fields.ID != nil
}

// noteOverdue remembers a call that is taken to have timed out.
func (s *stream) noteOverdue(call *line) {
	if !call.overdue {
		call.overdue = true
		id, _ := call.identify()
		s.overdueCalls[id] = call.detached()
	}
}

// mendMissingCall reports whether the parser's error is about the completion of an overdue call that has left the
// window. If so, it removes the cause of that error.
func (s *stream) mendMissingCall(err error) bool {
	e, ok := errors.AsType[*history.Error](err)
	if !ok || !e.NoCall {
		return false
	}
	at := slices.IndexFunc(s.lines, func(l line) bool {
		return l.number == int64(e.Line) && s.files[l.file].path == e.Path
	})
	if at < 0 {
		return false
	}
	id, outcome := s.lines[at].identify()
	call, ok := s.overdueCalls[id]
	if !ok {
		return false
	}
	delete(s.overdueCalls, id)
	if outcome == history.Info.String() { // the line only confirms what was assumed
		s.lines = slices.Delete(s.lines, at, at+1)
		return true
	}
	// The stream may still have the call somewhere, and must end up with one copy.
	isCall := func(l line) bool { return l.linePos == call.linePos }
	s.restoreKeys([]*keyState{call.key})
	call.key.consumed = slices.DeleteFunc(call.key.consumed, isCall)
	s.lines = append(slices.DeleteFunc(s.lines, isCall), call)
	return true
}
