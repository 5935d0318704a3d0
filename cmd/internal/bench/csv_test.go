package bench

import (
	"encoding/csv"
	"strings"
	"testing"
)

func TestCSVCellsAreNoFormulas(t *testing.T) {
	for text, want := range map[string]string{
		"=1+1": "'=1+1", "+1": "'+1", "-1": "'-1", "@a": "'@a", "\t=1": "'\t=1", " =1": "' =1",
		"a,=1": "a,=1", `a"b`: `a"b`, "k=3": "k=3",
	} {
		cells, err := csv.NewReader(strings.NewReader(csvText(text) + "," + csvWord(text))).Read()
		if err != nil || len(cells) != 2 || cells[0] != want || cells[1] != want {
			t.Errorf("%q is read back as %q (%v), want %q twice", text, cells, err, want)
		}
	}
	row := benchRow{ours: []measure{{}}}
	row.name = "=name"
	row.job.Level = "=level,=more"
	table, err := csv.NewReader(strings.NewReader(benchCSV([]benchRow{row}))).ReadAll()
	if err != nil || table[1][1] != "'=name" || table[1][3] != "'=level,=more" {
		t.Errorf("the table is read back as %q (%v)", table, err)
	}
}
