package analysis_test

import (
	"strings"
	"testing"
)

func TestCommittedOffsets(t *testing.T) {
	const twoPolled = "p send 1 0; p send 2 1; p send 3 2; c poll - [[0,1],[1,2]]; "
	checkFindings(t, "", [][3]string{
		{"stream", twoPolled + "c commit 2; c committed - 9", "violation; unexpected offset"},
		{"stream", twoPolled + "c committed - 3", "violation; unexpected offset"},
		{"stream", twoPolled + "c committed - 3; c commit 3", "unexpected offset"},
		{"stream", "c commit 5; c committed - 7", "violation; unexpected offset"},
		{"stream", twoPolled + "c commit 1; c committed - 2", "consistent; unrecorded commit"},
		{"stream", twoPolled + "d? poll; c committed - 3", "consistent; unrecorded commit"},
		{"stream", "c commit 5; d? commit 7; c committed - 7", "consistent$"},
		{"stream", "c commit 5; d! commit 7; c committed - 7", "violation"},
		{"stream", "c subscribe g; c commit 5; d committed - 5", "vacuous$"},
		{"stream", "c subscribe g; c commit 5; d subscribe h; d committed - 5", "violation"},
		{"stream", twoPolled + "c commit 3", "consistent; commit skips records: op 4 committed offset 3"},
		{"stream", twoPolled + "c commit 2", "consistent; unseen"},
		{"stream", twoPolled + "c seek 3; c commit 3", "consistent; unseen: nobody polled 1 acknowledged record"},
	})
}

func TestIDsAsOffsets(t *testing.T) {
	const sent = `p xadd 1 "17-9"; p xadd 2 "17-10"; p xadd 3 "18-0"; `
	checkFindings(t, "", [][3]string{
		{"stream", sent + `c xread 0 [["17-9",1],["17-10",2]]; c xread "17-10" [["18-0",3]]`, "consistent$"},
		{"stream", sent + `c poll "17-9" [["17-9",1],["17-10",2],["18-0",3]]`, "consistent$"},
		{"stream", sent + `c xread "17-9" [["18-0",3]]`, "sent 2 at offset 17-10, but nobody received it"},
		{"stream", sent + `c xread "17-10" ["17-9",1]`, "already past offset 17-10"},
		{"stream", sent + `c xread "$" []; p xadd 4 "19-0"; c xread "18-0" [["19-0",4]]`, "consistent"},
		{"stream", sent + `c xread 17 [["18-0",3]]`, "write every offset as an id"},
		{"stream", `p xadd 1 "17-1048576"; p xadd 2 "17-1048575"`, "violation"},
		{"stream", `p xadd 1 "17-9"; p xadd 2 "17:10"`, "error"},
		{"stream", `p xadd 1 "17-9"; c poll - [["17-9",1]]; c committed - "17-10"`, "consistent; unrecorded commit"},
		{"stream", `p xadd 1 "17-9"; c poll - [["17-9",1]]; c committed - "17-11"`, "violation; unexpected offset"},
	})
}

func TestOffsetsInOtherNotations(t *testing.T) {
	for _, ids := range [][3]string{
		{`"12:9"`, `"12:10"`, `"100:0"`},
		{`"12:9:-1"`, `"12:10:-1:0"`, `"12:10:-1:1"`},
		{`"0/FFF8"`, `"0/16B3748"`, `"1/0"`},
		{`"00000000000000090000"`, `"000000000000000a0000"`, `"00000000000000100000"`},
		{`"9223372036854775807"`, `9223372036854775808`, `"49590338271490256608559692538361571095921575989136588898"`},
	} {
		fill := strings.NewReplacer("A", ids[0], "B", ids[1], "C", ids[2]).Replace
		sent := fill("p send 1 A; p send 2 B; p send 3 C; ")
		lost := "sent 2 at offset " + strings.Trim(ids[1], `"`) + ", but nobody received it"
		checkFindings(t, "", [][3]string{
			{"stream", sent + fill("c poll - [[A,1],[B,2],[C,3]]"), "consistent$"},
			{"stream", sent + fill("c poll - [[A,1],[C,3]]"), lost},
			{"stream", sent + fill("c poll - [[A,1],[C,3],[B,2]]"), "reordered"},
			{"stream", fill("p send 1 B; p send 2 A"), "violation"},
		})
	}
}

func TestValuesInTheColumnOfOffsets(t *testing.T) {
	checkFindings(t, "table", [][3]string{
		{"stream", "p send 9 9; p send 4 4; c poll 9 [0,9]; c poll 4 [1,4]", "consistent$"},
		{"stream", "p send 9 9; p send 4 4; c poll 4 [0,4]; c poll 9 [1,9]", "violation; reordered"},
		{"stream", "p send 0 [0,0]; p send 1 [1,1]; p send 2 [2,2]; c poll 0 [0,0]; c poll 2 [2,2]", "violation; lost record"},
		{"stream", `p send a [null,"a"]; p send b [1,"b"]; c poll a [0,"a"]; c poll b [1,"b"]`, "consistent$"},
		{"stream", `p send a [0,"b"]`, "error"},
		{"stream", "p send 9 9; p send 4 4; c poll - [[0,9],[1,4]]", "only repeat the values"},
		{"stream", "p send 0 0; p send 1 1; p send 2 2; c poll - [[0,0],[2,2]]", "violation; lost record"},
	})
}
