package kvstores

import (
	"context"
	"fmt"
)

// kvabd fails an operation in a minority partition if nothing was stored yet; otherwise
// the outcome is Info. With no-write-back it is regular only with one writer per key.
// With several it is regular-weak, because a later put may miss what a get saw.
func kvabd() Store {
	return Store{
		Name: "kvabd", Majority: true, Leaderless: true,
		Doc: "leaderless registers on majority quorums (ABD)\n" +
			"A put reads the newest timestamp from a majority and stores its value at a majority under a higher one. A get reads the newest version from a majority and writes it back before returning. The hint tag is the timestamp read or written: a counter, then the writer. " +
			"Attiya, Bar-Noy, Dolev, \"Sharing Memory Robustly in Message-Passing Systems\", JACM 1995, with several writers as in Lynch, Shvartsman, FTCS 1997.",
		Model: "kv", Claim: "linearizable",
		Ops: []string{"put", "get"}, Options: []Option{hintsOption},
		Bugs: []Bug{{Name: "no-write-back", Faults: []string{"none", "flaky", "hammer", "chaos"},
			Doc: "a get skips the write-back. Of two gets during one put, the first may see the new value and the second the old one. Still regular. Puts reach the other nodes 60 ms late, to widen that window."}},
		New: func(c Config) (Node, error) {
			g, err := openRegisters(c.Dir)
			return &abd{replica{newCircle(c), g}}, err
		},
	}
}

type abd struct{ replica }

func (a *abd) Do(ctx context.Context, r Request) Reply {
	if why := Check(r); why != "" {
		return failed(why)
	}
	if r.F != "put" && r.F != "get" {
		return failed("kvabd supports only put and get")
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	local := func() (version, error) { return a.registers.read(r.Key), nil }
	found, err := ask(ctx, a.circle, "read", r.Key, local, a.Majority(), false)
	if err != nil {
		return failed(err.Error()) // nothing was stored anywhere
	}
	v, _ := newest(found)
	if r.F == "get" {
		return a.get(ctx, v)
	}
	if v, err = a.put(ctx, r.Key, compact(r.In), v); err != nil {
		return unknown(err.Error())
	}
	return a.tagged(okay(nil), v)
}

func (a *abd) get(ctx context.Context, v version) Reply {
	if a.Bug != "no-write-back" {
		if err := a.spread(ctx, v); err != nil {
			return failed(err.Error()) // a read has no effect
		}
	}
	return a.tagged(okay(v.Value), v)
}

// tagged adds the hint of a register: the stamp of the version.
func (a *abd) tagged(r Reply, v version) Reply {
	return a.withHints(r, map[string]any{"tag": v.Stamp[:2]})
}

func (a *abd) Peer(_ context.Context, _, kind string, body []byte) ([]byte, error) {
	switch kind {
	case "read":
		return served(body, func(key string) (version, error) { return a.registers.read(key), nil })
	case "store":
		return served(body, a.store)
	}
	return nil, fmt.Errorf("unexpected message %q", kind)
}
