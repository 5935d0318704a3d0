package workload

import (
	"strconv"

	"pinyon/engine/history"
)

// fields are those of a JSON object.
type fields map[string]history.Value

func object(f fields) history.Value {
	var members []history.Member
	for name, value := range f {
		members = append(members, history.Member{Key: history.String(name), Value: value})
	}
	v, _ := history.Object(members...) // the names differ
	return v
}

// KeyName is the name of a key: k0, k1, ...
func KeyName(i int) history.Value { return history.String("k" + strconv.Itoa(i)) }
