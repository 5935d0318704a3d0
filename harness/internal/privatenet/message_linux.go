package privatenet

// This file is the protocol between the calling process and the hub. They exchange JSON messages over Unix sockets
// that keep message boundaries. A message may carry open files (SCM_RIGHTS; see unix(7)), which stay usable in
// whichever namespace receives them.

import (
	"encoding/json"
	"errors"
	"io"
	"net"
	"os"

	"pinyon/internal/algo"

	"golang.org/x/sys/unix"
)

// request asks the hub for a process or a socket on one host. The first file of its message is a new socket, on which
// the hub sends the reply. For a process, the other files become its descriptors 0, 1, 2 and so on.
type request struct {
	Host Host
	// Args, unless empty, starts a copy of the running program with these arguments. The hub closes the socket
	// of the reply when that process has exited. Without Args, the hub replies with an unconnected TCP socket.
	Args []string
	// Mounts gives the process a mount namespace of its own, and the right to mount there.
	Mounts bool
}

// reply is the hub's answer to a request. The hub also sends one when it has set up the network, with the packet
// socket of each node and then that of the clients' host.
type reply struct {
	Error     string
	Forbidden bool   // the error is a lack of permission, or a limit on namespaces
	Pid       int    // of the process that was started
	TempDir   string // of the network; it has a subdirectory for each host
}

// The limits of one message. Linux allows 253 files.
const (
	maxMessageBytes = 64 << 10
	maxMessageFiles = 253
)

// socketPair returns two connected sockets: one for use in this process, and one to give to another.
func socketPair() (*net.UnixConn, *os.File, error) {
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, nil, os.NewSyscallError("socketpair", err)
	}
	theirs := os.NewFile(uintptr(pair[1]), "hub socket")
	ours, err := asConnection(os.NewFile(uintptr(pair[0]), "hub socket"))
	if err != nil {
		return nil, nil, errors.Join(err, theirs.Close())
	}
	return ours, theirs, nil
}

// asConnection converts a Unix socket to a connection, and closes the file.
func asConnection(file *os.File) (*net.UnixConn, error) {
	defer file.Close()
	connection, err := net.FileConn(file)
	if err != nil {
		return nil, err
	}
	unixConnection, ok := connection.(*net.UnixConn)
	if !ok {
		return nil, errors.Join(errors.New("not a Unix socket"), connection.Close())
	}
	return unixConnection, nil
}

// send sends a message with files. The caller still has to close its own copies of them.
func send(connection *net.UnixConn, message any, files ...*os.File) error {
	text, err := json.Marshal(message)
	if err != nil {
		return err
	}
	var rights []byte
	if len(files) > 0 {
		descriptors := algo.Map(files, func(file *os.File) int { return int(file.Fd()) })
		rights = unix.UnixRights(descriptors...)
	}
	_, _, err = connection.WriteMsgUnix(text, rights, nil)
	return err
}

// receive reads one message into the value that message points to, and returns its files.
// It returns io.EOF if the other side has closed the socket.
func receive(connection *net.UnixConn, message any) ([]*os.File, error) {
	text := make([]byte, maxMessageBytes)
	rights := make([]byte, unix.CmsgSpace(4*maxMessageFiles)) // a descriptor takes 4 bytes
	textLength, rightsLength, _, _, err := connection.ReadMsgUnix(text, rights)
	if err != nil {
		return nil, err
	}
	if textLength == 0 {
		return nil, io.EOF
	}
	controlMessages, err := unix.ParseSocketControlMessage(rights[:rightsLength])
	if err != nil {
		return nil, err
	}
	var files []*os.File
	for i := range controlMessages {
		descriptors, _ := unix.ParseUnixRights(&controlMessages[i])
		for _, descriptor := range descriptors {
			files = append(files, os.NewFile(uintptr(descriptor), "received file"))
		}
	}
	return files, json.Unmarshal(text[:textLength], message)
}

func closeFiles(files []*os.File) {
	for _, file := range files {
		_ = file.Close()
	}
}
