package history

import "testing"

func TestReadable(t *testing.T) {
	for text, want := range map[string]string{
		`read [[{"$kw":"r"},0,null]] = [1,null]`:                         `read [[:r 0 nil]] = [1,null]`,
		`{"$map":[[{"$kw":"a"},{"$set":[1,2]}]]} and {"$sym":"b"}`:       `{:a #{1 2}} and b`,
		`{"k":{"$tag":["inst","2020"]}}, {"$ratio":[1,2]} {"$char":"x"}`: `{"k" #inst "2020"}, 1/2 \x`,
		`read = {1 [{"$kw":"a"},"b"] 3}`:                                 `read = {1 [:a "b"] 3}`,
		`cut off: [{"$kw":"a"},{"$kw`:                                    `cut off: [:a,{"$kw`,

		// A user's own text and objects stay as they are.
		String(`{"$kw":"a"}`).Label(): `"{\"$kw\":\"a\"}"`,
		`{"$gt":1,"$lt":5}`:           `{"$gt":1,"$lt":5}`,
		`[1,2] {"a":null}`:            `[1,2] {"a":null}`,
	} {
		if got := Readable(text); got != want {
			t.Errorf("Readable(%s) = %s, want %s", text, got, want)
		}
	}
}
