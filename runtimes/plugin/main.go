// Weft's CNI plugin, and with arguments its netavark plugin. It forwards each call to the agent,
// and itself handles only what must work without one.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// Error codes of the CNI specification.
const (
	codeIncompatibleVersion = 1
	codeInvalidEnvironment  = 4
	codeIOFailure           = 5
	codeUndecodable         = 6
	codeInvalidConfig       = 7
	codeTryAgain            = 11
	codeNotAvailable        = 50
	codeCheckFailed         = 100 // Weft's own
)

// A response starts with the exit status, or with one of these requests.
const (
	runPodman     = '2'
	describeLater = '3'
)

type failure struct {
	code    int
	message string
}

func fail(code int, format string, args ...any) *failure {
	return &failure{code, fmt.Sprintf(format, args...)}
}

func main() {
	c := newCall(os.Args[1:])
	var status int
	var f *failure
	switch name := filepath.Base(os.Args[0]); {
	case name == "loopback" || name == "portmap":
		f = fail(codeIOFailure, "cannot run Weft's copy of %s: %v; restart this node's Weft pod, or install the standard CNI plugins",
			name, execBundled(name))
	case c.protocol == netavark && c.command == describeCommand && len(os.Args) > 8:
		describe(os.Args[2:])
	case c.protocol == cni:
		status, f = runCNI(c)
	default:
		status, f = runNetavark(c)
	}
	if f == nil {
		os.Exit(status)
	}
	if c.protocol == cni {
		printJSON(map[string]any{"cniVersion": c.responseVersion(), "code": f.code, "msg": f.message})
	} else {
		printJSON(map[string]any{"error": f.message})
	}
	os.Exit(1)
}

// forward prints the agent's response and returns the exit status. Removals and checks need no agent.
func forward(c *call) (int, *failure) {
	socket := c.socket()
	if c.command == "create" || (c.caller != nil && c.command != describeCommand) {
		awaitAgent(socket)
	}
	response, err := post(socket, c.encode())
	for arguments := []string{}; err == nil && response[0] == runPodman && c.caller != nil &&
		json.Unmarshal([]byte(response[1:]), &arguments) == nil; {
		c.caller.run(arguments)
		response, err = post(socket, c.encode())
	}
	if errors.Is(err, os.ErrPermission) {
		return 0, fail(codeIOFailure, "no permission to use %s; run as root", socket)
	}
	if err != nil && (c.command == "DEL" || c.command == "teardown") {
		removeWithoutAgent(c)
		// An agent may have started and read the queue meanwhile.
		if response, err = post(socket, c.encode()); err != nil {
			return 0, nil
		}
	}
	if err != nil && c.command == "CHECK" {
		return 0, checkWithoutAgent(c)
	}
	unavailable := codeTryAgain
	if c.command == "STATUS" {
		unavailable = codeNotAvailable
	}
	if err != nil {
		return 0, fail(unavailable, "no Weft agent responds at %s; start it with 'weft up'", socket)
	}
	status, output := response[0], response[1:]
	if status == describeLater && c.caller != nil {
		c.caller.describeLater(c)
		status = '0'
	}
	if status != '0' && status != '1' {
		return 0, fail(unavailable, "the agent refused the call; check its version and its log: %s", response)
	}
	if output != "" {
		fmt.Println(output)
	}
	return int(status - '0'), nil
}

func printJSON(object map[string]any) {
	if json.NewEncoder(os.Stdout).Encode(object) != nil {
		os.Exit(1)
	}
}
