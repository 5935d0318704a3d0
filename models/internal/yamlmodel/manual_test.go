package yamlmodel

import (
	"testing"

	"pinyon/internal/testkit/manual"
)

func TestManualHasKeys(t *testing.T) {
	manual.Generated(t, "model-keys",
		manual.Keys(t, "key of the file", modelKeys),
		manual.Keys(t, "key of an operation", operationKeys))
}
