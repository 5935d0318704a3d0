package importers

import (
	"strings"
	"testing"

	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/testkit/compare"
)

// keyings are calls and answers as tuples [process type f value], and what
// they are read as: "keyed", "plain", or the beginning of a refusal.
var keyings = []struct{ name, text, want string }{
	{"a cas of a key", "[1 :invoke :cas [0 [0 6]]]", "keyed"},
	{"a cas and writes of keys", "[1 :invoke :write [4 0]] [2 :invoke :cas [4 [0 6]]]", "keyed"},
	{"a plain cas", "[1 :invoke :cas [0 6]]", "plain"},
	{"a plain cas from nil", "[1 :invoke :cas [nil [0 6]]]", "plain"},
	{"a cas between lists", "[1 :invoke :cas [[0 1] [0 2]]]", "-:1: cas [[0 1] [0 2]] may mean [0 2] of the key [0 1], or a value that is the list [[0 1] [0 2]]: pass --keyed yes or --keyed no"},
	{"writes of lists that plain reads tell", "[1 :invoke :write [0 1]] [2 :invoke :read nil]", "plain"},
	{"writes that nothing tells", "[1 :invoke :write [0 1]] [1 :ok :write [0 1]]", "-:1: write [0 1] may mean 1 of the key 0"},
	{"a write whose answer fills in the value", "[1 :invoke :write [0 nil]] [1 :ok :write [0 7]]", "keyed"},
	{"an append whose answer is a place", `[1 :invoke :append [0 "a"]] [1 :ok :append 17]`, "plain"},
	{"an append whose answer has the key", `[1 :invoke :append [0 "a"]] [1 :ok :append [0 17]]`, "keyed"},
	{"a transaction of a key", "[1 :invoke :txn [7 [[:w 0 3] [:r 2 nil]]]]", "keyed"},
	{"a transaction without a step", "[1 :invoke :txn [7 []]]", "keyed"},
	{"a transaction of two steps", "[1 :invoke :txn [[:w 0 3] [:r 2 nil]]]", "plain"},
	{"steps of a key that are called a read", "[1 :invoke :read [7 [[:read 0 nil] [:read 1 nil]]]]", "keyed"},
	{"a transfer of a key", "[1 :invoke :transfer [3 {:from 0 :to 1 :amount 5}]]", "keyed"},
	{"a dequeue of a key", "[1 :invoke :enqueue [3 5]] [2 :invoke :dequeue [3 nil]]", "keyed"},
	{"a plain dequeue", "[1 :invoke :enqueue [3 5]] [2 :invoke :dequeue nil]", "plain"},
	{"a lock of a key", "[1 :invoke :acquire [3 nil]]", "keyed"},
	{"a tuple with a tag", "[1 :invoke :read #independent/tuple [3 nil]]", "keyed"},
	{"a list of another type", "[1 :invoke :add #ordered/set (1 2)]", "plain"},
	{"one operation without a key", "[1 :invoke :write [3 5]]\n[2 :invoke :read [3 nil]]\n[4 :invoke :drain nil]",
		"-:3: read [3 nil] looks like [key value], but drain nil (line 3) does not: pass --keyed no"},
	{"a cas with its key in the same list", "[1 :invoke :read [3 nil]]\n[2 :invoke :cas [3 5 6]]",
		"-:2: read [3 nil] looks like [key value], but cas [3 5 6] (line 2) does not: pass --keyed no if no value " +
			"has a key. " + ingest.KeyAdvice},
	{"what the nemesis does", "[1 :invoke :read [3 nil]] [:nemesis :info :kill nil]", "keyed"},
}

func TestWhichValuesHaveKeys(t *testing.T) {
	for _, c := range keyings {
		_, r, err := load(c.text, Options{})
		got := "plain"
		switch {
		case err != nil:
			got = err.Error()
		case r.Keyed:
			got = "keyed"
		}
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

// versions are histories of jepsen-io/etcd's registers, in both spellings.
var versions = lines("[0 :invoke :write [K [nil 2]]]", "[0 :ok :write [K [1 2]]]", "[1 :invoke :cas [K [nil [2 3]]]]", "[1 :ok :cas [K [2 [2 3]]]]",
	"[2 :invoke :cas [K [nil [2 4]]]]", "[2 :fail :cas [K [nil [2 4]]]]", "[0 :invoke :read [K [nil nil]]]", "[0 :ok :read [K [2 3]]]",
	"[1 :invoke :write [K [nil 5]]]", "[1 :info :write [K [nil 5]] :timeout]")

func TestVersionsOfValuesAreHints(t *testing.T) {
	want := lines("0 write K(2) ok @0..1 version=1", "1 cas K([2,3]) = true ok @2..3 version=2", "2 cas K([2,4]) fail @4..5 refused",
		"0 read K() = 3 ok @6..7 version=2", "1 write K(5) info @8 error=:timeout")
	for _, c := range []struct{ text, want string }{
		{strings.ReplaceAll(versions, "K", "9"), strings.ReplaceAll(want, "K", "9")},
		{strings.ReplaceAll(strings.ReplaceAll(versions, "[K ", ""), "]]\n", "]\n"), strings.ReplaceAll(want, " K", "")},
	} {
		text := strings.ReplaceAll(c.text, "]] :timeout", "] :timeout")
		if strings.Contains(text, "[9") {
			text = c.text
		}
		h, r, err := load(text, Options{})
		if err != nil {
			t.Errorf("%v\n%s", err, text)
			continue
		}
		if got := compare.Show(h); got != c.want || len(r.Remarks) != 1 ||
			!strings.Contains(r.Remarks[0].Text, "versions") {
			t.Errorf("got\n%s\nwant\n%s\n%v", got, c.want, r.Remarks)
		}
	}
	// Lists that only begin like that stay as they are.
	h, _, err := load("[0 :invoke :write [nil 2]]\n[0 :ok :write [nil 2]]\n[1 :invoke :read nil]\n[1 :ok :read [nil 2]]", Options{})
	if want := "0 write([null,2]) ok @0..1\n1 read() = [null,2] ok @2..3\n"; err != nil || compare.Show(h) != want {
		t.Errorf("%v, want\n%s", err, want)
	}
}
