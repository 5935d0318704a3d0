package table

import (
	"strings"
	"testing"
)

// TestMappingTextNamesEverything: the text of the grammar and the program agree.
func TestMappingTextNamesEverything(t *testing.T) {
	for _, name := range mappingColumns {
		if !strings.Contains(MappingText, "\n    "+name) && name != "out" {
			t.Errorf("%s is not described", name)
		}
	}
	for name, words := range mappingWords {
		if !strings.Contains(MappingText, "\n    "+name+" ") || !strings.Contains(MappingText, "["+orNoneWord(words)+"]") {
			t.Errorf("%s is not described with its words %v", name, words)
		}
	}
}

func orNoneWord(words []string) string {
	if len(words) == 0 {
		return "none"
	}
	return strings.Join(words, ", ")
}
