package process

// This file lets a supervisor see the exits of a start script's background jobs. After "JOB & SERVER &", the shell
// exits and the supervisor adopts both processes, so it needs no help. After "JOB & exec SERVER" or "JOB & SERVER", the
// job's parent is the server or the shell, and the kernel tells only the parent. The supervisor therefore watches the
// shell's children. A job that nobody reaps shows its status in /proc. Since Linux 6.15, a pidfd also keeps the status
// of a job that its parent has reaped.
//
// The processes that the server itself starts and reaps are the server's business, and must not be taken for jobs.

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// jobPollInterval is the longest time between two looks at the jobs.
	jobPollInterval = 50 * time.Millisecond
	// neglectedAfter is in how many looks a zombie must be seen before its parent is assumed not to know of it.
	neglectedAfter = 10
)

// shells are the programs that may still start background jobs.
var shells = []string{"sh", "dash", "bash", "ash", "busybox"}

// job is a child of the start script's shell, which may be a background job.
type job struct {
	pid        int
	pidfd      int // -1 if the kernel has none
	name       string
	background bool // the shell has started it with &
	neglected  int  // in how many looks it was a zombie, although its parent could run
}

// watchJobs calls exited for the background jobs of the shell with this pid. It returns when none is left to watch.
func watchJobs(shell int, exited func(name string, status syscall.WaitStatus)) {
	jobs := map[int]*job{} // by pid
	isShell := true
	for pause := time.Millisecond; isShell || len(jobs) > 0; pause = min(pause+pause/2, jobPollInterval) {
		if isShell {
			// The children are listed once more after an exec, for those that were started just before it.
			program, _ := os.Readlink(fmt.Sprintf("/proc/%d/exe", shell))
			isShell = slices.Contains(shells, filepath.Base(program))
			addJobs(jobs, shell)
		}
		parent := readProcessStatus(shell)
		maps.DeleteFunc(jobs, func(_ int, j *job) bool {
			over := j.look(parent, exited)
			if over {
				_ = unix.Close(j.pidfd)
			}
			return over
		})
		time.Sleep(pause)
	}
}

// addJobs adds the children of a process that are not yet among the jobs.
func addJobs(jobs map[int]*job, parent int) {
	children, _ := os.ReadFile(fmt.Sprintf("/proc/%d/task/%[1]d/children", parent))
	for field := range strings.FieldsSeq(string(children)) {
		pid, err := strconv.Atoi(field)
		if err != nil || jobs[pid] != nil {
			continue
		}
		pidfd, _ := unix.PidfdOpen(pid, 0) // -1 if it fails
		jobs[pid] = &job{pid: pid, pidfd: pidfd}
	}
}

// look calls exited if j has turned out to be a background job that has exited. It reports whether j needs no more
// watching.
func (j *job) look(parent processStatus, exited func(name string, status syscall.WaitStatus)) (over bool) {
	now := readProcessStatus(j.pid)
	if now.parent != parent.pid {
		// It was reaped, or else the supervisor has adopted it and will reap it.
		info := unix.PidfdInfo{Mask: unix.PIDFD_INFO_EXIT}
		if j.background && unix.IoctlPidfdInfo(j.pidfd, &info) == nil && info.Mask&unix.PIDFD_INFO_EXIT != 0 {
			exited(j.name, syscall.WaitStatus(info.Exit_code))
		}
		return true
	}
	j.name = now.name
	// POSIX has a shell start its background jobs with SIGINT and SIGQUIT ignored. A job may undo that.
	j.background = j.background || now.ignoresTerminal && !parent.ignoresTerminal
	if now.isZombie && (parent.state == "S" || parent.state == "R") {
		j.neglected++
	}
	if now.isZombie && (j.background || j.neglected >= neglectedAfter) {
		exited(j.name, now.exit)
		return true
	}
	return false
}

// processStatus is part of /proc/PID/stat. For a process that is gone, only pid is set.
type processStatus struct {
	pid, parent     int
	name, state     string
	ignoresTerminal bool // it ignores both SIGINT and SIGQUIT
	isZombie        bool // all its threads have ended
	exit            syscall.WaitStatus
}

func readProcessStatus(pid int) processStatus {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	// The name is in parentheses, and may contain anything.
	nameEnd := bytes.LastIndexByte(text, ')')
	fields := strings.Fields(string(text[nameEnd+1:]))
	// These are the numbers of the fields in proc_pid_stat(5).
	const stateField, parentField, threadsField, ignoredField, exitField = 3, 4, 20, 33, 52
	if len(fields) <= exitField-stateField {
		return processStatus{pid: pid}
	}
	number := func(field int) uint64 {
		n, _ := strconv.ParseUint(fields[field-stateField], 10, 64)
		return n
	}
	const terminalSignals = 1<<(syscall.SIGINT-1) | 1<<(syscall.SIGQUIT-1)
	return processStatus{
		pid:             pid,
		parent:          int(number(parentField)),
		name:            string(text[bytes.IndexByte(text, '(')+1 : nameEnd]),
		state:           fields[0],
		ignoresTerminal: number(ignoredField)&terminalSignals == terminalSignals,
		isZombie:        fields[0] == "Z" && number(threadsField) <= 1,
		exit:            syscall.WaitStatus(number(exitField)),
	}
}
