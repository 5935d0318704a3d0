// Package privatenet gives each node of a store its own network stack, and connects the nodes through a switch that
// can delay, drop, duplicate or reject any packet. A server needs no special configuration for it: it binds its usual
// ports, advertises its own address, and may use TCP or UDP.
//
// The network consists of Linux network namespaces, which need no privileges where user namespaces are allowed. It
// has no route to the outside, and nothing of it is visible on the machine that runs it.
//
//	n1, 10.0.0.1     n2, 10.0.0.2     clients, 10.0.0.254       hosts, each in a network namespace
//	     │                │                   │                  one virtual Ethernet cable (veth) each
//	     └────────────────┼───────────────────┘
//	                     hub                                     a helper process that owns the namespaces
//	                      │                                      one packet socket for each cable
//	                   Switch                                    goroutines of the calling process
//
// Each node has a host of its own, and all clients share one. A client's number is part of the addresses that it dials,
// so that the switch can tell the clients apart (addresses.go).
//
// The hub is a copy of the running program. It creates the hosts and starts processes on them. It has to be a process
// of its own, because Linux does not let a program with several threads, such as any Go program, enter a user
// namespace. It exits when its socket to the calling process closes, however that process dies.
//
// The switch applies the same links and rules (faultnet.Link and faultnet.Rule) as the TCP proxies of package faultnet,
// so one schedule of faults works on both kinds of network.
//
// Read network_linux.go first, for how the test harness uses the package, and then switch.go.
package privatenet
