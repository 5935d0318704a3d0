package pipeline_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"pinyon"
)

func TestRecorderTakesALimit(t *testing.T) {
	for limit, want := range map[time.Duration]pinyon.Kind{
		0: pinyon.Consistent, time.Second: pinyon.Violation, time.Hour: pinyon.Consistent,
	} {
		synctest.Test(t, func(t *testing.T) {
			recorder := pinyon.RecordKV[string, int](t, pinyon.Options{PendingExpires: limit})
			client := recorder.Client()
			_ = client.Put("k", 1, func() error { return context.DeadlineExceeded })
			time.Sleep(time.Minute)
			_ = client.Put("k", 2, func() error { return nil })
			_, _, _ = client.Get("k", func() (int, bool, error) { return 1, true, nil })
			if want == pinyon.Violation {
				recorder.ExpectViolation()
			}
			if r := recorder.Result(); r.Kind != want {
				t.Errorf("limit %v: %s", limit, r)
			}
		})
	}
}
