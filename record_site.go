package pinyon

import (
	"fmt"
	"path"
	"runtime"
	"strings"
	"unsafe"
)

// site is a place in the user's code, as a return address.
type site uintptr

// callerSite returns where the calling function was called.
func callerSite() site {
	var pc [1]uintptr
	runtime.Callers(3, pc[:])
	return site(pc[0])
}

// funcSite returns where the function f is written: a func value points to its
// entry address. Walking the stack instead would double the cost of recording.
func funcSite[F any](f F) site { return **(**site)(unsafe.Pointer(&f)) + 1 }

func (s site) String() string {
	f, _ := runtime.CallersFrames([]uintptr{uintptr(s)}).Next()
	if method, ok := strings.CutSuffix(f.Function, "-fm"); ok { // a method value has no line
		return path.Base(method)
	}
	return fmt.Sprintf("%s:%d", path.Base(f.File), f.Line)
}
