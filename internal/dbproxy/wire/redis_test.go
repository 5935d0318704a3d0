package wire

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// array returns an array of the words in a text.
func array(text string) string {
	words := strings.Fields(text)
	value := fmt.Sprintf("*%d\r\n", len(words))
	for _, word := range words {
		value += fmt.Sprintf("$%d\r\n%s\r\n", len(word), word)
	}
	return value
}

func confirmation(kind, command string, channels int) string {
	return fmt.Sprintf("%s3\r\n$%d\r\n%s\r\n$1\r\nc\r\n:%d\r\n", kind, len(command), command, channels)
}

var redisStart = []string{"PING\r\n", "+PONG\r\n"}

// redisScript puts the watched command into a pipeline after the requests.
func redisScript(name string, texts []string, requests, replies string) script {
	turns := append(slices.Clone(redisStart), requests+mark+array("GET w"), replies+mark+array("message a b"))
	texts = slices.Concat([]string{"PING"}, texts, []string{"GET w"})
	return script{name: name, protocol: Redis, turns: turns, watched: "GET w", texts: texts}
}

var redisScripts = []script{
	redisScript("transaction", []string{"MULTI", "SET a", "EXEC"},
		array("MULTI")+array("SET a secret")+array("EXEC"), "+OK\r\n+QUEUED\r\n*3\r\n$-1\r\n*-1\r\n*1\r\n$2\r\n\r\n\r\n"),
	redisScript("inline", []string{"SET a", "MSET a"}, "\r\n*0\r\nset a secret\nMSET a 'x secret'\r\n", "+OK\r\n-ERR\r\n"),
	redisScript("RESP3", []string{"HELLO", "GET a"}, array("HELLO 3 AUTH a secret")+array("GET a"),
		"%2\r\n+a\r\n~1\r\n#t\r\n+b\r\n|1\r\n_\r\n_\r\n,1.5\r\n|1\r\n_\r\n_\r\n=5\r\ntxt:a\r\n>2\r\n$10\r\ninvalidate\r\n*0\r\n"),
	redisScript("subscriptions", []string{"SUBSCRIBE", "SUBSCRIBE", "PING", "UNSUBSCRIBE"},
		array("SUBSCRIBE a b")+array("SUBSCRIBE c")+array("PING")+array("UNSUBSCRIBE"),
		strings.Repeat(confirmation("*", "subscribe", 1), 3)+array("message a b")+array("pong a")+
			confirmation("*", "unsubscribe", 1)+array("message a b")+confirmation("*", "unsubscribe", 0)),
	redisScript("subscriptions in RESP3", []string{"PSUBSCRIBE"}, array("PSUBSCRIBE a"),
		confirmation(">", "psubscribe", 1)+">"+array("pmessage a b c")[1:]),
	redisScript("no replies", []string{"CLIENT", "INCR unanswered", "CLIENT", "INCR unanswered", "CLIENT"},
		"CLIENT REPLY SKIP\r\nINCR unanswered\r\nCLIENT REPLY OFF\r\nINCR unanswered\r\nCLIENT REPLY ON\r\n", "+OK\r\n"),
	redisScript("monitor", []string{"MONITOR", "RESET"}, "MONITOR\r\nRESET\r\n", "+OK\r\n+1.5 [0] \"get\"\r\n+RESET\r\n"),
	redisScript("large", []string{"MSET a"}, array("MSET a "+strings.Repeat("x", 2*maxHead)+" b c"),
		array(strings.Repeat("x", 2*maxHead))),
}

func TestRedis(t *testing.T) {
	for _, s := range redisScripts {
		s.check(t)
	}
}

func FuzzRedis(f *testing.F) { fuzz(f, Redis, redisScripts, redisStart...) }
