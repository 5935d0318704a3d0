package quote

import (
	"crypto/sha256"
	"fmt"
	"testing"
	"unicode"
)

func TestEveryCharacterIsQuotedAsUnderUnicode15(t *testing.T) {
	// This is the hash that the same loop gives with strconv.Quote of Go 1.26.
	const want = "5688bdb3b566ea93838f9f90a7b45ac34542cd41a48dbe16065100400504d0bd"
	hash := sha256.New()
	for r := range rune(unicode.MaxRune + 1) {
		hash.Write([]byte(Text("\xff" + string(r))))
	}
	if got := fmt.Sprintf("%x", hash.Sum(nil)); got != want {
		t.Errorf("the hash is %s, want %s", got, want)
	}
}
