package pipeline_test

import (
	"testing"

	"pinyon"
)

// The columns of these logs are session, start, end, op, key, the condition, value and result.
const lockingMapping = "process=session,invoke=start,return=end,f=op,key=key,out=result"

var (
	versionLog  = tableKind{"session,start,end,op,key,version,value,result", lockingMapping, "rw-register"}
	oldValueLog = tableKind{"session,start,end,op,key,old,value,result", lockingMapping + ",in=old+value", "rw-register"}
)

func TestUpdatesWithAnExpectedVersion(t *testing.T) {
	const (
		first   = "1,1,2,insert,x,,a,INSERT 0 1; 1,3,4,update,x,1,b,UPDATE 1; "
		correct = first + "2,5,6,update,x,1,c,UPDATE 0; "
		counts  = "1,1,2,insert,x,1,a,1; 1,3,4,update,x,1,b,1; 2,5,6,update,x,1,c,0; 2,7,8,update,x,2,d,1"
		both    = "in=value+version"
	)
	versioned := pinyon.Options{Model: "versioned-kv"}
	gaps := pinyon.Options{Model: "versioned-kv:gaps"}
	versionLog.check(t, []tableCase{
		{name: "refused", rows: correct + "2,7,8,select,x,,,['b'|2]", mapping: both, options: versioned,
			want: "consistent"},
		{name: "version first", rows: correct + "2,7,8,select,x,2,b,SELECT 1", mapping: "in=version+value",
			options: versioned, want: "consistent"},
		{name: "stale select", rows: correct + "2,7,8,select,x,1,a", mapping: both, options: versioned,
			want: "violation"},
		{name: "lost row", rows: correct + "2,7,8,select,x,,,SELECT 0", mapping: both, options: versioned,
			want: "violation"},
		{name: "two winners", rows: first + "2,5,6,update,x,1,c,UPDATE 1", mapping: both, options: versioned,
			want: "violation"},
		{name: "wrongly refused", rows: first + "2,5,6,update,x,2,c,UPDATE 0", mapping: both, options: versioned,
			want: "violation"},
		{name: "counts", rows: counts, mapping: both, options: versioned, want: "consistent"},
		{name: "renamed counts", rows: "1,1,2,put,x,0,a,1; 1,3,4,update,x,1,b,1; 1,5,6,update,x,2,c,1",
			mapping: both + ",op.update=put", options: versioned, want: "consistent"},
		{name: "returned versions", rows: "1,1,2,insert,x,,a; 1,3,4,update,x,1,b,2; 1,5,6,update,x,2,c,1",
			mapping: both, options: versioned, want: "violation"},
		{name: "gaps", rows: correct + "2,7,8,update,x,9,d,UPDATE 1", mapping: both, options: gaps,
			want: "consistent"},
		{name: "versions from 0", rows: "1,1,2,insert,x,0,a; 1,3,4,update,x,0,b,1", mapping: both, options: versioned,
			want: "refused", says: "add 1 to each"},
		{name: "kv", rows: correct, mapping: "in=version+value", options: pinyon.Options{Model: "kv"},
			want: "refused", says: "use --model versioned-kv"},

		{name: "pair as value", rows: correct + "2,7,8,select,x,,,b", mapping: "in=version+value",
			want: "refused", says: "--model versioned-kv"},
		{name: "pair selected", rows: correct + "2,7,8,select,x,,,['b'|2]", mapping: both + ",op.update=update-if",
			want: "refused", says: "--model versioned-kv"},
		{name: "cas of a version", rows: correct, mapping: "in=version+value,op.update=cas",
			want: "refused", says: "named for a version"},
		{name: "new version in the value", rows: "1,1,2,insert,x,1,a; 1,3,4,update,x,2,b; 2,5,6,select,x,,,['b'|2]",
			mapping: both, want: "consistent"},
		{name: "unmapped version", rows: correct + "2,7,8,select,x,,,b", mapping: "in=value",
			want: "consistent", says: "taken as refused"},
		{name: "refused value is read", rows: correct + "2,7,8,select,x,,,c", mapping: "in=value", want: "violation"},
		{name: "no condition", rows: correct + "2,7,8,select,x,,,b", mapping: "in=value,op.update=update",
			want: "violation"},
	})
}

