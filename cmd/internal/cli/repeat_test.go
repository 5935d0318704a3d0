package cli

import (
	"slices"
	"testing"

	"github.com/spf13/cobra"
)

func TestRepeatedFlagsKeepTheirValues(t *testing.T) {
	cmd := &cobra.Command{}
	cmd.Flags().Bool("anomalies", false, "")
	cmd.Flags().Bool("staleness", false, "")
	cmd.Flags().String("model", "", "")
	if err := cmd.ParseFlags([]string{"--anomalies=false", "--staleness", "--model=kv"}); err != nil {
		t.Fatal(err)
	}
	want := []string{"--anomalies=false", "--model", "kv", "--staleness"}
	if got := FlagsToRepeat(cmd); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
