package report

import "testing"

func TestKeysHaveQuotesOnlyWhereNeeded(t *testing.T) {
	for label, want := range map[string]string{
		`k0`:     `k0`,
		`12`:     `12`,
		`:a`:     `:a`,
		`"12A"`:  `12A`,
		`"12"`:   `'"12"'`,
		`"1e5"`:  `'"1e5"'`,
		`"null"`: `'"null"'`,
		`":a"`:   `'":a"'`,
		`"1+2"`:  `'"1+2"'`,
		`"a b"`:  `'"a b"'`,
		`""`:     `'""'`,
	} {
		if got := keyArgument(label); got != want {
			t.Errorf("the key %s is given as %s, want %s", label, got, want)
		}
	}
}
