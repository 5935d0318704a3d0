package wallclock

// This file finds the vDSO of another process, installs the routine there, and sets and reads its data. The routine
// and its data take patchSize bytes, whose layout is in routine.go. entryPoints has the offset in the routine that
// replaces each function of the vDSO, and jump returns the instruction of jumpSize bytes that leads there.

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Process gives access to the wall clock of one process. It stays with the program that the process ran when it was
// opened, so it can never reach another process that gets the same ID.
type Process struct {
	pid    int
	memory *os.File
	vdso   int64  // the address of the vDSO
	image  []byte // the vDSO as it was when the process was opened
	// reading is the address at which the routine stores each result. The vDSO is read-only to the process, so this is
	// the last word of the main thread's stack, which the kernel leaves unused above the environment.
	reading int64
}

// Open opens a process that the caller may debug, such as its own descendant. It changes nothing.
func Open(pid int) (*Process, error) {
	if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" {
		return nil, fmt.Errorf("that needs Linux on amd64, and this is %s on %s", runtime.GOOS, runtime.GOARCH)
	}
	memory, err := os.OpenFile(fmt.Sprintf("/proc/%d/mem", pid), os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	p := &Process{pid: pid, memory: memory}
	if err := p.locate(); err != nil {
		return nil, errors.Join(err, p.Close())
	}
	return p, nil
}

// Close releases the process, whose clock stays as it is.
func (p *Process) Close() error { return p.memory.Close() }

// locate finds the vDSO and the stack.
func (p *Process) locate() error {
	maps, err := os.ReadFile(fmt.Sprintf("/proc/%d/maps", p.pid))
	if err != nil {
		return err
	}
	start, end := findMapping(string(maps), "[vdso]")
	_, stackEnd := findMapping(string(maps), "[stack]")
	if end-start < int64(patchSize) || stackEnd == 0 {
		return fmt.Errorf("process %d has no vDSO, or has exited", p.pid)
	}
	p.vdso = start
	p.reading = stackEnd - 8
	p.image = make([]byte, end-start)
	_, err = p.memory.ReadAt(p.image, start)
	return err
}

// findMapping returns the addresses of the mapping with this name in the text of /proc/PID/maps, or zeros.
func findMapping(maps, name string) (start, end int64) {
	for line := range strings.Lines(maps) {
		fields := strings.Fields(line)
		if len(fields) == 6 && fields[5] == name {
			_, _ = fmt.Sscanf(fields[0], "%x-%x", &start, &end)
			break
		}
	}
	return start, end
}

// patchOffset is where in the vDSO the routine goes: into the padding at its end.
func (p *Process) patchOffset() int64 { return int64(len(p.image) - patchSize) }

// Patched reports whether the process has the routine, from Patch or from its parent.
func (p *Process) Patched() bool {
	return bytes.HasPrefix(p.image[p.patchOffset():], []byte(routine[:readingAddressOffset]))
}

// Supported returns why the clocks of processes cannot be changed on this machine, or nil. It tries a write to our own
// vDSO that changes nothing, since some kernels forbid all writes to read-only memory.
func Supported() error {
	p, err := Open(os.Getpid())
	if err != nil {
		return err
	}
	defer p.Close()
	if _, err := p.functions(); err != nil {
		return err
	}
	if err := p.write(p.vdso+p.patchOffset(), p.image[p.patchOffset():]); err != nil {
		return fmt.Errorf("the kernel does not let a debugger change a process's code: %w", err)
	}
	return nil
}

// functions checks that the vDSO can be patched, and returns the address of each function that is to be replaced.
func (p *Process) functions() (map[string]int64, error) {
	library, err := elf.NewFile(bytes.NewReader(p.image))
	if err != nil || library.Machine != elf.EM_X86_64 || library.Class != elf.ELFCLASS64 {
		return nil, fmt.Errorf("process %d is not a program for amd64", p.pid)
	}
	inUse := func(segment *elf.Prog) bool { return int64(segment.Off+segment.Memsz) > p.patchOffset() }
	hasRoom := p.Patched() || bytes.Equal(p.image[p.patchOffset():], make([]byte, patchSize))
	if !hasRoom || slices.ContainsFunc(library.Progs, inUse) {
		return nil, fmt.Errorf("the vDSO of this kernel has no room for %d more bytes", patchSize)
	}
	symbols, err := library.DynamicSymbols()
	if err != nil {
		return nil, err
	}
	addresses := map[string]int64{}
	for _, symbol := range symbols {
		_, replaced := entryPoints[symbol.Name]
		if replaced && symbol.Size >= jumpSize && symbol.Value < uint64(p.patchOffset()) {
			addresses[symbol.Name] = p.vdso + int64(symbol.Value)
		}
	}
	if len(addresses) < len(entryPoints) {
		return nil, errors.New("the vDSO of this kernel lacks the usual functions for the time")
	}
	return addresses, nil
}

