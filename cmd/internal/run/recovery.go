package run

// This file has the flags about what a store must do after the last fault: serve again, converge, keep what
// it acknowledged, and apply no write that timed out long ago. "pinyon sweep" has the same flags.

import (
	"errors"
	"strconv"
	"time"

	"github.com/spf13/pflag"

	"pinyon/cmd/internal/cli"
)

// RecoveryFlags holds the flags of the same names.
type RecoveryFlags struct {
	RecoverWithin    time.Duration // 0: the store's choice
	AllowUnavailable bool
	Converge         bool
	Durable          *bool         // nil: as the store claims
	PendingExpires   time.Duration // 0: as the cluster file says; negative: no limit
}

// AddRecoveryFlags defines the flags, and binds them to f.
func AddRecoveryFlags(fs *pflag.FlagSet, f *RecoveryFlags) {
	fs.DurationVar(&f.RecoverWithin, "recover-within", 0,
		"require the store to serve clients again within this time after the last fault (default: 1m, "+
			"or the store's choice)")
	fs.BoolVar(&f.AllowUnavailable, "allow-unavailable", false,
		"do not fail a run in which the store does not recover in time")
	fs.BoolVar(&f.Converge, "converge", false,
		"fail a run whose nodes still disagree after --recover-within, even if the store does not claim to converge")
	durable := fs.VarPF(optionalBool{&f.Durable}, "durable", "",
		"fail a run that loses acknowledged writes, whatever the store claims; with --durable=false, let it pass")
	durable.NoOptDefVal = "true"
	cli.AddPendingExpires(fs, &f.PendingExpires, "the cluster file")
}

// ValidateRecovery refuses a time limit that makes no sense.
func (f *RecoveryFlags) ValidateRecovery() error {
	if f.RecoverWithin < 0 {
		return cli.Usagef("--recover-within %s: must be positive, e.g. 30s", f.RecoverWithin)
	}
	return nil
}

// optionalBool is a boolean flag whose variable stays nil unless the flag is given.
type optionalBool struct{ value **bool }

func (b optionalBool) Type() string { return "bool" }

func (b optionalBool) IsBoolFlag() bool { return true }

func (b optionalBool) String() string { return strconv.FormatBool(*b.value != nil && **b.value) }

func (b optionalBool) Set(text string) error {
	value, err := strconv.ParseBool(text)
	if err != nil {
		return errors.New("expected true or false")
	}
	*b.value = &value
	return nil
}
