package names

import "pinyon"

func _() {
	use(
		pinyon.AnyOrder, pinyon.ApplyOnDemand[int, int, int], pinyon.ChanOf[int],
		pinyon.Check[int, int, int], pinyon.CheckFile, pinyon.CheckRaw, pinyon.Consistent, pinyon.DryRun,
		pinyon.ErrMalformed, pinyon.ErrOptions, pinyon.ErrUnreadable, pinyon.FIFO, pinyon.Failed,
		pinyon.Follow, pinyon.GreatestFirst, pinyon.HardAfter, pinyon.HardBefore, pinyon.IsFile,
		pinyon.LeastFirst, pinyon.MapOf[int, int], pinyon.MutexOf, pinyon.NewOracle[int, int, int],
		pinyon.NewValidity[int, int, int, int], pinyon.ReadFile, pinyon.Record[int, int, int],
		pinyon.RecordCache[int, int], pinyon.RecordCounter, pinyon.RecordIDs[int],
		pinyon.RecordKV[int, int], pinyon.RecordLease, pinyon.RecordMutex, pinyon.RecordQueue[int],
		pinyon.RecordRWMutex, pinyon.RecordRegister[int], pinyon.RecordSemaphore, pinyon.RecordSet[int],
		pinyon.RecordStack[int], pinyon.RecordStore[int, int], pinyon.RegisterLevel,
		pinyon.RegisterModel[int, int, int], pinyon.RegisterOracle, pinyon.RegisteredLevels,
		pinyon.RegisteredModels, pinyon.RegisteredOracles, pinyon.Sequential[int, int, int],
		pinyon.SoftAfter, pinyon.SoftBefore, pinyon.StartModelProgram, pinyon.StepOnDemand[int, int, int],
		pinyon.Stress[int, int, int, int], pinyon.StressCache[int, int], pinyon.StressCounter,
		pinyon.StressIDs[int], pinyon.StressLease, pinyon.StressMap[int, int], pinyon.StressMutex,
		pinyon.StressPool[int], pinyon.StressQueue[int], pinyon.StressSemaphore, pinyon.StressSet[int],
		pinyon.StressStack[int], pinyon.StressStore[int, int], pinyon.Unknown, pinyon.Unordered,
		pinyon.Vacuous, pinyon.VerifyFile, pinyon.Violation,
	)
}

func _(v pinyon.Cache[int, int]) {
	use(
		v.Get, v.Set, v.SetWithTTL, v.GetOrSet, v.Delete, v.Clear, v.Wait, v.Close, v.Background, v.TTL,
		v.Tick, v.Dropped, v.Late,
	)
}

func _(v pinyon.CacheClient[int, int]) {
	use(v.Clear, v.Delete, v.Get, v.GetOrSet, v.Set, v.SetWithTTL, v.Wait)
}

func _(v pinyon.Client[int, int]) {
	use(v.Do, v.Hint, v.Key)
}

func _(v pinyon.Counter) {
	use(v.Add, v.AddAndGet, v.Load, v.Close)
}

func _(v pinyon.CounterClient) {
	use(v.Add, v.AddAndGet, v.Read)
}

func _(v pinyon.Definitions) {
	use(v.Model, v.Level, v.Oracles, v.Save)
}

func _(v pinyon.Following) {
	use(v.KeepGoing, v.PendingExpires, v.Violation, v.Totals)
}

func _(v pinyon.IDClient[int]) {
	use(v.Next)
}

func _(v pinyon.IDs[int]) {
	use(v.Next, v.Close, v.AnyOrder)
}

func _(v pinyon.KVClient[int, int]) {
	use(
		v.Clear, v.CompareAndDelete, v.CompareAndSwap, v.Delete, v.Get, v.LoadAndDelete, v.LoadOrStore,
		v.Put, v.Range, v.Swap,
	)
}

func _(v pinyon.Keys[int]) {
	use(v.All, v.Choose, v.Delete, v.Get, v.Lookup, v.Set)
}

func _(v pinyon.Kind) {
	use(v.String)
}

func _(v pinyon.Lease) {
	use(v.Acquire, v.AcquireToken, v.Renew, v.Release, v.Close, v.TTL)
}

func _(v pinyon.LeaseClient) {
	use(v.Acquire, v.AcquireToken, v.Release, v.Renew)
}

func _(v pinyon.Map[int, int]) {
	use(
		v.Load, v.Store, v.Delete, v.LoadOrStore, v.LoadAndDelete, v.Swap, v.CompareAndSwap,
		v.CompareAndDelete, v.Range, v.Clear, v.Close, v.SetIfAbsent, v.Compute, v.Len, v.Background,
	)
}

func _(v pinyon.Model[int, int, int]) {
	use(
		v.Name, v.Family, v.Init, v.InitFor, v.Apply, v.Step, v.StepContext, v.Steps, v.Equal, v.States,
		v.ReadOnly, v.Effect, v.Learns, v.Unknown, v.Footprint, v.Refusable, v.Holds, v.Demands, v.Writes,
		v.HoldsAll, v.Values, v.Texts, v.Avoids, v.Like, v.Items, v.Container, v.Elements, v.Lock,
		v.Members, v.Count, v.Cells, v.Revisions, v.Text, v.Describe, v.Why, v.NamesAnomalies,
		v.HasKeysOnDemand, v.Sealed,
	)
}

