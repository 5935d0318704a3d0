package privatenet

// This file explains to the user why a machine cannot have a private network, and what to do about it.

import (
	"errors"
	"fmt"
	"os"
	"strings"
)

// ErrUnavailable means that this machine does not allow the namespaces that a private network needs.
var ErrUnavailable = errors.New("this machine does not allow a private network")

// restriction is a kernel setting that can forbid user namespaces.
type restriction struct {
	setting    string // as the command sysctl names it
	forbidding string // the value that forbids them
	allowing   string
}

var restrictions = []restriction{
	{setting: "kernel.apparmor_restrict_unprivileged_userns", forbidding: "1", allowing: "0"}, // Ubuntu since 23.10
	{setting: "kernel.unprivileged_userns_clone", forbidding: "0", allowing: "1"},             // older Debian
	{setting: "user.max_user_namespaces", forbidding: "0", allowing: "10000"},
	{setting: "user.max_net_namespaces", forbidding: "0", allowing: "10000"},
}

// unavailable wraps the cause of a failure in ErrUnavailable, and adds the remedy.
func unavailable(cause error) error {
	return fmt.Errorf("%w: %w\n%s", ErrUnavailable, cause, remedy(readSetting))
}

// remedy says how to allow the namespaces. read returns the value of a kernel setting, or "" if there is none.
func remedy(read func(setting string) string) string {
	for _, r := range restrictions {
		if read(r.setting) == r.forbidding {
			return fmt.Sprintf("To allow it until the next reboot, run: sudo sysctl %s=%s", r.setting, r.allowing)
		}
	}
	return "It needs Linux, and either root or unprivileged user namespaces. Start a Docker container with " +
		"--security-opt seccomp=unconfined --security-opt apparmor=unconfined, or with --privileged. " +
		"As root, also pass --cap-add SYS_ADMIN --cap-add NET_ADMIN --cap-add SYS_PTRACE."
}

func readSetting(setting string) string {
	value, _ := os.ReadFile("/proc/sys/" + strings.ReplaceAll(setting, ".", "/"))
	return strings.TrimSpace(string(value))
}
