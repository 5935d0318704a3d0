package cores

import "testing"

func TestFindShortestAcceptsTheShortestLast(t *testing.T) {
	for _, n := range []int{1, 2, LargeCore, LargeCore + 1, 1000} {
		for shortest := 1; shortest <= n; shortest++ {
			// If a prefix that is tried early stays undecided, shorter ones must still be tried.
			for _, undecided := range []int{0, n - 1} {
				if undecided != 0 && (n <= LargeCore || shortest > n/2) {
					continue
				}
				e := &Explorer{Effort: &Effort{}, Core: Core{Seeds: []int32{0}}}
				accepted, checks := 0, 0
				e.findShortest(make([]int32, n), func(prefix []int32) bool {
					checks++
					if len(prefix) == undecided {
						e.Undecided++
						return false
					}
					if len(prefix) >= shortest {
						accepted = len(prefix)
					}
					return len(prefix) >= shortest
				})
				if accepted != shortest || shortest == n && checks > 2 && n > LargeCore {
					t.Fatalf("of %d, it accepted %d after %d checks, want %d", n, accepted, checks, shortest)
				}
			}
		}
	}
}
