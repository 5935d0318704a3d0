package cli

import (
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
	const want = "pinyon check ./-a 'b c' --anomalies=false --model kv --staleness"
	if got := Repeat(Given(cmd), "check", "-a", "b c").String(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
