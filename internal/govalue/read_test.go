package govalue

import (
	"testing"

	"pinyon/engine/history"
)

func TestReadCall(t *testing.T) {
	type call struct {
		op string
		n  int8
		by map[int]float64
	}
	want := call{"add", 3, map[int]float64{1: 2}}
	saved := must(NewCodec().Encode(&want))
	for text, ok := range map[string]bool{
		saved.Text(): true, `{"N":3,"by":{"1":2.0}}`: true, `[3,{"1":2}]`: true,
		`[3]`: false, `3`: false, `{"n":300}`: false, `{"n":null}`: false, `{"n":1.5}`: false, `{"by":{"1":"x"}}`: false,
	} {
		var got call
		if err := NewCodec().ReadCall("add", must(history.ParseValue(text)), &got); (err == nil) != ok || ok && !Equal(got, want) {
			t.Errorf("%s: got %v, %v", text, got, err)
		}
	}
}
