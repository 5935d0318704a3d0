package recorder_test

import (
	"errors"
	"os"
	"runtime"
	"strings"
	"testing"

	"pinyon"
)

var errWithPassword = errors.New("postgres://app:hunter2@db/shop: too many clients")

func TestAFailureHidesThePasswordInAnError(t *testing.T) {
	text := failureOf(t, func(t pinyon.TB) {
		h := pinyon.RecordKV[string, int](t)
		writer, reader := h.Client(), h.Client()
		reader.SetNode("postgres://app:hunter2@replica")
		writer.Put("x", 1, succeeds)
		writer.Put("x", 2, func() error { return errWithPassword })
		reader.Get("x", finds(2))
		reader.Get("x", finds(1))
	})
	saved, err := os.ReadFile(printed(t, text, "history"))
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(text+string(saved), "hunter2") || !strings.Contains(string(saved), "too many clients") {
		t.Errorf("the history must have the error without its password:\n%s\n%s", text, saved)
	}
}

func TestAStressTestHidesThePasswordInAnError(t *testing.T) {
	text := failureOf(t, func(t pinyon.TB) {
		refuse := func(any, int) (int, error) {
			runtime.Gosched() // lets the calls overlap
			return 0, errWithPassword
		}
		pinyon.Stress(t, adder, func() any { return nil }, refuse, digit, brief)
	})
	if strings.Contains(text, "hunter2") || !strings.Contains(text, "too many clients") {
		t.Errorf("the failure must have the error without its password:\n%s", text)
	}
}
