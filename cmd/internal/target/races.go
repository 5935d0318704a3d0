package target

// This file opens the service of "pinyon race": one that is already running, or the nodes of a cluster file.

import (
	"context"
	"errors"
	"fmt"
	"os"

	"pinyon/cmd/internal/cli"
	"pinyon/consistency/report"
	"pinyon/harness"
	"pinyon/harness/adapter"
	"pinyon/harness/httpadapter"
)

// RaceService is a service that is ready for harness.FindRaces.
type RaceService struct {
	*harness.Attached
	// File is nil for a service that was already running.
	File *harness.ClusterFile

	nodes *harness.RunningCluster
	dir   string // with the logs and the data of the nodes
}

// OpenForRaces connects to sel.URLs, or else starts the nodes of the file that sel.Cluster names. The caller must call
// Stop, also after an error.
func OpenForRaces(ctx context.Context, console *cli.Console, sel Selection) (*RaceService, error) {
	s := &RaceService{}
	path, text, err := readCluster(sel.Cluster)
	if err != nil {
		return s, err
	}
	config, err := sel.adapterConfig()
	if err != nil {
		return s, err
	}
	config.Workload = harness.RaceWorkload
	config.File = &adapter.File{Path: path, Text: string(text)}
	if err := httpadapter.ValidateForRaces(*config.File); err != nil {
		return s, err
	}
	command, err := raceAdapter.commandLine()
	if err != nil {
		return s, err
	}
	if !sel.IsRunningStore() {
		return s, s.start(ctx, console, command, config)
	}
	if sel.Server != "" {
		return s, cli.Usagef("--server applies to a service that Pinyon starts, not to one at a URL")
	}
	site, err := harness.ParseSite(sel.URLs, nil)
	if err != nil {
		return s, cli.Usagef("%v", err)
	}
	if err := sel.requireDisposable(config.File); err != nil {
		return s, err
	}
	if s.Attached, err = harness.Attach(ctx, command, config, site); err != nil {
		return s, adapterError("", err)
	}
	return s, CreateTestData(ctx, console, s.Attached)
}

func (s *RaceService) start(
	ctx context.Context, console *cli.Console, command []string, config adapter.Config,
) (err error) {
	text := []byte(config.File.Text)
	s.File, err = harness.ParseClusterFile(config.File.Path, text)
	if err != nil && !clusterKey().Match(text) {
		return cli.Usagef("%s does not say how to start the service, so give its address with --url, "+
			"and --disposable if any data there may be lost", config.File.Path)
	}
	if err != nil {
		return err
	}
	store, err := harness.ClusterTarget(ctx, s.File, command, config)
	if err != nil {
		return adapterError("", err)
	}
	if s.dir, err = os.MkdirTemp("", "pinyon-race-"); err != nil {
		return cli.Failure(ctx, err)
	}
	console.Say("starting %s", s.File.Name())
	err = os.Chmod(s.dir, 0o711) // the nodes may run as another user
	if err == nil {
		s.nodes, err = harness.StartCluster(ctx, store, 0, s.dir) // 0: the file decides the number of nodes
	}
	if err == nil {
		s.Attached, err = s.nodes.Attach(ctx, config)
	}
	if err == nil {
		err = s.Create(ctx)
	}
	if err != nil {
		return cli.Failure(ctx, err)
	}
	return nil
}

// Stop ends the adapter and the nodes, and returns those that had crashed. It keeps their logs after a crash, or if the
// search has failed.
func (s *RaceService) Stop(console *cli.Console, hasFailed bool) (crashes []report.Crash, err error) {
	if s.Attached != nil {
		err = s.Close()
	}
	if s.nodes != nil {
		var ofNodes error
		crashes, ofNodes = s.nodes.Close()
		err = errors.Join(err, ofNodes)
	}
	if s.dir != "" && (hasFailed || crashes != nil) {
		console.Say("the logs of the nodes are in %s", s.dir)
	} else {
		err = errors.Join(err, os.RemoveAll(s.dir))
	}
	if err != nil {
		return crashes, &cli.Status{Code: cli.ExitFailure, Err: fmt.Errorf("after the search: %w", err)}
	}
	return crashes, nil
}
