# These mutants change no verdict, and so have no row:
# - Not healing the whole network before the final reads. Each link has been healed by its own step.

- rule: Only the reads of replicas may be stale.
  file: attach.go
  old: '"a.node == %q"'
  new: '"a.node != %q"'
  test: TestScripts/attach
  package: cmd

- rule: A read that the primary served may not be stale.
  file: attach.go
  old: 'if e.Replica == "" {'
  new: 'if false {'
  test: TestScripts/attach
  package: cmd

- rule: The clock's granularity is in the header.
  file: config.go
  old: 'ClockError: history.ClockError{All: granularity}, '
  new: ''
  test: TestRecord

- rule: Moving clients keep their sessions only if the claim says so.
  file: moves.go
  old: 'c.Target.Claim().MovingClients == adapter.OneSession}'
  new: 'c.Target.Claim().MovingClients != adapter.SessionPerNode}'
  test: TestSessionsAreKeptOnlyIfClaimed

- rule: Moves are refused if the claim says never.
  file: moves.go
  old: 'case claim.MovingClients == adapter.NoMoves:'
  new: 'case false:'
  test: TestMovesThatCannotBeMadeAreRefused

- rule: A model that follows clients allows moves only within one session.
  file: moves.go
  old: 'case claim.MovingClients != adapter.OneSession && workload'
  new: 'case false && workload'
  test: TestMovesThatCannotBeMadeAreRefused

- rule: Swarm moves clients only if the claim covers moves.
  file: moves.go
  old: 'c.Target.Claim().MovingClients == "" || '
  new: ''
  test: TestSwarmMovesClientsOnlyWhereAllowed

- rule: Swarm moves clients only at the level of the claim.
  file: moves.go
  old: ' || c.Level != ""'
  new: ''
  test: TestSwarmMovesClientsOnlyWhereAllowed

- rule: A program that died is no quiet store.
  file: run.go
  old: 'r.err = errors.Join(r.err, c.targetErr())'
  new: ''
  test: TestProgramThatDiesInARun

- rule: A piece of a password is never taken for a host.
  file: site.go
  old: 'strings.ContainsAny(parts[3], "@#")'
  new: 'false'
  test: TestParseSite

- rule: A URL with a parameter in its path or host is refused.
  file: site.go
  old: 'if redact.HasStrayParameter(u) {'
  new: 'if false {'
  test: TestMisplacedSecretsAreRefusedAndHidden

- rule: A failed cleanup is the run's verdict.
  file: summary.go
  old: 's.Left != nil'
  new: 'false'
  test: TestScripts/attach
  package: cmd

- rule: A run in which no fault was seen to work is vacuous.
  file: summary.go
  old: 'planned > 0 && verified == 0'
  new: 'false'
  test: TestARunWithoutAVerifiedFaultIsVacuous
