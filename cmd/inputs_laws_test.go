package cmd

// These laws hold for every case of testdata/inputs/CASES.tsv.

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pinyon/cmd/internal/cli"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/effort"
)

// inputCases enters the directory of the cases, and returns the arguments of each.
func inputCases(t *testing.T) (cases [][]string) {
	t.Chdir("../testdata/inputs")
	for _, line := range linesOf(t, "CASES.tsv")[1:] {
		cases = append(cases, strings.Fields(strings.ReplaceAll(strings.Split(line, "\t")[2], "'", "")))
	}
	return cases
}

// stableOutput is what a script may rely on in the output of a check.
type stableOutput struct {
	Status int
	Files  []struct {
		Verdict  string
		Warnings []string `json:"warning_codes"`
		Notices  []string `json:"notice_codes"`
	}
}

func checkAsScript(args []string, flags ...string) (result stableOutput) {
	var out bytes.Buffer
	result.Status = execute(slices.Concat([]string{"check", "--json"}, args, flags), strings.NewReader(""), &out, io.Discard)
	_ = json.Unmarshal(out.Bytes(), &result) // there is no JSON after a mistake in the flags
	return result
}

func TestFewerStatesGiveTheSameStatusOrUnknown(t *testing.T) {
	effort.Slow(t)
	unknown := 0
	for _, args := range inputCases(t) {
		// The reference has the flag too, because some checks refuse it or warn of it.
		want := checkAsScript(args, "--max-states", "1000000000").Status
		for _, limit := range []string{"1", "2", "5", "15", "100"} {
			switch got := checkAsScript(args, "--max-states", limit).Status; got {
			case want:
			case cli.ExitUnknown:
				unknown++
			default:
				t.Errorf("%v: the exit status is %d, but %d with --max-states %s", args, want, got, limit)
			}
		}
	}
	if unknown < 30 {
		t.Errorf("the limits ended only %d checks", unknown)
	}
}

func TestNoStatusOrCodeDependsOnWording(t *testing.T) {
	effort.Slow(t)
	plain := remark.Reword
	defer func() { remark.Reword = plain }()
	seen := map[string]bool{}
	// Each case is also checked with one of these, to reach more kinds of remarks.
	variations := []string{
		"--max-staleness=1", "--oracle=applied-index", "--level=causal", "--pending-expires=1ns", "--level=all",
		"--require=complete", "--answer=*:*=ok", "--level=bounded-staleness:k=2",
	}
	cases := inputCases(t)
	for i, args := range cases {
		cases = append(cases, append(slices.Clip(args), variations[i%len(variations)], "--max-states=1000"))
	}
	for _, args := range cases {
		remark.Reword = plain
		want := checkAsScript(args)
		remark.Reword = func(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }
		if got := checkAsScript(args); !reflect.DeepEqual(got, want) {
			t.Errorf("%v: got %+v with scrambled sentences, and otherwise %+v", args, got, want)
		}
		for _, file := range want.Files {
			verdict, err := spec.ParseKind(file.Verdict) // a dry run has none
			for _, code := range slices.Concat(file.Warnings, file.Notices) {
				seen[code] = true
				if kind := remark.KindOf(code); kind == remark.Custom || err == nil && !kind.Verdicts.Include(verdict) {
					t.Errorf("%v: the verdict %s has a remark of the kind %s", args, file.Verdict, code)
				}
			}
		}
	}
	if t.Logf("%d of %d kinds were seen", len(seen), len(remark.Kinds())); len(seen) < 20 {
		t.Error("that is too few")
	}
}
