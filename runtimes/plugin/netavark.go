package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"
)

const (
	podmanTimeout = 20 * time.Second
	maxSpecBytes  = 500_000
)

func runNetavark(c *call) (int, *failure) {
	switch c.command {
	case "info":
		printJSON(map[string]any{"version": "1", "api_version": "1.0.0"})
		return 0, nil
	case "create", "setup", "teardown":
	default:
		return 0, fail(codeInvalidEnvironment, "unknown subcommand; use create, setup, teardown or info")
	}
	if f := c.readInput(); f != nil {
		return 0, f
	}
	c.ifName = c.text("network_options.interface_name")
	if c.command == "setup" {
		c.args = podmanSpec(c.text("container_id"))
	}
	return forward(c)
}

// podmanSpec returns the container's specification if it may have --dns, --add-host or a weft.*
// label, which netavark does not pass on. "podman inspect" would wait for this call.
func podmanSpec(container string) string {
	_, parent, _ := strings.Cut(readOrEmpty(fmt.Sprintf("/proc/%d/status", os.Getppid())), "\nPPid:\t")
	pid, _, _ := strings.Cut(parent, "\n")
	podman := "/proc/" + pid + "/exe"
	if target, err := os.Readlink(podman); err != nil || !strings.Contains(target, "/podman") {
		return ""
	}
	if !needsSpec(strings.ReplaceAll(readOrEmpty("/proc/"+pid+"/cmdline"), "\x00", " ")) {
		return ""
	}
	ctx, cancel := context.WithTimeout(context.Background(), podmanTimeout)
	defer cancel()
	command := exec.CommandContext(ctx, podman, "generate", "spec", "--compact", "--", container)
	command.Env = append(os.Environ(), "PATH="+strings.TrimPrefix(os.Getenv("PATH")+":/usr/sbin:/usr/bin:/sbin:/bin", ":"))
	spec, err := command.Output()
	if err != nil || len(spec) > maxSpecBytes {
		return ""
	}
	return string(spec)
}

func needsSpec(commandLine string) bool {
	for _, flag := range []string{" --dns", " --add-host", " --pod", " --requires", " weft.", "=weft."} {
		if strings.Contains(commandLine, flag) {
			return true
		}
	}
	return !strings.Contains(commandLine, "podman run ")
}

func readOrEmpty(file string) string {
	content, _ := os.ReadFile(file)
	return string(content)
}
