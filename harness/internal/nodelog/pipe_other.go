//go:build !linux

package nodelog

import (
	"errors"
	"os"
)

func logPipe() (reader, writer *os.File, err error) {
	return nil, nil, errors.New("starting a store requires Linux")
}
func readAvailable(uintptr, []byte) int { return 0 }
