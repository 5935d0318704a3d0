package process

// This file says where a process of a run is placed: on which simulated disk, and on which host of a private network.

import (
	"pinyon/harness/internal/disk"
	"pinyon/harness/internal/privatenet"
)

// Placement is the environment of a supervised process. The zero value is the machine as it is.
type Placement struct {
	Disk    *disk.Disk          // unless nil, it is mounted over the node's data directory
	Network *privatenet.Network // unless nil, the process runs on the host below
	Host    privatenet.Host
}
