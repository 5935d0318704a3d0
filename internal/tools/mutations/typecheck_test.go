package main

import (
	"strings"
	"testing"

	"pinyon/internal/testkit/effort"
)

func TestTypeCheckFindsMutantsThatDoNotCompile(t *testing.T) {
	root, err := moduleRoot()
	if err != nil {
		t.Fatal(err)
	}
	err = typeCheck(root, []mutation{
		subjectRow("sound", "*= 2", "*= 3", "TestAll"),
		subjectRow("type error", "*= 2", `*= "2"`, "TestAll"),
		subjectRow("syntax error", "*= 2", "*= (", "TestAll"),
		subjectRow("unused variable", "*= 2", "*= 2; unused := 1", "TestAll"),
	})
	if err == nil || strings.Contains(err.Error(), "sound") {
		t.Fatalf("want errors for all rows but the sound one, got %v", err)
	}
	for _, name := range []string{"type error", "syntax error", "unused variable"} {
		if !strings.Contains(err.Error(), name+" DOES NOT COMPILE") {
			t.Errorf("%s is not reported in:\n%v", name, err)
		}
	}
}

func TestEveryMutantCompiles(t *testing.T) {
	effort.Slow(t)
	root, mutations := wholeTable(t)
	if err := typeCheck(root, mutations); err != nil {
		t.Error(err)
	}
}
