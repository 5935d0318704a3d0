package run

// This file plans the faults of a run without carrying it out, for "pinyon schedule". It takes the same steps as
// run.go, so that the two commands cannot arrive at different schedules.

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/target"
	"pinyon/faultnet"
)

// PlanSchedule returns the schedule that "pinyon run" would use with the given flags, each NAME=VALUE. It starts the
// store's adapter to learn the claim, but starts no node.
func PlanSchedule(ctx context.Context, console *cli.Console, flags []string) (_ *faultnet.Schedule, err error) {
	f := &Flags{}
	cmd := &cobra.Command{} // never executed; it only parses the flags into f
	f.Add(cmd)
	if err := setFlags(cmd, flags); err != nil {
		return nil, cli.Usagef("%v", err)
	}
	f.draws = f.faults.hasSwarm()
	if f.draws {
		if err := drawSettings(ctx, console, cmd, f); err != nil {
			return nil, err
		}
	}
	f.givenFlags = flagsToRecord(cmd)
	config, err := f.config()
	if err != nil {
		return nil, err
	}
	open, err := target.Resolve(ctx, console, f.Selection, f.nodes)
	if err != nil {
		return nil, err
	}
	if config.Target, err = open(ctx); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, target.Close(config.Target)) }()
	if err := f.fits(&config); err != nil { // also settles the duration
		return nil, err
	}
	return config.PlannedSchedule()
}
