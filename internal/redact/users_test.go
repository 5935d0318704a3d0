package redact

import (
	"slices"
	"strings"
	"testing"
)

func TestEveryFilterHidesThePasswordBeforeAnAt(t *testing.T) {
	filters := map[string]func(string) string{
		"Recorded": Recorded, "Message": Message, "Log": Log, "Own": Own, "Command": Command, "Strict": Strict,
		"Name": Name, "Node": Node,
	}
	for _, address := range []string{
		"app:X@db:5432", ":X@db", "app:X@tcp(db)/shop", "pg://app:X@db", "jdbc:oracle:thin:app/X@db", "dial 'app:X@db' failed",
		"dsn=app:X@db", "jdbc:pg://app:X@db", "app:X@db,pg://app:X@db", "ann@corp:X@db", "(app:X@[::1]:5432)",
	} {
		for _, password := range []string{"Zq8v", "Zq8v@Zq8v", "Zq8v//Zq8v=", "/Zq8v:Zq8v,Zq8v", "Zq8v?Zq8v#'Zq8v"} {
			text := strings.ReplaceAll(address, "X", password)
			for name, filter := range filters {
				if got := filter(text); strings.Contains(got, "Zq8v") || filter(got) != got {
					t.Errorf("%s: %s became %s, and then %s", name, text, got, filter(got))
				}
			}
		}
	}
	if got := Recorded(`no login as scott/"a@b c"@orcl`); got != "no login as scott/***@orcl" {
		t.Errorf("got %s", got)
	}
	if got := Own("sqlplus scott/tiger@orcl"); got != "sqlplus scott/***@orcl" {
		t.Errorf("got %s", got)
	}
}

func TestOtherWordsWithAnAtStay(t *testing.T) {
	for _, text := range []string{
		"ann@example.com", "ssh ann@host:dir", "go run example.com/model@latest", "npx @scope/model@1", "app:$PW@db",
		"/go/pkg/mod/example.com/a@v1.2.3/a.go:12", "/usr/bin:/opt/python@3.11/bin", "http://n1/ann@example.com",
	} {
		if got := Recorded(text); got != text {
			t.Errorf("%q became %q", text, got)
		}
	}
}

func TestPasswordWithoutASchemeIsLearned(t *testing.T) {
	if got := InArguments([]string{"a", "--db", "app:Zq8v@db"}); !slices.Equal(got, []string{"Zq8v"}) {
		t.Errorf("got %q", got)
	}
}

func TestNodesKeepWhatTellsThemApart(t *testing.T) {
	for recorded, want := range map[string]string{
		"n1": "n1", "raft://node-1@localhost": "raft://node-1@localhost", "rabbit@h1": "rabbit@h1",
		"pg://reader:word@db":             "pg://reader:***@db",
		"https://Zq8vT3mKxW5aa77@h":       "https://***@h",
		"http://h/?replica=2&token=word":  "http://h/?replica=2&token=***",
		"host=db password=word port=5433": "host=db password=*** port=5433",
		"db?replica=2&password=word":      "db?replica=2&password=***",
		`pg://app:a "b@db`:                "pg://app:***@db",
		"pg%3A%2F%2Fapp%3Aword%40db":      "pg%3A%2F%2Fapp%3A***%40db",
		"https://Zq8vT3mKxW5aa77:x@h":     "https://***@h",
	} {
		if got := Node(recorded); got != want {
			t.Errorf("%s became %s, want %s", recorded, got, want)
		}
	}
}
