package cli

// This file has the flag --pending-expires, which the commands for files share with those for runs.

import (
	"errors"
	"time"

	"github.com/spf13/pflag"
)

// AddPendingExpires defines --pending-expires in fs. It sets *limit in the form of pinyon.Options.PendingExpires, where
// no limit is a negative value. source says where the limit comes from without the flag.
func AddPendingExpires(fs *pflag.FlagSet, limit *time.Duration, source string) {
	fs.Var((*expiryFlag)(limit), "pending-expires",
		"assume that an operation with an unknown outcome takes effect within this time of its call, or never; "+
			"0 for no limit (default: from "+source+", or no limit)")
}

type expiryFlag time.Duration

func (f *expiryFlag) Type() string { return "duration" }

func (f *expiryFlag) String() string {
	if *f <= 0 {
		return "0"
	}
	return time.Duration(*f).String()
}

func (f *expiryFlag) Set(text string) error {
	limit, err := time.ParseDuration(text)
	if err != nil || limit < 0 {
		return errors.New("expected a duration such as 30s, or 0 for no limit")
	}
	*f = expiryFlag(TimeLimit(limit))
	return nil
}
