package page

// This file compares the handwritten JSON of pack.go with that of encoding/json.

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"math/rand/v2"
	"reflect"
	"testing"

	"pinyon/engine/history"
)

// fillAtRandom gives about half of the exported fields within v a value other than zero. It finds them by reflection,
// and so also fills a field that pack.go does not know yet.
func fillAtRandom(v reflect.Value, random *rand.Rand) {
	texts := []string{"put 1", `say "hi"`, `a\b`, "</script>", "two\nlines", "größer…", "\xff"}
	switch {
	case v.Type() == reflect.TypeFor[span]():
		ends := []int64{-3, 1 << 60, history.Never}
		v.Set(reflect.ValueOf(span{from: random.Int64N(100), to: ends[random.IntN(len(ends))]}))
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			if random.IntN(2) == 0 {
				fillAtRandom(v.Field(i), random)
			}
		}
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fillAtRandom(v.Elem(), random)
	case v.Kind() == reflect.Slice:
		length := random.IntN(4)
		v.Set(reflect.MakeSlice(v.Type(), length, length))
		for i := range length {
			fillAtRandom(v.Index(i), random)
		}
	case v.Kind() == reflect.String:
		v.SetString(texts[random.IntN(len(texts))])
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.CanFloat():
		v.SetFloat(float64(random.IntN(1e9)) / 1000)
	default:
		v.SetInt(random.Int64N(2000) - 1000)
	}
}

func TestPackedDataIsItsJSON(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	d := &data{Total: 7, Ops: make([]op, 500), Edges: make([]opEdge, 500)}
	for i := range d.Ops {
		fillAtRandom(reflect.ValueOf(&d.Ops[i]).Elem(), random)
		fillAtRandom(reflect.ValueOf(&d.Edges[i]).Elem(), random)
	}
	steps := make([]step, 500)
	for i := range steps {
		fillAtRandom(reflect.ValueOf(&steps[i]).Elem(), random)
	}
	d.Scenes = []scene{
		{Key: "a", Focus: 3, Order: &stepping{Title: "an order", Skipped: 1, Total: 501, Steps: steps}},
		{Key: "b", Focus: -1},
	}
	packed, err := d.packed()
	if err != nil {
		t.Fatal(err)
	}
	unpacked, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	plain, err := json.Marshal(d)
	if err != nil {
		t.Fatal(err)
	}
	decode := func(r io.Reader) (fields map[string]any) {
		decoder := json.NewDecoder(r)
		decoder.UseNumber() // no float64 can hold 1e999
		if err := decoder.Decode(&fields); err != nil {
			t.Fatal(err)
		}
		return fields
	}
	got := decode(unpacked)
	for name, want := range decode(bytes.NewReader(plain)) {
		if !reflect.DeepEqual(got[name], want) {
			t.Errorf("the field %s differs from what encoding/json writes", name)
		}
	}
}

func TestOnlyRepeatedTextsAreOmitted(t *testing.T) {
	steps := []step{{At: 1, Text: "get = 1"}, {At: 0, Text: "put 1, pending"}}
	d := &data{Ops: []op{{Text: "put 1"}, {Text: "get = 1"}}, Scenes: []scene{{}, {Order: &stepping{Steps: steps}}}}
	d.omitRepeatedTexts()
	if steps[0].Text != "" || steps[1].Text != "put 1, pending" {
		t.Errorf("the steps have the texts %q and %q", steps[0].Text, steps[1].Text)
	}
}
