package oracles

import (
	"testing"

	"pinyon/internal/testkit/manual"
)

func TestManualHasKeys(t *testing.T) {
	manual.Generated(t, "oracle-keys", manual.Keys(t, "key", documentKeys))
}
