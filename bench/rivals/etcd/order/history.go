//go:build unix

package main

import (
	"fmt"
	"math"
	"math/rand/v2"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/tests/v3/robustness/model"
)

var keys = []string{"key0", "key1", "key2", "key3", "key4", "key5", "key6", "key7", "key8", "key9"}

// workload describes a history.
type workload struct {
	operations, clients int
	timeoutPercent      int  // of the writes; half of those take effect
	hasStaleRead        bool // near the end, one read returns the state of 100 operations earlier
}

// generate returns a history of gets, lists, puts and deletes. Operation i takes effect at the time 10*i.
func (w workload) generate(r *rand.Rand) (ops []porcupine.Operation) {
	states := []model.EtcdState{model.DeterministicModel(keys).Init().(model.EtcdState)}
	needsStaleRead := w.hasStaleRead
	reach := int64(5*w.clients - 1) // so that the calls of one client do not overlap
	for i := range w.operations {
		request := randomRequest(r, i)
		next, response := states[i].Step(request)
		if needsStaleRead && request.IsRead() && i > w.operations*9/10 {
			_, response = states[i-100].Step(request)
			needsStaleRead = false
		}
		op := porcupine.Operation{ClientId: i % w.clients, Input: request, Output: response}
		op.Call = int64(10*i) - r.Int64N(reach)
		op.Return = int64(10*i) + 1 + r.Int64N(reach)
		if !request.IsRead() && r.IntN(100) < w.timeoutPercent {
			op.Output = model.MaybeEtcdResponse{Error: "timeout"}
			op.Return = math.MaxInt64
			if r.IntN(2) == 0 {
				next = states[i]
			}
		}
		states = append(states, next)
		ops = append(ops, op)
	}
	return ops
}

// randomRequest returns a get (40%), a list (10%), a delete (10%), or a put of the value i.
func randomRequest(r *rand.Rand, i int) model.EtcdRequest {
	key := keys[r.IntN(len(keys))]
	read := func(options model.RangeOptions) model.EtcdRequest {
		return model.EtcdRequest{Type: model.Range, Range: &model.RangeRequest{RangeOptions: options}}
	}
	write := func(op model.EtcdOperation) model.EtcdRequest {
		return model.EtcdRequest{Type: model.Txn, Txn: &model.TxnRequest{OperationsOnSuccess: []model.EtcdOperation{op}}}
	}
	switch kind := r.IntN(10); {
	case kind < 4:
		return read(model.RangeOptions{Start: key})
	case kind == 4:
		return read(model.RangeOptions{Start: "key", End: "kez"})
	case kind == 5:
		return write(model.EtcdOperation{Type: model.DeleteOperation, Delete: model.DeleteOptions{Key: key}})
	}
	put := model.PutOptions{Key: key, Value: model.ToValueOrHash(fmt.Sprint(i))}
	return write(model.EtcdOperation{Type: model.PutOperation, Put: put})
}
