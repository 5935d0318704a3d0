// Package checks holds a store to the rules that its history alone cannot show. A history can be consistent because
// the store has stopped answering, and most levels cannot notice a lost commit.
//
//   - Recovery: after the faults, some node must acknowledge a write, and each node that should be running must serve
//     a read.
//   - Lost writes: acknowledged writes that no node has after recovery are counted. They fail the run, unless the
//     claim or the user allows that.
//   - Convergence: final reads that differ between nodes are repeated. If convergence is promised, a difference that
//     remains fails the run.
//   - Replicas: if the nodes tell their state, none may have other data at the same position, or stay behind without
//     making progress.
//   - Crashes: no node may exit by itself, unless it is excused or crashes are allowed.
//
// Start with checks.go. New makes the checks before the load, and Finish carries them out afterwards. A check may
// wait for the store to come right, within a time limit, and may conclude when all have waited.
// All write to one Findings.
//
// To add a check, call it from Finish. Give its finding a field in report.Run and an
// entry in that type's method Failures. It is then saved, printed, counted in the verdict, and grouped by sweeps.
//
// # Design
//
// The checks share one time limit, except that the wait for replicas has its own.
//
// Where the model allows, the level "eventual" judges final reads that differ, so that divergence is explained and
// rechecked like any other violation. Package lostwrites finds lost writes, by the model's trait Retention.
//
// A broken follower is invisible while the leader answers. replicas.go therefore compares digests from all times by
// their position, so that no node has to be stopped. While it waits for a node that is behind, it adds no write, which
// could hide a lost one or free the node.
package checks