func TestUpdatesWithAnExpectedValue(t *testing.T) {
	const (
		first   = "1,1,2,insert,x,,a,INSERT 0 1; 1,3,4,update,x,a,b,UPDATE 1; "
		correct = first + "2,5,6,update,x,a,c,UPDATE 0; 2,7,8,select,x,,,b"
	)
	kv := pinyon.Options{Model: "kv"}
	oldValueLog.check(t, []tableCase{
		{name: "kv", rows: correct, options: kv, want: "consistent"},
		{name: "kv renamed", rows: correct, mapping: "op.update=cas", options: kv, want: "consistent"},
		{name: "kv two winners", rows: first + "2,5,6,update,x,a,c,1", options: kv, want: "violation"},
		{name: "kv second insert", rows: first + "2,5,6,insert,x,,c,INSERT 0 1", options: kv, want: "violation"},
		{name: "kv delete", rows: first + "2,5,6,delete,x,,,DELETE 0", options: kv, want: "violation"},
		{name: "kv no old value", rows: "1,1,2,insert,x,,a; 1,3,4,update,x,7,b,1", options: kv,
			want: "refused", says: "--model versioned-kv"},
		{name: "kv swap", rows: "1,1,2,put,x,,1; 1,3,4,update,x,,0,1; 1,5,6,update,x,,5,0", mapping: "op.update=swap",
			options: kv, want: "consistent"},
		{name: "transactions", rows: correct, want: "refused", says: "op.update=cas"},
		{name: "without selects", rows: first + "2,5,6,update,x,a,c,UPDATE 0", want: "refused", says: "op.update=cas"},
		{name: "as advised", rows: correct, mapping: "op.update=cas", want: "consistent"},
		{name: "torn row", rows: "1,1,2,insert,x,1,2; 1,3,4,update,x,3,4; 2,5,6,select,x,,,[1|4]", want: "violation"},
	})
}

func TestSelectsMustBeComparableWithWrites(t *testing.T) {
	sqlLog.check(t, []tableCase{
		{name: "no rows", rows: "1,insert,x,1; 1,select,y,,[]", want: "refused", says: "nil=[]"},
		{name: "as advised", rows: "1,insert,x,1; 1,select,x,,[]", mapping: "nil=[]", want: "violation"},
		{name: "list of rows", rows: "1,insert,x,1; 1,select,x,,[[1]]", want: "refused", says: "log only the value"},
		{name: "written list", rows: "1,insert,x,[1]; 1,select,x,,[1]", want: "consistent"},
		{name: "arithmetic", rows: "1,insert,x,1; 1,update,x,n + 1; 1,select,x,,2",
			want: "refused", says: "txn-counter"},
		{name: "text with a plus", rows: "1,insert,x,a; 1,update,x,a+1; 1,select,x,,a+1", want: "consistent"},
		{name: "repeated values", rows: "1,insert,x,5,5; 1,update,x,7,7; 1,update,x,0,0; 1,select,x,,0",
			want: "consistent"},
		{name: "one repeated value", rows: "1,insert,x,5; 1,update,x,7,7; 1,select,x,,7", want: "refused"},
		{name: "interval", rows: "1,insert,1,5; 1,delete,[1|9); 1,select,1,,5",
			want: "refused", says: "looks like a range"},
	})
}

