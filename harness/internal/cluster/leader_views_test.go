package cluster

import (
	"strings"
	"testing"
)

func TestANodeLeadsIfItSaysSoOrCannotAnswer(t *testing.T) {
	for views, want := range map[string]string{
		"n2,n2,n2": "n2",
		"n1,n3,n3": "n1,n3",
		"n1,,":     "n1",
		",n1,n1":   "n1",
		",n1,n3":   "n3",
		"n2,n1,n1": "", // n1 has stepped down, and the others do not know yet
		",,":       "",
	} {
		got := leadersByViews([]string{"n1", "n2", "n3"}, strings.Split(views, ","))
		if strings.Join(got, ",") != want {
			t.Errorf("views %s: got %v, want %s", views, got, want)
		}
	}
}
