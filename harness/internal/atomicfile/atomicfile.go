package atomicfile

import (
	"errors"
	"os"
)

// Write lets write fill a file, which appears under its name only once it is complete. So a full disk or a
// kill leaves the earlier file, or none, and never a part.
func Write(path string, write func(*os.File) error) error {
	file, err := os.Create(path + ".part")
	if err != nil {
		return err
	}
	err = errors.Join(write(file), file.Close())
	if err == nil {
		err = os.Rename(file.Name(), path)
	}
	if err != nil {
		_ = os.Remove(file.Name())
	}
	return err
}
