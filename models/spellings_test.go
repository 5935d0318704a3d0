package models_test

import (
	"testing"

	"pinyon/engine/history"
	"pinyon/models"
)

func TestPutIfAbsent(t *testing.T) {
	for _, model := range []string{"kv", "cas-register"} {
		expect(t, [][3]string{
			{model, "0 put-if-absent 5; 1 put-if-absent 6 > false; 0 read nil > 5", "consistent"},
			{model, "0 put-if-absent 5; 1 putIfAbsent 6 > true", "violation"},
			{model, "0 put-if-absent 0; 1 put-if-absent 0", "violation"},
			{model, "0 setnx 5 > 1; 1 SETNX 6 > 0; 1 set-nx 7 > nil; 0 read nil > 5", "consistent"},
			{model, "0 setnx 5 > \"OK\"; 1 setnx 6 > 1", "violation"},
			{model, "0 setnx 5 > 0", "violation"},
			{model, "0 setnx 5 > :info; 1 setnx 6 > 0", "consistent"},
			{model, "0 put-if-absent 5 > 7", "whether it was stored"},
			{model, "0 put-if-absent 5 > nil", "whether it was stored"},
		})
	}
}

// The readers of files must know every such name for --fail-cas to apply to it.
func TestConditionalNames(t *testing.T) {
	e, _ := models.Lookup("cas-register")
	for _, o := range e.Ops {
		for _, f := range append(o.Aliases, o.F) {
			if want := o.F != "read" && o.F != "write"; history.IsConditional(f) != want {
				t.Errorf("%s: want conditional to be %v", f, want)
			}
		}
	}
}

func TestBankBalances(t *testing.T) {
	const move = "1 transfer {:from 0 :to 1 :amount 3}"
	expect(t, [][3]string{
		{"bank", move + "; 0 read nil > {0 7, 1 3}; " + move + "; 0 read nil > {0 4, 1 6}", "consistent"},
		{"bank", move + "; 0 read nil > {0 7, 1 3}; " + move + "; 0 read nil > {0 7, 1 3}", "violation"},
		{"bank", move + "; 0 read nil > {0 7, 1 3}", "vacuous"},
		{"bank", move + " > :info; 0 read nil > {0 7, 1 3}; 0 read nil > {0 4, 1 6}", "consistent"},
		{"bank", move + " > :fail; 0 read nil > {0 7, 1 3}; 0 read nil > {0 4, 1 6}", "violation"},
		{"bank", "0 read nil > {0 nil, 1 3}", "violation"},
		{"bank:nonnegative", move + "; 0 read nil > {0 -1, 1 3}", "violation"},
		{"bank", "0 read nil > [10 10]; " + move + "; 0 read nil > (7 13)", "consistent"},
		{"bank", "0 read nil > [10 10]; " + move + "; 0 read nil > [13 7]", "violation"},
		{"bank", "0 read nil > [[1 10] [0 9]]; " + move + "; 0 read nil > [{:id 0 :balance 6} {:id 1 :balance 13}]", "consistent"},
		{"bank", "0 read nil > [10 10]; 1 transfer {:from 1 :to 2 :amount 3}; 0 read nil > [7 13]", "list the accounts 0 to 1"},
		{"bank", "0 read [1 nil] > [1 {0 5}]; 0 read [2 nil] > [2 {0 6}]; 0 read [2 nil] > [2 {0 6}]", "consistent"},
	})
}
