// Package planted measures how well the driver finds ten classic bugs, and that it passes
// their correct twins. None has a data race, so the race detector finds none of them.
//
//	go test ./bench/planted -v -timeout 0 -planted.bugs 100 -planted.twins 1000
//
// This measures the same beside 20 busy loops, in about seven minutes on two cores:
//
//	go test ./bench/planted -v -timeout 0 -run Busy -planted.busy 20 -planted.bugs 10 -planted.twins 1
//
// Without these flags each is run once, and the bugs yield at their weak spot, so that a
// busy machine finds them too.
//
// The package has only tests. "The driver" is the stress tester of package internal/recorder, and a twin is the
// same object without its bug.
package planted
