package importers

import (
	"testing"

	"pinyon/engine/history/importers/internal/ingest"
)

func TestPlainMapsEqualGeneralOnes(t *testing.T) {
	for m, plain := range map[string]bool{
		`{}`: true, `{10 [[1 2]], 9 []}`: true, `{"b" 1, "a" [[1 :x]]}`: true, `{:a nil "a" 1}`: true,
		`{"$kw" "a"}`: false, `{1 2 1 3}`: false, `{1}`: false, `{1 [[{}]]}`: false, `{1 [[2`: false,
	} {
		text := "[[:poll " + m + "] 1]"
		got, _ := ingest.NewEDN(text).PlainLiteral()
		if want, _ := ingest.NewEDN(text).Value(1); (got != "") != plain || plain && got != want.Literal() {
			t.Errorf("%s: got %s, want %s", text, got, want.Text())
		}
	}
}
