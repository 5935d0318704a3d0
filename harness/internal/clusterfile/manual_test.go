package clusterfile

import (
	"testing"

	"pinyon/internal/testkit/manual"
)

func TestManualHasKeys(t *testing.T) {
	manual.Generated(t, "cluster-keys", manual.Keys(t, "key", fileKeys))
	manual.Generated(t, "service-keys", manual.Keys(t, "key", serviceKeys))
}
