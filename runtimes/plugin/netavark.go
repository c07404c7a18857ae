package main

import "strings"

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
	container := c.text("container_id")
	if c.command != "setup" || !isPodmanID(container) {
		return forward(c)
	}
	labels := c.text("network_options.options.labels")
	if labels == "" {
		labels = c.text("network.options.labels")
	}
	caller := findPodman()
	if labels == "true" || caller == nil || needsSpec(strings.Join(caller.commandLine, " ")) {
		c.args = string(caller.describe(container))
	} else if labels == "" {
		return caller.forwardThenReport(c, container)
	}
	return forward(c)
}

// needsSpec reports whether the container may have --dns, --add-host or a weft.* label, which
// netavark does not pass on.
func needsSpec(commandLine string) bool {
	for _, flag := range []string{" --dns", " --add-host", " --pod", " --requires", " weft.", "=weft."} {
		if strings.Contains(commandLine, flag) {
			return true
		}
	}
	return !strings.Contains(commandLine, "podman run ")
}
