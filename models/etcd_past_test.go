package models_test

import (
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models"
)

func TestEtcdInGoChecksPastRevisions(t *testing.T) {
	key := history.String("k")
	put := func(v string) models.EtcdIn {
		return models.EtcdDo(models.EtcdOp{F: "put", Key: key, Value: history.String(v)})
	}
	for _, c := range []struct {
		revision     int64
		result, want string
	}{
		{10, `{"count":0}`, "consistent"},
		{10, `{"count":1}`, "violation"},
		{11, `{"kvs":[{"value":"a"}]}`, "consistent"},
		{11, `{"kvs":[{"value":"b"}]}`, "violation"},
		{12, `{"kvs":[{"value":"b"}]}`, "consistent"},
		{9, `{}`, "consistent"},
		{9, `{"count":1}`, "which is before its start"},
	} {
		read := models.EtcdOp{F: "range", Key: key, Revision: c.revision}
		for result, in := range map[string]models.EtcdIn{
			c.result:                         models.EtcdDo(read),
			`{"results":[` + c.result + `]}`: {F: "txn", Then: models.ListOf(read)},
		} {
			ops := []history.Op[models.EtcdIn, history.Value]{
				{In: put("a"), Out: jsonValue(`{"revision":11}`), Invoke: 0, Return: 1},
				{In: put("b"), Out: jsonValue(`{"revision":12}`), Invoke: 2, Return: 3},
				{In: in, Out: jsonValue(result), Invoke: 4, Return: 5},
			}
			s, err := spec.Erase(&history.Of[models.EtcdIn, history.Value]{Ops: ops}, models.Etcd(10))
			if err != nil {
				t.Fatal(err)
			}
			level, _ := consistency.LookupLevel("linearizable")
			verdict, err := consistency.CheckSubject(t.Context(), s, level, consistency.Options{})
			if err != nil && !strings.Contains(err.Error(), c.want) || err == nil && verdict.Kind.String() != c.want {
				t.Errorf("%s at revision %d: got %v, %v; want %s", result, c.revision, verdict, err, c.want)
			}
		}
	}
}
