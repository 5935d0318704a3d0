package main

import (
	"strings"
	"testing"

	"pinyon/harness/adapter"
)

func TestOnlyAStandaloneIsCheckedAsRegular(t *testing.T) {
	for name, c := range map[string]struct {
		reply helloReply
		level string
	}{
		"a standalone":  {helloReply{}, "regular"},
		"a replica set": {helloReply{Set: "rs0"}, "linearizable"},
		"a router":      {helloReply{Kind: "isdbgrid"}, "linearizable"},
	} {
		claim := adapter.Claim{Level: "linearizable"}
		var a adapter.Attachment
		new(store).noteStandalone(c.reply, &claim, &a)
		saysWhy := a.Notice != nil && strings.Contains(a.Notice(), "checked only as regular")
		if claim.Level != c.level || saysWhy != (c.level == "regular") {
			t.Errorf("%s: level %s, with a notice: %v", name, claim.Level, saysWhy)
		}
	}
}
