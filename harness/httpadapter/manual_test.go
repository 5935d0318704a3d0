package httpadapter

import (
	"testing"

	"pinyon/internal/testkit/manual"
)

func TestManualHasKeys(t *testing.T) {
	manual.Generated(t, "http-keys",
		manual.Keys(t, "key under `http`", settingKeys),
		manual.Keys(t, "key of a request", requestKeys),
		manual.Keys(t, "key of a rule", ruleKeys))
	manual.Generated(t, "http-workload-keys", manual.Keys(t, "key of an operation", recipeKeys))
}
