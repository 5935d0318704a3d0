package retries

// This file tells whether two clients may have used one request id by accident, because each numbers its own requests.

import (
	"strconv"
	"strings"
	"sync"
	"unicode"

	"pinyon/engine/history"
)

// numberedID is a request id that is split around its last number, as "req-7" is into "req-", 7 and "".
type numberedID struct {
	before string
	number int
	after  string
}

// splitID splits an id. ok is false if it has no number that a client could have counted up to.
func splitID(id string) (_ numberedID, ok bool) {
	const digits = "0123456789"
	end := strings.LastIndexAny(id, digits) + 1
	before := strings.TrimRight(id[:end], digits)
	number, err := strconv.ParseInt(id[len(before):end], 10, 32)
	return numberedID{before: before, number: int(number), after: id[end:]}, err == nil
}

// firstWithOwnCount returns where the first request is that several clients sent, and whose id could be each one's own
// count. It returns "" if there is none.
//
// An id with one number, such as 7 or "req-7", could always be a count. One with more digits, such as a UUID, was
// probably made to be unique. It could be a count only if two of the clients also used the number before or after it.
func (j joiner) firstWithOwnCount(requests []request) string {
	type use struct {
		client history.Value
		id     numberedID
	}
	uses := sync.OnceValue(func() map[use]bool {
		all := map[use]bool{}
		for i := range j.Len() {
			if id, ok := splitID(j.Request(i).Text()); ok {
				all[use{j.client(i), id}] = true
			}
		}
		return all
	})
	for _, r := range requests {
		id, ok := splitID(j.Request(r.first).Text())
		if !ok || !j.hasSeveralClients(r) {
			continue
		}
		if !strings.ContainsFunc(id.before, unicode.IsDigit) {
			return j.Where(r.first)
		}
		counting := map[history.Value]bool{} // by client
		for _, i := range r.attempts {
			for _, neighbor := range []int{id.number - 1, id.number + 1} {
				if uses()[use{j.client(i), numberedID{id.before, neighbor, id.after}}] {
					counting[j.client(i)] = true
				}
			}
		}
		if len(counting) > 1 {
			return j.Where(r.first)
		}
	}
	return ""
}