func TestAnswersInOtherColumns(t *testing.T) {
	withErrors := tableKind{callLog.header + ",error", callLog.mapping + ",error=error", "kv"}
	withErrors.check(t, []tableCase{
		{name: "lost object", rows: "1,1,2,put,x,a; 2,3,4,get,x,,,error,NoSuchKey", want: "violation"},
		{name: "absent object", rows: "1,1,2,put,x,a; 2,3,4,get,y,,,error,NoSuchKey; 2,5,6,get,x,,a",
			want: "consistent"},
		{name: "other error", rows: "1,1,2,put,x,a; 2,3,4,get,x,,,error,SlowDown; 2,5,6,get,x,,a", want: "consistent"},
		{name: "as a result", rows: "1,1,2,get,x,,NOT_FOUND", want: "refused", says: "nil=NOT_FOUND"},
		{name: "as a value", rows: "1,1,2,put,x,NOT_FOUND; 1,3,4,get,x,,NOT_FOUND", want: "consistent"},
		{name: "status equals the value", rows: "1,1,2,put-if-absent,x,7,201; 2,3,4,put-if-absent,x,412,412",
			want: "consistent"},
		{name: "values are repeated", rows: "1,1,2,put-if-absent,x,7,7; 2,3,4,put-if-absent,x,412,412",
			want: "violation"},
	})
}

func TestAcknowledgedWritesAreInferredAsKV(t *testing.T) {
	noModel := tableKind{callLog.header, callLog.mapping, ""}
	noModel.check(t, []tableCase{
		{name: "word", rows: "1,1,2,SET,x,a,OK; 2,3,4,GET,x,,a", want: "consistent"},
		{name: "status", rows: "1,1,2,PUT,x,5,200; 1,3,4,PUT,x,6,200; 2,5,6,GET,x,,5", want: "violation"},
	})
}

func TestRowsWithoutAResult(t *testing.T) {
	callLog.check(t, []tableCase{
		{name: "beside a word", rows: "1,1,2,SETNX,x,a,OK; 2,3,4,SETNX,y,b", want: "refused", says: "add nil="},
		{name: "beside a count", rows: "1,1,2,SETNX,x,a,1; 2,3,4,SETNX,x,b", want: "refused", says: "add nil="},
		{name: "beside a status", rows: "1,1,2,cas,x,[null|1],200; 2,3,4,cas,x,[null|2]", want: "refused"},
		{name: "as advised", rows: "1,1,2,SETNX,x,a,OK; 2,3,4,SETNX,y,b,", mapping: "nil=", want: "violation"},
		{name: "null beside counts", rows: "1,1,2,SETNX,x,a,OK; 2,3,4,SETNX,x,b,0; 2,5,6,SETNX,x,b,null",
			want: "consistent"},
		{name: "spelled out", rows: "1,1,2,get,x,,(nil)", want: "refused", says: "nil=(nil)"},
	})
	tableKind{sqlLog.header + ",error", sqlLog.mapping + ",error=error", "rw-register"}.check(t, []tableCase{
		{name: "error alone", rows: "1,insert,x,a; 2,insert,x,b,,,duplicate key", want: "refused", says: "outcome="},
		{name: "error and outcome", rows: "1,insert,x,a; 2,insert,x,b,,fail,duplicate key; 1,select,x,,a",
			want: "consistent"},
	})
}

func TestAdviceLeadsToACheck(t *testing.T) {
	const counter = "1,insert,n,5,INSERT 0 1; 1,add,n,1,UPDATE 1; 1,select,n,,6"
	counters := pinyon.Options{Model: "txn-counter"}
	sqlLog.check(t, []tableCase{
		{name: "insert of a counter", rows: counter, options: counters, want: "refused", says: "op.insert=add"},
		{name: "as advised", rows: counter, mapping: "op.insert=add", options: counters, want: "consistent"},
		{name: "whole statement", rows: "1,SELECT v FROM t WHERE id = 1", want: "refused", says: "separate columns"},
	})
	callLog.check(t, []tableCase{
		{name: "range as key", rows: "1,1,2,put,a1,5; 1,3,4,scan,{'prefix':'a'},null,[]", want: "violation"},
		{name: "null key", rows: "1,1,2,put,a1,5; 1,3,4,scan,null,{'prefix':'a'},[]", want: "violation"},
	})
}
