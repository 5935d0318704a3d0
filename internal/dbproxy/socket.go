package dbproxy

// This file places the sockets through which a proxy takes orders. There is one for each of its ports, in a directory
// that only the user can enter.

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
)

// socketDirectory is a variable for the sake of tests.
var socketDirectory = userDirectory

func socketPath(directory string, port int) string {
	return filepath.Join(directory, fmt.Sprintf("%d.sock", port))
}

// checkPrivate returns an error if another user could make or reach a socket in the directory.
func checkPrivate(directory string) error {
	info, err := os.Lstat(directory)
	if err != nil {
		return err
	}
	if !info.IsDir() || !isPrivate(info) {
		return fmt.Errorf("%s must be a directory that belongs to you and that nobody else can use, "+
			"because the proxy takes its orders there; remove it, and start the proxy again", directory)
	}
	return nil
}

// listenForOrders opens the socket for a port. Closing the listener removes the socket.
func listenForOrders(port int) (net.Listener, error) {
	directory := socketDirectory()
	if err := os.Mkdir(directory, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return nil, err
	}
	if err := checkPrivate(directory); err != nil {
		return nil, err
	}
	path := socketPath(directory, port)
	if conn, err := net.Dial("unix", path); err == nil {
		conn.Close()
		return nil, fmt.Errorf("another proxy has port %d on another address; stop it, or choose another port", port)
	}
	os.Remove(path) // a proxy that was killed has left it behind
	return net.Listen("unix", path)
}
