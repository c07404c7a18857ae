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
	// Unsupported means that no retry can succeed. Labels are then those of the command line.
	Unsupported bool `json:"unsupported,omitempty"`
}

// podman is the process on whose behalf the plugin runs.
type podman struct {
	executable  string
	commandLine []string
}

// isPodmanID is false for the containers of "podman build", which are not in podman's store.
func isPodmanID(container string) bool {
	return len(container) == 64 && strings.Trim(container, "0123456789abcdef") == ""
}

// findPodman looks at the parent, which is podman for CNI, and at its parent, which is for netavark.
func findPodman() *podman {
	pid := strconv.Itoa(os.Getppid())
	for i := 0; i < 2; i++ {
		executable := "/proc/" + pid + "/exe"
		if target, err := os.Readlink(executable); err == nil && strings.HasPrefix(filepath.Base(target), "podman") {
			return &podman{executable, strings.Split(readOrEmpty("/proc/"+pid+"/cmdline"), "\x00")}
		}
		_, parent, _ := strings.Cut(readOrEmpty("/proc/"+pid+"/status"), "\nPPid:\t")
		pid, _, _ = strings.Cut(parent, "\n")
	}
	return nil
}

// globalFlags returns the flags before the subcommand, such as --root, which locate podman's store,
// and the remaining words.
func (p *podman) globalFlags() (flags, words []string) {
	words = p.commandLine[1:]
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
	return flags, words
}

// typedLabels returns the labels of a "podman run" command. The flags end at the image's name.
func typedLabels(words []string) map[string]string {
	if len(words) > 0 && words[0] == "container" {
		words = words[1:]
	}
	if len(words) == 0 || words[0] != "run" {
		return nil
	}
	const switches = " --rm --detach --interactive --tty --init --privileged --read-only --replace --quiet "
	labels := map[string]string{}
	for words = words[1:]; len(words) > 1 && strings.HasPrefix(words[0], "-"); words = words[1:] {
		name, value, inline := strings.Cut(words[0], "=")
		isSwitch := strings.Trim(name[1:], "ditqP") == "" || strings.Contains(switches, " "+name+" ")
		if !inline && !isSwitch && !strings.HasPrefix(words[1], "-") {
			words = words[1:]
			value = words[0]
		}
		if key, text, _ := strings.Cut(value, "="); key != "" && (name == "--label" || name == "-l") {
			labels[key] = text
		}
	}
	return labels
}

// unreadable describes a container for which "podman generate spec" failed.
func (p *podman) unreadable(cause error) podmanSpec {
	spec := podmanSpec{Error: "'podman generate spec' failed: " + cause.Error()}
	_, words := p.globalFlags()
	tooOld := strings.Contains(spec.Error, "unknown flag") || strings.Contains(spec.Error, "unrecognized command")
	otherStore := strings.Contains(spec.Error, "could not find a pod or container") && strings.Contains(strings.Join(words, " "), " --root")
	if tooOld || otherStore {
		spec.Unsupported, spec.Labels, spec.ImageLabels = true, typedLabels(words), map[string]string{}
	}
	return spec
}

// describe reads a container from podman's store. "podman inspect" would wait for this very call.
func (p *podman) describe(container string) json.RawMessage {
	var spec podmanSpec
	if p == nil {
		spec = podmanSpec{Error: "the plugin found no podman among its parent processes", Unsupported: true}
	} else if err := p.read(&spec, "generate", "spec", "--compact", "--", container); err != nil {
		spec = p.unreadable(err)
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
	flags, _ := p.globalFlags()
	command := exec.CommandContext(ctx, p.executable, append(flags, arguments...)...)
	command.Env = append(os.Environ(), "PATH="+strings.TrimPrefix(os.Getenv("PATH")+":/usr/sbin:/usr/bin:/sbin:/bin", ":"))
	output, err := command.Output()
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("no response in %v", podmanTimeout)
	}
	var exit *exec.ExitError
	if errors.As(err, &exit) && len(exit.Stderr) > 0 {
		message := bytes.TrimSpace(exit.Stderr)
		// Warnings may precede podman's error, and a hint may follow it.
		message = message[bytes.LastIndex(message, []byte("\nError: "))+1:]
		line, _, _ := bytes.Cut(message, []byte("\n"))
		return fmt.Errorf("%.200s", line)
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