func _(v pinyon.ModelProgram) {
	use(v.Close, v.Name)
}

func _(v pinyon.Mutex) {
	use(v.Lock, v.Unlock, v.RLock, v.RUnlock, v.TryLock, v.TryRLock, v.Close, v.WithLock, v.WithRLock)
}

func _(v pinyon.MutexClient) {
	use(v.Lock, v.TryLock, v.Unlock)
}

func _(v pinyon.Operation[int, int, int]) {
	use(
		v.Input, v.Output, v.Hints, v.Name, v.Key, v.Process, v.Node, v.Call, v.Return, v.Pending,
		v.HasOutput, v.ReadOnly,
	)
}

func _(v pinyon.Options) {
	use(
		v.Model, v.Level, v.Oracles, v.MaxStaleness, v.Definitions, v.Require, v.Allow, v.Format, v.Map,
		v.Keyed, v.Order, v.Strict, v.Stdin, v.Together, v.Init, v.InitUnknown, v.Ignore, v.Async,
		v.NilRead, v.FailCas, v.Answers, v.Numeric, v.Ties, v.ClockError, v.PendingExpires, v.Sessions,
		v.Key, v.Engine, v.NoSplit, v.Anomalies, v.Staleness, v.FailFast, v.NoAdvice, v.Budget, v.MaxStates,
		v.MaxMemory, v.Workers, v.Debug, v.Progress, v.ViolationFound, v.Following, v.Resolve,
	)
}

func _(v pinyon.Ordering) {
	use(v.String)
}

func _(v pinyon.Pool[int]) {
	use(v.Get, v.TryGet, v.Put, v.Close, v.Size)
}

func _(v pinyon.Queue[int]) {
	use(
		v.Enqueue, v.TryEnqueue, v.Dequeue, v.TryDequeue, v.Peek, v.Len, v.Close, v.Capacity, v.Order,
		v.Spurious,
	)
}

func _(v pinyon.QueueClient[int]) {
	use(v.Dequeue, v.Enqueue, v.TryEnqueue)
}

var _ pinyon.QueueOrder

func _(v pinyon.RWMutexClient) {
	use(v.Lock, v.RLock, v.TryLock, v.TryRLock, v.Unlock)
}

func _(v pinyon.Range[int]) {
	use(v.From, v.To, v.Prefix, v.Limit, v.Reverse)
}

func _(v pinyon.Recorder[int]) {
	use(v.Client, v.Fault, v.Result)
}

func _(v pinyon.RegisterClient[int]) {
	use(v.CompareAndSwap, v.Read, v.Write)
}

func _(v pinyon.Result) {
	use(v.Kind, v.Report, v.Definitions, v.Proof, v.String, v.WriteCounterexample)
}

func _(v pinyon.Semaphore) {
	use(v.Acquire, v.TryAcquire, v.Release, v.Close, v.Permits, v.Weighted)
}

func _(v pinyon.SemaphoreClient) {
	use(v.Acquire, v.Release, v.TryAcquire)
}

func _(v pinyon.Set[int]) {
	use(v.Add, v.Remove, v.Delete, v.Contains, v.Len, v.Close)
}

func _(v pinyon.SetClient[int]) {
	use(v.Add, v.Contains, v.Remove)
}

func _(v pinyon.Stack[int]) {
	use(v.Push, v.Pop, v.Peek, v.Len, v.Close)
}

func _(v pinyon.StackClient[int]) {
	use(v.Pop, v.Push)
}

func _(v pinyon.Store[int, int]) {
	use(v.Get, v.Put, v.Delete, v.Batch, v.Scan, v.Update, v.View, v.Background, v.Close)
}

func _(v pinyon.StoreClient[int, int]) {
	use(v.Batch, v.Begin, v.Delete, v.Get, v.Put, v.Scan)
}

func _(v pinyon.StressOptions) {
	use(
		v.Level, v.Duration, v.Goroutines, v.Calls, v.Keys, v.Seed, v.Timeout, v.MinRounds,
		v.AllowUnchecked,
	)
}

func _(v pinyon.TB) {
	use(v.Cleanup, v.Errorf, v.Failed, v.Helper, v.Logf, v.Name)
}

func _(v pinyon.Times) {
	use(v.Call, v.Return)
}

func _(v pinyon.Txn[int, int]) {
	use(v.Get, v.Put, v.Delete, v.Scan, v.Append, v.List)
}

func _(v pinyon.TxnClient[int, int]) {
	use(v.Abort, v.Append, v.Commit, v.Delete, v.Get, v.List, v.Put, v.Scan)
}

func _(v pinyon.Write[int, int]) {
	use(v.Key, v.Value, v.Delete)
}
