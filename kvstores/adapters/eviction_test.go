//go:build unix

package adapters_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
)

// repeatUntilCleanup calls do every few milliseconds, until the test ends.
func repeatUntilCleanup(t *testing.T, do func(ctx context.Context, n int)) {
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() {
		for n := 0; t.Context().Err() == nil; n++ {
			do(t.Context(), n)
			time.Sleep(5 * time.Millisecond)
		}
	})
}

// startFullRedis starts a primary and a replica, and an application that keeps their memory full.
func startFullRedis(t *testing.T, policy string) (urls []string, primary *redis.Client) {
	urls = startRedis(t).urls
	primary = redisClient(t, urls[0])
	check(t, primary.Do(t.Context(), "CONFIG", "SET", "maxmemory", "4mb", "maxmemory-policy", policy).Err())
	repeatUntilCleanup(t, func(ctx context.Context, n int) {
		primary.Set(ctx, fmt.Sprint("cached", n), strings.Repeat("x", 100_000), time.Hour)
	})
	eventually(t, func(ctx context.Context) error {
		if primary.InfoMap(ctx).Item("Stats", "evicted_keys") == "0" {
			return fmt.Errorf("nothing was evicted")
		}
		return nil
	})
	return urls, primary
}

func TestEvictionIsNoViolation(t *testing.T) {
	pinyon := build(t, "redis")
	urls, _ := startFullRedis(t, "allkeys-random")
	const said = `the server evicted keys \(maxmemory-policy allkeys-random\)`
	pinyon.probe(3, said, urls...) // vacuous, since an operation on an evicted key cannot be checked
	for _, workload := range []string{"register", "counter", "set", "queue", "lock", "lease", "stream"} {
		code, out := pinyon.run(urls, "--workload", workload, "--duration=1s", "--timeout=20s")
		t.Log(out)
		const consistent, vacuous = 0, 3 // which of them depends on how early the keys are evicted
		if code != consistent && code != vacuous || !strings.Contains(out, "the server evicted keys") {
			t.Errorf("%s: exit status %d, want no violation and a word on evictions", workload, code)
		}
	}
}

func TestViolationThatEvictionCannotExplain(t *testing.T) {
	for name, c := range map[string]struct{ policy, damage string }{
		"a value changes while keys are evicted": {"allkeys-random", `redis.call('HSET', key, 'value', '-1')`},
		"a key is lost that may not be evicted":  {"volatile-random", `redis.call('DEL', key)`},
		"a key is lost without an eviction":      {"", `redis.call('DEL', key)`},
	} {
		t.Run(name, func(t *testing.T) {
			pinyon := build(t, "redis")
			var urls []string
			var primary *redis.Client
			if c.policy != "" {
				urls, primary = startFullRedis(t, c.policy)
			} else {
				urls = startRedis(t).urls
				primary = redisClient(t, urls[0])
				check(t, primary.Do(t.Context(), "CONFIG", "SET", "maxmemory", "1gb", "maxmemory-policy", "allkeys-lru").Err())
			}
			repeatUntilCleanup(t, func(ctx context.Context, _ int) {
				primary.Eval(ctx, `for _, key in ipairs(redis.call('KEYS', 'pinyon_*')) do `+c.damage+` end`, nil)
			})
			pinyon.expect(1, "not linearizable", urls[:1], "--duration=2s", "--mix=get=50,put=50", "--timeout=20s")
			pinyon.probe(1, "linearizable +(?i:violated)", urls[0])
		})
	}
}
