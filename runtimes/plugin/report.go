package main

import (
	"os"
	"os/exec"
	"syscall"
)

// reportCommand is the subcommand of the background process, and the command of its call.
const reportCommand = "report-labels"

// forwardThenReport attaches a container whose labels do not count. The agent needs them only for a
// warning, so a background process reads them and the container does not wait.
func (p *podman) forwardThenReport(c *call, container string) (int, *failure) {
	status, f := forward(c)
	// podman's entry in /proc may be gone before the background process uses it.
	if executable, err := os.Readlink(p.executable); err == nil && status == 0 && f == nil {
		flags, _ := p.globalFlags()
		arguments := []string{reportCommand, c.socket(), c.protocol, container, c.ifName, executable}
		background := exec.Command("/proc/self/exe", append(append(arguments, flags...), "start")...)
		background.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
		_ = background.Start()
	}
	return status, f
}

// reportLabels is the background process. Its arguments end with a command line of podman.
func reportLabels(arguments []string) {
	socket, caller := arguments[0], podman{arguments[4], arguments[4:]}
	c := call{protocol: arguments[1], command: reportCommand, containerID: arguments[2], ifName: arguments[3]}
	c.args = string(caller.describe(c.containerID))
	_, _ = post(socket, c.encode())
}
