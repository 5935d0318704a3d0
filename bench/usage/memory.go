package usage

import (
	"fmt"
	"os"
	"strings"
)

// ResetPeak forgets the most resident memory so far where the system can, and
// returns the resident memory in MB.
func ResetPeak() float64 {
	os.WriteFile("/proc/self/clear_refs", []byte("5"), 0) // where it fails, the peak is that of the process
	return memoryField("VmRSS:")
}

// Peak is the most resident memory in MB.
func Peak() float64 { return memoryField("VmHWM:") }

// memoryField reads a field of the process's status in MB; 0 where there is none.
func memoryField(name string) float64 {
	text, _ := os.ReadFile("/proc/self/status")
	_, rest, _ := strings.Cut(string(text), "\n"+name)
	var kb float64
	fmt.Sscan(rest, &kb)
	return kb / 1024
}
