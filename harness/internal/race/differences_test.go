package race

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

func TestTheFieldsOfAnExample(t *testing.T) {
	for want, states := range map[string][]string{
		// Each order is ruled out by another item, also if the items have no names.
		`[].n: 1 1 0; [].n: 2 0 2`: {`[{"n":1},{"n":2}]`, `[{"n":1},{"n":0}]`, `[{"n":0},{"n":2}]`},
		`[name="b"].node.n: 1 2`: {
			`[{"node":{"name":"a","n":5}},{"node":{"name":"b","n":1}}]`, `[{"node":{"name":"b","n":2}},{"node":{"name":"a","n":5}}]`,
		},
		// The items sort differently in the last state, which is no difference of the list.
		`[name="parent"].closed: true true false; : 2 items: name="child", name="parent" 1 item: name="parent" ` +
			`2 items: name="child", name="parent"`: {
			`[{"closed":true,"name":"parent"},{"closed":null,"name":"child"}]`, `[{"closed":true,"name":"parent"}]`,
			`[{"closed":false,"name":"parent"},{"closed":null,"name":"child"}]`,
		},
	} {
		var rounds []*round
		for _, text := range states {
			read := &observation{Reply: Reply{Status: 200}}
			if err := json.Unmarshal([]byte(text), &read.Value); err != nil {
				t.Fatal(err)
			}
			rounds = append(rounds, &round{state: []*observation{read}})
		}
		found := tellingDifferences(rounds)
		for _, d := range found {
			row := d.place + ":"
			for _, value := range d.values {
				row += " " + show(value)
			}
			if !strings.Contains(want, row) {
				t.Errorf("%s: unexpected row %s", states, row)
			}
		}
		if len(found) != strings.Count(want, ";")+1 {
			t.Errorf("%s: got %s, want %s", states, fmt.Sprint(found), want)
		}
	}
}
