package brute

var MaxWork = &maxWork
