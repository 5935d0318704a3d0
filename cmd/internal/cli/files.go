package cli

// This file has the small questions about files that many subcommands ask. All of them follow symbolic links.

import (
	"encoding/json"
	"os"
)

// IsFile reports whether name exists and is not a directory.
func IsFile(name string) bool {
	info, err := os.Stat(name)
	return err == nil && !info.IsDir()
}

// IsDir reports whether path exists and is a directory.
func IsDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// ReadJSON decodes the JSON file at path into v. Invalid JSON gives an error with the status ExitMalformed. An
// error of reading is returned as it is, so that callers can test for fs.ErrNotExist.
func ReadJSON(path string, v any) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(text, v); err != nil {
		return Malformedf("%s: %v", path, err)
	}
	return nil
}
