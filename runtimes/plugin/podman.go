package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

const (
	podmanTimeout = 20 * time.Second
	maxSpecBytes  = 500_000
)

// podmanSpec is the part of a container's specification that podman does not pass to its plugins.
// The agent decodes it as a PodmanSpec.
type podmanSpec struct {
	CreateCommand []string          `json:"containerCreateCommand,omitempty"`
	Command       []string          `json:"command,omitempty"`
	Image         string            `json:"image,omitempty"`
	Labels        map[string]string `json:"labels,omitempty"`
	ImageLabels   map[string]string `json:"imageLabels"`
	Error         string            `json:"error,omitempty"`
}

// podman is the process on whose behalf the plugin runs.
type podman struct {
	executable string
	flags      []string
}

// findPodman looks at the parent, which is podman for CNI, and at its parent, which is for netavark.
func findPodman() *podman {
	pid := strconv.Itoa(os.Getppid())
	for i := 0; i < 2; i++ {
		executable := "/proc/" + pid + "/exe"
		if target, err := os.Readlink(executable); err == nil && strings.HasPrefix(filepath.Base(target), "podman") {
			return &podman{executable, globalFlags(strings.Split(readOrEmpty("/proc/"+pid+"/cmdline"), "\x00")[1:])}
		}
		_, parent, _ := strings.Cut(readOrEmpty("/proc/"+pid+"/status"), "\nPPid:\t")
		pid, _, _ = strings.Cut(parent, "\n")
	}
	return nil
}

// globalFlags returns the flags before the subcommand, such as --root, which locate podman's store.
func globalFlags(words []string) []string {
	var flags []string
	for len(words) > 1 && strings.HasPrefix(words[0], "-") {
		name, _, inline := strings.Cut(words[0], "=")
		length := 2
		if inline || strings.Contains(" --syslog --noout --transient-store --trace --debug -D ", " "+name+" ") {
			length = 1
		}
		if name != "--out" && name != "--noout" {
			flags = append(flags, words[:length]...)
		}
		words = words[length:]
	}
	return flags
}

// describe reads a container from podman's store. "podman inspect" would wait for this very call.
func (p *podman) describe(container string) json.RawMessage {
	var spec podmanSpec
	if p == nil {
		spec.Error = "the plugin found no podman among its parent processes"
	} else if err := p.read(&spec, "generate", "spec", "--compact", "--", container); err != nil {
		spec = podmanSpec{Error: "'podman generate spec' failed: " + err.Error()}
	} else if spec.Labels["weft.ingress-bandwidth"]+spec.Labels["weft.egress-bandwidth"] != "" {
		// Without an answer, the agent takes these labels for the image's, which cannot lift a limit.
		var labels map[string]string
		if spec.Image == "" || p.read(&labels, "image", "inspect", "--format", "{{json .Labels}}", "--", spec.Image) == nil {
			spec.ImageLabels = map[string]string{}
			for _, key := range []string{"weft.ingress-bandwidth", "weft.egress-bandwidth"} {
				spec.ImageLabels[key] = labels[key]
			}
		}
	}
	encoded, _ := json.Marshal(spec)
	if len(encoded) > maxSpecBytes {
		encoded, _ = json.Marshal(podmanSpec{Error: "its labels and command exceed 500,000 bytes"})
	}
	return encoded
}

func (p *podman) read(into any, arguments ...string) error {
	ctx, cancel := context.WithTimeout(context.Background(), podmanTimeout)
	defer cancel()
	command := exec.CommandContext(ctx, p.executable, append(append([]string{}, p.flags...), arguments...)...)
	command.Env = append(os.Environ(), "PATH="+strings.TrimPrefix(os.Getenv("PATH")+":/usr/sbin:/usr/bin:/sbin:/bin", ":"))
	output, err := command.Output()
	var exit *exec.ExitError
	if errors.As(err, &exit) && len(exit.Stderr) > 0 {
		message := bytes.TrimSpace(exit.Stderr)
		return fmt.Errorf("%.200s", message[bytes.LastIndexByte(message, '\n')+1:])
	}
	if err != nil {
		return err
	}
	return json.Unmarshal(output, into)
}

func readOrEmpty(file string) string {
	content, _ := os.ReadFile(file)
	return string(content)
}
