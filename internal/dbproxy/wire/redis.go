package wire

// This file follows Redis's protocols RESP2 and RESP3: https://redis.io/docs/latest/develop/reference/protocol-spec/.
// Each command has one reply, except for those about subscriptions, and unless the client has turned replies off.

import (
	"bytes"
	"strconv"
	"strings"

	"pinyon/internal/dbproxy/statement"
)

// maxWords is how many words of a command are looked at.
const maxWords = 256

// The kinds of requests.
const (
	redisOrdinary = iota + 1
	redisReset
	redisMonitor
	redisSubscription // the kinds of subscriptionKinds begin here
)

// subscriptionKinds has the commands that the server confirms once for each channel, with the command's name.
var subscriptionKinds = map[string]byte{
	"subscribe": redisSubscription, "psubscribe": redisSubscription + 1, "ssubscribe": redisSubscription + 2,
	"unsubscribe": redisSubscription + 3, "punsubscribe": redisSubscription + 4, "sunsubscribe": redisSubscription + 5,
}

type redis struct {
	*connection

	// Of the goroutine for requests:
	isSilent  bool // after CLIENT REPLY OFF
	skipsNext bool // after CLIENT REPLY SKIP

	// Of the goroutine for replies:
	isSubscribed bool  // in RESP2, where a published message looks like a reply
	isMonitor    bool  // the server reports the commands of all clients
	confirmed    int32 // channels of the oldest request
}

// Redis is the protocol of Redis.
func Redis(c *connection) parser { return &redis{connection: c} }

func (r *redis) relayRequests() error {
	err := r.refuseTLSHello("use redis:// instead of rediss:// in the application")
	for err == nil {
		err = r.relayCommand()
	}
	return err
}

func (r *redis) relayCommand() error {
	line, err := r.requests.peekLine(0)
	if err != nil {
		return err
	}
	if line == nil {
		return errUnparsed
	}
	if line[0] != '*' {
		words := inlineWords(line)
		if err := r.readCommand(words, len(words)); err != nil {
			return err
		}
		return r.requests.pass(len(line))
	}
	words, count, err := peekArray(r.requests, maxWords)
	if err != nil {
		return err
	}
	if count > 0 && len(words) == 0 {
		return errUnparsed
	}
	if err := r.readCommand(words, count); err != nil {
		return err
	}
	return passValue(r.requests, nil)
}

// inlineWords splits a command that was typed as one line. It stops at a quote, since the spaces after that may be
// inside a value.
func inlineWords(line []byte) [][]byte {
	words := bytes.Fields(line)
	for i, word := range words {
		if bytes.ContainsAny(word, `"'`) {
			return append(words[:i], []byte("?"))
		}
	}
	return words
}

// readCommand follows a command of count words, which begins with these.
func (r *redis) readCommand(words [][]byte, count int) error {
	if len(words) == 0 {
		return nil // the server ignores it
	}
	next := request{kind: redisOrdinary}
	if r.watcher.IsWatching() {
		next.ticket = r.execute(statement.OfRedis(words))
	}
	isSkipped := r.skipsNext
	r.skipsNext = false
	switch name := strings.ToLower(string(words[0])); {
	case name == "client" && len(words) == 3 && bytes.EqualFold(words[1], []byte("reply")):
		r.setReplyMode(strings.ToLower(string(words[2])))
	case name == "reset":
		next.kind = redisReset
		r.isSilent = false
	case name == "monitor":
		next.kind = redisMonitor
	case subscriptionKinds[name] != 0:
		next.kind = subscriptionKinds[name]
		next.count = int32(count - 1)
	}
	if r.isSilent || r.skipsNext || isSkipped {
		return nil
	}
	return r.expected.push(next)
}

func (r *redis) setReplyMode(mode string) {
	switch mode {
	case "on", "off":
		r.isSilent = mode == "off"
	case "skip":
		r.skipsNext = true
	}
}

func (r *redis) relayReplies() error {
	for {
		queued := r.open.steps
		if err := r.readReply(); err != nil {
			return err
		}
		// If commands are queued, an array is the reply to EXEC, with an element for each.
		if err := passValue(r.replies, queued); err != nil {
			return err
		}
	}
}

// readReply matches the server's next value with a request, unless the server sent it unasked.
func (r *redis) readReply() error {
	head, err := r.replies.peek(2)
	if err != nil {
		return err
	}
	kind := head[0]
	// A report to a monitor begins with the time. An attribute comes before the reply that it describes.
	isReport := r.isMonitor && kind == '+' && '0' <= head[1] && head[1] <= '9'
	if isReport || kind == '|' {
		return nil
	}
	if kind == '>' || kind == '*' && (r.isSubscribed || r.expected.first().kind >= redisSubscription) {
		words, _, err := peekArray(r.replies, 3)
		if err != nil {
			return err
		}
		if len(words) > 0 && subscriptionKinds[string(words[0])] != 0 {
			r.isSubscribed = kind == '*' && (len(words) < 3 || string(words[2]) != "0")
			r.confirm(subscriptionKinds[string(words[0])])
			return nil
		}
		if kind == '>' || len(words) > 0 && bytes.HasSuffix(words[0], []byte("message")) {
			return nil
		}
	}
	answered := r.expected.pop()
	switch answered.kind {
	case redisReset:
		r.isSubscribed = false
		r.isMonitor = false
	case redisMonitor:
		r.isMonitor = kind == '+'
	}
	line, err := r.replies.peekLine(0)
	if line != nil {
		r.noteResult(answered.ticket, string(line[:min(len(line), len(redisQueued))]))
	}
	r.answer(answered.ticket)
	return err
}

