package run

// This file plans the faults of a run without carrying it out, for "pinyon schedule". It takes the same steps as
// run.go, so that the two commands cannot arrive at different schedules.

import (
	"context"
	"errors"

	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/target"
	"pinyon/faultnet"
	"pinyon/internal/pipeline/definitions"
	"pinyon/models"
)

// PlanSchedule returns the schedule that "pinyon run" would use with the given flags, each NAME=VALUE. It starts the
// store's adapter to learn the claim, but starts no node.
func PlanSchedule(ctx context.Context, console *cli.Console, flags []string) (_ *faultnet.Schedule, err error) {
	f, cmd := newFlags()
	if err := setFlags(cmd, flags); err != nil {
		return nil, cli.Usagef("%v", err)
	}
	remove, err := f.standInForProgram()
	if err != nil {
		return nil, err
	}
	defer remove()
	if f.Model, err = console.StartModel(f.Model, f.ModelCommand, false); err != nil {
		return nil, err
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
	if config.Target, err = target.Open(ctx, console, f.Selection, f.Nodes); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, target.Close(config.Target)) }()
	if err := f.fits(&config); err != nil { // also settles the duration
		return nil, err
	}
	return config.PlannedSchedule()
}

// standInModel names the model of standInForProgram.
const standInModel = definitions.ProgramPrefix + "unknown"

// standInForProgram chooses an empty model where a run would start the model program of its cluster file. A plan
// depends on whether the run has its own model, but needs none of its steps. remove unregisters the empty model.
func (f *Flags) standInForProgram() (remove func(), err error) {
	if f.Cluster == "" || f.Model != "" || f.ModelCommand != "" {
		return func() {}, nil
	}
	cluster, err := f.LoadCluster()
	if err != nil || cluster.ModelCommand() == "" {
		return func() {}, err
	}
	f.Model = standInModel
	return definitions.AddProgram(models.Entry{Name: f.Model})
}
