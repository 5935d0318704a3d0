package main

// The rules that keep the example store kvlsm correct. Without one of them, its runs would report a violation that no
// bug was selected for.

const (
	lsmLeasesGo  = "kvstores/kvlsm_leases.go"
	lsmMembersGo = "kvstores/kvlsm_members.go"
)

var _ = add([]mutation{
	logged("TestWritesOutwaitLeases", "No lease is granted while a write waits.", lsmLeasesGo,
		`leases.writers > 0`, `leases.writers > 9`),
	logged("TestWritesOutwaitLeases", "A lease may date from before a restart.", lsmLeasesGo,
		`&keyLeases{expire: leaseTerm}`, `&keyLeases{}`),
	logged("TestReplacedNodeCopiesItsKeys", "A node that was removed does not serve.", lsmMembersGo,
		`n.removed = true`, `n.removed = false`),
	logged("TestReplacedNodeCopiesItsKeys", "A node stays while another needs the keys that it keeps.", lsmMembersGo,
		`if !ready {`, `if false {`),
})
