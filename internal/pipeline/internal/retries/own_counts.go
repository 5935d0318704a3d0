package retries

// This file tells whether two clients may have used one request id by accident, because each numbers its own requests.

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// MayBeOwnCount reports whether a request id, which several clients sent, could be each one's own count. hasSent says
// whether a client sent some other id. The ids are given as their Text.
//
// An id with one number, such as 7 or "req-7", could always be a count. One with more digits, such as a UUID, was
// probably made to be unique. It could be a count only if two of the clients also used the number before or after it.
func MayBeOwnCount[Client comparable](id string, clients []Client, hasSent func(Client, string) bool) bool {
	const digits = "0123456789"
	end := strings.LastIndexAny(id, digits) + 1
	before := strings.TrimRight(id[:end], digits)
	number, err := strconv.ParseInt(id[len(before):end], 10, 32)
	if err != nil { // it has no number that a client could have counted up to
		return false
	}
	if !strings.ContainsFunc(before, unicode.IsDigit) {
		return true
	}
	var neighbors []string
	for _, width := range []int{1, end - len(before)} { // a count may be padded with zeros
		for _, n := range []int64{number - 1, number + 1} {
			neighbors = append(neighbors, fmt.Sprintf("%s%0*d%s", before, width, n, id[end:]))
		}
	}
	counting := algo.Filter(clients, func(client Client) bool {
		return slices.ContainsFunc(neighbors, func(neighbor string) bool { return hasSent(client, neighbor) })
	})
	return len(algo.Set(counting)) > 1
}

// firstWithOwnCount returns where the first request is that several clients sent, and whose id could be each one's own
// count. It returns "" if there is none.
func (j joiner) firstWithOwnCount(requests []request) string {
	type use struct {
		client history.Value
		id     string
	}
	uses := sync.OnceValue(func() map[use]bool {
		all := map[use]bool{}
		for i := range j.Len() {
			all[use{j.client(i), j.Request(i).Text()}] = true
		}
		return all
	})
	hasSent := func(client history.Value, id string) bool { return uses()[use{client, id}] }
	for _, r := range requests {
		if j.hasSeveralClients(r) && MayBeOwnCount(j.Request(r.first).Text(), algo.Map(r.attempts, j.client), hasSent) {
			return j.Where(r.first)
		}
	}
	return ""
}
