package importers

import "testing"

func TestPlainMapsEqualGeneralOnes(t *testing.T) {
	for m, plain := range map[string]bool{
		`{}`: true, `{10 [[1 2]], 9 []}`: true, `{"b" 1, "a" [[1 :x]]}`: true, `{:a nil "a" 1}`: true,
		`{"$kw" "a"}`: false, `{1 2 1 3}`: false, `{1}`: false, `{1 [[{}]]}`: false, `{1 [[2`: false,
	} {
		text := "[[:poll " + m + "] 1]"
		got, _ := newEDN(text).plainLiteral()
		if want, _ := newEDN(text).value(1); (got != "") != plain || plain && got != want.Literal() {
			t.Errorf("%s: got %s, want %s", text, got, want.Text())
		}
	}
}
