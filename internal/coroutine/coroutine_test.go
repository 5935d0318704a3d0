package coroutine_test

import (
	"fmt"
	"runtime"
	"testing"

	"pinyon/internal/coroutine"
)

func TestEveryEndReachesTheCallerFromALockedThread(t *testing.T) {
	for want, end := range map[string]func(){
		"[first false second true true <nil>]": func() {},
		"[first false second broken]":          func() { panic("broken") },
		"[first false second <nil>]":           runtime.Goexit,
	} {
		var events []any
		var c *coroutine.Coroutine
		c = coroutine.New(func() {
			runtime.LockOSThread()
			events = append(events, "first")
			c.Pause()
			events = append(events, "second")
			end()
		})
		recovered := make(chan any)
		go func() {
			defer func() { recovered <- recover() }()
			for range 3 {
				hasEnded := c.Resume()
				events = append(events, hasEnded)
			}
		}()
		cause := <-recovered
		if got := fmt.Sprint(append(events, cause)); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
