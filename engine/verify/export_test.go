package verify

// SetClosureLimit lets a test take the way of large histories on small ones.
func SetClosureLimit(n int) (restore func()) {
	old := closureLimit
	closureLimit = n
	return func() { closureLimit = old }
}

// AllowsBySweep lets a test sweep a history that is small enough to try every order.
var AllowsBySweep = allowsBySweep
