// Package subject is what the runner's own tests mutate.
package subject

import "strconv"

const limit = 3

var primes = []int{2, 3, 5}

var first = find(primes, 2)

func find[T comparable](list []T, x T) (at int) {
search:
	for ; at < len(list); at++ {
		if list[at] == x {
			break search
		}
	}
	return
}

// parse never fails, as long as := assigns to its result err.
func parse(text string) (_ int, err error) {
	n, err := strconv.Atoi(text)
	defer func() { err = nil }()
	return min(n, limit), err
}

func double(n *int) { *n *= 2 }