// ErrBusy means that Patch has changed nothing, because a thread was about to run the very bytes that it replaces.
// The caller should let the process run for a moment, stop it, and try again.
var ErrBusy = errors.New("a thread is reading the clock")

// Patch installs the routine, with a clock that is still correct. All threads of the process must be stopped, as by
// SIGSTOP, so that none of them runs half of an old instruction and half of a new one.
func (p *Process) Patch() error {
	if p.Patched() {
		return nil
	}
	functions, err := p.functions()
	if err != nil {
		return err
	}
	if err := p.checkThreadsAreOutside(functions); err != nil {
		return err
	}
	unused, err := p.readWord(p.reading)
	if err != nil {
		return err
	}
	if unused != 0 {
		return fmt.Errorf("process %d uses the last word of its stack", p.pid)
	}
	patch := make([]byte, patchSize)
	copy(patch, routine)
	binary.LittleEndian.PutUint64(patch[readingAddressOffset:], uint64(p.reading))
	start := p.vdso + p.patchOffset()
	if err := p.write(start, patch); err != nil {
		return err
	}
	copy(p.image[p.patchOffset():], patch)
	for name, address := range functions {
		err = errors.Join(err, p.write(address, jump(address, start+entryPoints[name])))
	}
	return err
}

// checkThreadsAreOutside returns ErrBusy if a thread runs, or would continue inside the first bytes of a function.
func (p *Process) checkThreadsAreOutside(functions map[string]int64) error {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/syscall", p.pid))
	for _, path := range threads {
		text, err := os.ReadFile(path)
		if errors.Is(err, os.ErrNotExist) {
			continue // the thread has exited
		}
		if err != nil {
			return err
		}
		// The last word is the thread's program counter, or "running".
		line := strings.TrimSpace(string(text))
		counter, err := strconv.ParseInt(line[strings.LastIndexByte(line, ' ')+1:], 0, 64)
		if err != nil {
			return ErrBusy
		}
		for _, address := range functions {
			if counter > address && counter < address+jumpSize {
				return ErrBusy
			}
		}
	}
	return nil
}

// Set gives a patched process a new skew. The process may be running.
//
// The routine's code is followed by two slots, each of which can hold a skew, and by a selector with the offset of the
// one in use: 0 or slotSize. Set fills the idle slot and then switches to it by writing a single byte, so that no
// thread sees half a skew.
func (p *Process) Set(skew Skew) error {
	if !p.Patched() {
		return fmt.Errorf("process %d is not patched", p.pid)
	}
	start := p.vdso + p.patchOffset()
	selector, err := p.readWord(start + int64(selectorOffset))
	if err != nil {
		return err
	}
	idleSlot := slotSize - selector&slotSize
	if err := p.write(start+int64(slotsOffset)+idleSlot, skew.slot()); err != nil {
		return err
	}
	return p.write(start+int64(selectorOffset), []byte{byte(idleSlot)})
}

// TakeReading returns the latest time that a patched process has got from its wall clock. It returns the zero time if
// the process has not asked since the previous call.
func (p *Process) TakeReading() (time.Time, error) {
	if !p.Patched() {
		return time.Time{}, nil
	}
	nanoseconds, err := p.readWord(p.reading)
	if err != nil || nanoseconds == 0 {
		return time.Time{}, err
	}
	return time.Unix(0, nanoseconds), p.write(p.reading, make([]byte, 8))
}

func (p *Process) readWord(address int64) (int64, error) {
	var word [8]byte
	_, err := p.memory.ReadAt(word[:], address)
	return int64(binary.LittleEndian.Uint64(word[:])), err
}

func (p *Process) write(address int64, data []byte) error {
	_, err := p.memory.WriteAt(data, address)
	return err
}
