package ondemand

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"testing"
)

// The classes of operations of a pointerProgram.
const (
	follow = iota // deletes the key that "head" names, and is illegal if that does not exist
	list          // sets "count" to the number of keys
)

// pointerProgram is a Program that notes what it is asked.
type pointerProgram struct {
	Program
	asked     []string
	announced []int // the sizes of the batches
}

func newPointerProgram(t *testing.T) *pointerProgram {
	p := &pointerProgram{}
	p.Table = NewTable(SplitObject(`{"head":"x","x":1,"y\"":2}`), nil)
	p.Class = func(op int32) int32 { return op % 2 }
	p.Announce = func(questions []Question) { p.announced = append(p.announced, len(questions)) }
	p.Ask = func(q Question) Reply {
		p.asked = append(p.asked, q.State)
		var state map[string]any
		if err := json.Unmarshal([]byte(q.State), &state); err != nil {
			t.Fatal(err)
		}
		target, hasHead := state["head"].(string)
		value, hasTarget := state[target]
		switch {
		case q.Op%2 == list && !q.HasAll:
			return Reply{NeedsAll: true}
		case q.Op%2 == list:
			return Reply{Next: []string{fmt.Sprintf(`{"count":%d}`, len(state))}}
		case !hasHead:
			return Reply{Need: []string{"head"}}
		case !hasTarget:
			return Reply{Need: []string{"head", target, target}}
		case value == nil:
			return Reply{Why: target + " is missing"}
		}
		return Reply{Next: []string{fmt.Sprintf(`{%q:null}`, target)}}
	}
	return p
}

// with returns the initial values, after the changes in a JSON object.
func (p *pointerProgram) with(changes string) Values {
	s := &Service{Table: p.Table}
	return s.ValuesIn(s.After(InitialState, p.parseChanges(changes)))
}

func (p *pointerProgram) text(step *Step) string {
	var read, next []string
	for _, key := range step.Read {
		read = append(read, p.Table.Name(key))
	}
	for _, c := range slices.Concat(step.Next...) {
		next = append(next, fmt.Sprint(p.Table.Name(c.Key), "=", p.Table.Value(c.Value)))
	}
	return fmt.Sprint(read, step.ReadsAll, next)
}

func TestAProgramIsAskedOnlyWhatIsNew(t *testing.T) {
	p := newPointerProgram(t)
	for _, c := range []struct {
		op            int32
		changes, want string
		asked         []string
	}{
		{follow, `{}`, "[head x] false [x=<nil>]", []string{`{}`, `{"head":"x"}`, `{"head":"x","x":1}`}},
		{follow + 2, `{"y\"":7}`, "[head x] false [x=<nil>]", nil},
		{follow, `{"x":5}`, "[head x] false [x=<nil>]", []string{`{"head":"x","x":5}`}},
		{follow, `{"head":"a"}`, "[head a] false []", []string{`{"head":"a"}`, `{"a":null,"head":"a"}`}},
		{follow, `{"head":"a","x":null}`, "[head a] false []", nil},
		{list, `{}`, "[] true [count=3]", []string{`{}`, `{"head":"x","x":1,"y\"":2}`}},
		{list, `{"x":null,"head":null}`, "[] true [count=1]", []string{`{"y\"":2}`}},
	} {
		p.asked = nil
		if got := p.text(p.Step(p.with(c.changes), c.op)); got != c.want || !slices.Equal(p.asked, c.asked) {
			t.Errorf("operation %d after %s: got %s by asking %v, want %s by %v",
				c.op, c.changes, got, p.asked, c.want, c.asked)
		}
	}
	if got := p.FinalReply(p.with(`{"head":"b"}`), follow).Why; got != "b is missing" {
		t.Errorf("the reason is %q", got)
	}
}

func TestPrefetchedStepsNeedNoQuestion(t *testing.T) {
	p := newPointerProgram(t)
	wants := map[string]string{
		`{}`:                 "[head x] false [x=<nil>]",
		`{"head":"a"}`:       "[head a] false []",
		`{"head":"b","b":0}`: "[head b] false [b=<nil>]",
	}
	var requests []Request
	for _, changes := range slices.Sorted(maps.Keys(wants)) {
		requests = append(requests, Request{Values: p.with(changes), Op: follow})
	}
	p.Prefetch(requests, func(ask func()) bool {
		ask()
		return true
	})
	if len(p.announced) == 0 || p.announced[0] != len(requests) {
		t.Errorf("the batches had the sizes %v", p.announced)
	}
	p.asked = nil
	for changes, want := range wants {
		if got := p.text(p.Step(p.with(changes), follow)); got != want || p.asked != nil {
			t.Errorf("after %s: got %s by asking %v, want %s", changes, got, p.asked, want)
		}
	}
}

func TestJoinObjectInvertsSplitObject(t *testing.T) {
	for _, object := range []string{`{}`, `{"":0}`, `{"a\"b":{"c":[1,null]},"d":"e,f"}`} {
		if got := JoinObject(SplitObject(object)); got != object {
			t.Errorf("%s became %s", object, got)
		}
	}
}
