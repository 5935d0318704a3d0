package main

// This file has the mutations for the rules of sweeps that are divided into shards for several machines. A sweep
// is a series of test runs with different seeds and faults. Under a batch scheduler such as Slurm, a sweep is a job
// array: a set of numbered tasks, each of which runs the shard that its number selects. doc.go explains the columns of
// a row.

var _ = add([]mutation{
	by("cmd", "TestScripts/sweep-report", "A sweep that lacks a shard is no pass.",
		"cmd/internal/sweep/results.go", `s.absentShards == 0`, `true`),
	by("cmd", "TestScripts/sweep-report", "A shard of another sweep does not count for a missing one.",
		"cmd/internal/sweep/directory.go", `shardedSweep{id: plan.Sweep,`, `shardedSweep{id: "",`),
	by("cmd/internal/sweep", "TestAutoShard", "A task of a job array keeps its shard when it is submitted again.",
		"cmd/internal/sweep/auto_shard.go", `plan.Array.Step > 0`, `false`),
})
