package budget

import (
	"cmp"
	"math"
	"sync"
)

// DefaultMemory returns the memory limit, in bytes, of a check whose Options set none. It is half
// of what the machine has or, if that is less, half of what the process's control group allows.
// It is 1 GiB if neither can be read.
func DefaultMemory() int64 { return defaultMemory() }

var defaultMemory = sync.OnceValue(func() int64 { return cmp.Or(availableMemory(), 2<<30) / 2 })

// DefaultLimit stands for DefaultMemory as a limit on memory. To find that out takes longer than a short check, which
// never comes near it.
const DefaultLimit = math.MaxInt64

// InBytes returns a limit on memory, which may be DefaultLimit, as a number of bytes.
func InBytes(limit int64) int64 {
	if limit == DefaultLimit {
		return DefaultMemory()
	}
	return limit
}

// FitsAnyMachine reports whether b has the DefaultLimit, and so many bytes are too few to compare them with it.
func (b Budget) FitsAnyMachine(bytes int64) bool {
	return b.Memory == DefaultLimit && bytes < minHeadroom/16
}