// redisQueued is the reply to a command between MULTI and EXEC.
const redisQueued = "+QUEUED\r\n"

// noteResult notes the outcome of a command, from the start of its reply.
func (r *redis) noteResult(ticket *Ticket, start string) {
	if isRedisError(start[0]) {
		r.open.fail(ticket)
		return
	}
	part := ticket.nextPart()
	if part.Action == statement.Commit && (start[0] == '_' || start == "*-1\r\n") { // a watched key has changed
		part.Action = statement.Rollback
	}
	r.open.succeed(ticket, part, unknownRows)
	if start != redisQueued {
		r.open.end(true)
	}
}

func isRedisError(kind byte) bool { return kind == '-' || kind == '!' }

// confirm follows the confirmation for one channel. An UNSUBSCRIBE without channels ends at its first confirmation,
// and the others then match no request.
func (r *redis) confirm(kind byte) {
	oldest := r.expected.first()
	if oldest.kind != kind {
		return
	}
	r.noteResult(oldest.ticket, "*")
	r.answer(oldest.ticket)
	r.confirmed++
	if r.confirmed >= oldest.count {
		r.confirmed = 0
		r.expected.pop()
	}
}

// sizeIn returns the number in a line such as "$5\r\n". It is -1 for a null.
func sizeIn(line []byte) (int, error) {
	size, err := strconv.ParseInt(string(bytes.TrimRight(line[1:], "\r\n")), 10, 32)
	if err != nil || size < -1 {
		return 0, errUnparsed
	}
	return int(size), nil
}

// peekArray returns the length of the array that comes next, and up to limit of the strings and integers with which
// it begins. It leaves out those that end beyond maxHead.
func peekArray(s *stream, limit int) (words [][]byte, count int, err error) {
	line, err := s.peekLine(0)
	if line == nil {
		return nil, 0, err
	}
	if count, err = sizeIn(line); err != nil {
		return nil, 0, err
	}
	// Looking further may move the buffer, so the words are cut out of it only at the end.
	type span struct{ start, end int }
	spans := make([]span, 0, 8)
	offset := len(line)
	for len(spans) < min(count, limit) {
		if line, err = s.peekLine(offset); err != nil {
			return nil, 0, err
		}
		if len(line) < 4 || line[0] != '$' && line[0] != ':' {
			break
		}
		word := span{start: offset + 1, end: offset + len(line) - 2}
		if line[0] == '$' {
			size, err := sizeIn(line)
			if err != nil {
				return nil, 0, err
			}
			if size >= 0 {
				word = span{start: offset + len(line), end: offset + len(line) + size}
			}
		}
		if word.end+2 > maxHead {
			break
		}
		spans = append(spans, word)
		offset = word.end + 2
	}
	head, err := s.peek(offset)
	if err != nil {
		return nil, 0, err
	}
	words = make([][]byte, len(spans))
	for i, word := range spans {
		words[i] = head[word.start:word.end]
	}
	return words, count, nil
}

// passValue lets one value through, with all that is nested in it. If it is an array whose last elements are the
// replies to some steps, it notes which of those have failed.
func passValue(s *stream, steps []step) error {
	unanswered := len(steps)
	for missing, isOutermost := 1, true; missing > 0; missing, isOutermost = missing-1, false {
		line, err := s.peekLine(0)
		if err != nil {
			return err
		}
		if line == nil {
			return errUnparsed
		}
		if !isOutermost && missing <= unanswered { // an element of the outermost array begins
			unanswered = missing - 1
			steps[len(steps)-missing].ticket.update(func(o *outcome) { o.hasFailed = o.hasFailed || isRedisError(line[0]) })
		}
		length := len(line)
		if !strings.ContainsRune("+-:_,#(", rune(line[0])) { // those are only one line
			size, err := sizeIn(line)
			if err != nil {
				return err
			}
			switch kind := line[0]; {
			case size < 0:
			case kind == '$' || kind == '!' || kind == '=':
				length += size + 2
			case kind == '*' || kind == '~' || kind == '>':
				missing += size
			case kind == '%' || kind == '|' && isOutermost:
				missing += 2 * size
			case kind == '|': // a nested attribute does not count as an element
				missing += 2*size + 1
			default:
				return errUnparsed
			}
		}
		if err := s.pass(length); err != nil {
			return err
		}
	}
	return nil
}
