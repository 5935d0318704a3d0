package faultnet

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"pinyon/internal/faultkind"
)

// Way is a direction of a link, as seen from the end that opened its
// connections.
type Way uint8

// Forward: the bytes that From sends. Backward: the bytes that To answers.
const (
	Both Way = iota
	Forward
	Backward
)

var wayNames = [...]string{"both", "forward", "backward"}

func (w Way) String() string {
	if int(w) < len(wayNames) {
		return wayNames[w]
	}
	return fmt.Sprintf("Way(%d)", uint8(w))
}

// MarshalText implements encoding.TextMarshaler.
func (w Way) MarshalText() ([]byte, error) {
	if int(w) >= len(wayNames) {
		return nil, fmt.Errorf("invalid direction %v; expected %s", w, strings.Join(wayNames[:], ", "))
	}
	return []byte(w.String()), nil
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (w *Way) UnmarshalText(text []byte) error {
	i := slices.Index(wayNames[:], string(text))
	if i < 0 {
		return fmt.Errorf("way %q: expected %s", text, strings.Join(wayNames[:], ", "))
	}
	*w = Way(i)
	return nil
}

// Inside a proxy the two directions are indices: of the rules, of the pipes of
// a connection, and of the socket that a pipe reads from.
const (
	forward  = 0
	backward = 1
)

// sides lists the directions that w stands for.
func (w Way) sides() []int {
	switch w {
	case Forward:
		return []int{forward}
	case Backward:
		return []int{backward}
	}
	return []int{forward, backward}
}

// Rule says what a link does to the bytes of one direction, or of both. The
// zero value passes them on.
//
//   - pass: bytes go on as they come.
//   - delay: each chunk waits for Delay and a random part of Jitter more. Chunks
//     wait side by side and keep their order, so a long transfer loses Delay
//     once, not once a chunk. A proxy holds at most 256 MiB a connection and way.
//   - drop: silence. Bytes, ends of stream and resets are read, counted and
//     thrown away; new connections are accepted and stay silent, and reach To
//     only when the forward way drops nothing. A connection that lost something
//     cannot go on: it stays silent for as long as either way drops, and is then
//     reset at both ends.
//   - stall: what was read is held (up to 16 MiB a connection and way, then the
//     sender blocks) and delivered, in order and complete, once the rule changes
//     to one that lets it through.
//   - reset: connections end with RST at both ends, the existing ones now, new
//     ones as soon as they are accepted. The other way cannot be spared.
//   - refuse: a new dial is refused by the operating system (ECONNREFUSED),
//     whichever way the rule stands for; existing connections go on. A connection
//     that the operating system had taken but the proxy had not yet is reset.
//   - throttle: at most BytesPerSecond, over all connections of the link.
type Rule struct {
	Kind           Kind
	Delay, Jitter  time.Duration // of delay; neither negative, not both zero
	BytesPerSecond int64         // of throttle; at least 1
	Probability    float64       // that a fault of single packets hits a packet; above 0, and below 1
}

// check says what is wrong with r as the rule of a link.
func (r Rule) check() error {
	switch {
	case r.Kind.OnNodes():
		return fmt.Errorf("%s is a node fault; a link takes one of %s", r.Kind, joinKinds(linkKinds))
	case r.Kind != "" && !slices.Contains(linkKinds, r.Kind):
		return fmt.Errorf("unknown kind %q; expected one of %s", r.Kind, joinKinds(linkKinds))
	case r.Delay < 0 || r.Jitter < 0:
		return fmt.Errorf("%s: delay %v, jitter %v: expected non-negative durations", r.Kind, r.Delay, r.Jitter)
	case r.Kind == Delay && r.Delay == 0 && r.Jitter == 0:
		return fmt.Errorf("delay: delay and jitter are both 0; expected at least one to be positive")
	case r.Kind.takes(faultkind.Probability) && !(r.Probability > 0 && r.Probability < 1):
		return fmt.Errorf("%s: probability %v; expected a number between 0 and 1, such as 0.2", r.Kind, r.Probability)
	case !r.Kind.takes(faultkind.Probability) && r.Probability != 0:
		return fmt.Errorf("%s: takes no probability; expected it with loss, duplicate and reorder only", r.Kind)
	case (r.Kind == Reorder || r.Kind == SlowConnection) && (r.Delay == 0 || r.Jitter != 0):
		return fmt.Errorf("%s: delay %v, jitter %v; expected a positive delay, and no jitter", r.Kind, r.Delay, r.Jitter)
	case r.Delay != 0 && !r.Kind.takes(faultkind.Delay), r.Jitter != 0 && !r.Kind.takes(faultkind.Jitter):
		return fmt.Errorf("%s: takes neither delay nor jitter; only the kinds delay, reorder and "+
			"slow-connection take a delay, and only the kind delay takes jitter", r.Kind)
	case r.Kind.takes(faultkind.Rate) && r.BytesPerSecond < 1:
		return fmt.Errorf("throttle: %d bytes per second: expected at least 1", r.BytesPerSecond)
	case !r.Kind.takes(faultkind.Rate) && r.BytesPerSecond != 0:
		return fmt.Errorf("%s: takes no bytes per second; expected them with throttle only", r.Kind)
	}
	return nil
}

// holds tells whether nothing at all gets through under r, a dial included.
func (r Rule) holds() bool { return r.Kind == Drop || r.Kind == Stall }
