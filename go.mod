module pinyon

go 1.27.0

require (
	github.com/bits-and-blooms/bitset v1.30.3 // sets of operations
	github.com/hanwen/go-fuse/v2 v2.12.1 // the laboratory only: power failures
	github.com/itchyny/gojq v0.12.22 // the HTTP client only: the expressions of cluster files
	github.com/spf13/cobra v1.10.2
	github.com/spf13/pflag v1.1.0 // cobra's flags, to tell which were given
	github.com/vishvananda/netlink v1.3.1 // the test harness only: the interfaces of a private network
	go.etcd.io/raft/v3 v3.7.0 // fixture stores only: the consensus under kvraft and its kin
	golang.org/x/net v0.65.0 // the HTTP client only: the parser of HTML
	golang.org/x/sys v0.51.0
	golang.org/x/term v0.49.0
	golang.org/x/text v0.45.0 // histories in UTF-16
	google.golang.org/protobuf v1.36.12 // fixture stores only: the bytes of raft's messages and log entries
	gopkg.in/yaml.v3 v3.0.1 // oracles; nodes with positions, for errors
)

require (
	github.com/inconshreveable/mousetrap v1.1.0 // indirect
	github.com/itchyny/timefmt-go v0.1.9 // indirect
	github.com/vishvananda/netns v0.0.5 // indirect
)
