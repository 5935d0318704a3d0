package budget

import (
	"cmp"
	"sync"
)

// DefaultMemory returns the memory limit, in bytes, of a check whose Options set none. It is half
// of what the machine has or, if that is less, half of what the process's control group allows.
// It is 1 GiB if neither can be read.
func DefaultMemory() int64 { return defaultMemory() }

var defaultMemory = sync.OnceValue(func() int64 { return cmp.Or(availableMemory(), 2<<30) / 2 })
