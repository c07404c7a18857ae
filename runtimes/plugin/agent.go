package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

const (
	agentTimeout = 90 * time.Second

	// startTimeout is below the 90 s that systemd gives a Quadlet unit to start.
	startTimeout = 60 * time.Second
	startPoll    = 100 * time.Millisecond
)

// awaitAgent waits for an agent that is starting, because podman does not retry. podman sets up one
// container at a time, so all calls share one deadline, which the age of a file marks. Otherwise an
// absent agent would hold up the containers of other networks for minutes.
func awaitAgent(socket string) {
	mark := socket + ".awaited"
	for isAbsent(socket) {
		info, err := os.Stat(mark)
		if err != nil || time.Since(info.ModTime()) > 10*startTimeout {
			if os.MkdirAll(filepath.Dir(mark), 0o755) != nil || os.WriteFile(mark, []byte{'\n'}, 0o600) != nil {
				return
			}
		} else if time.Since(info.ModTime()) > startTimeout {
			return
		}
		time.Sleep(startPoll)
	}
	_ = os.Remove(mark)
}

func isAbsent(socket string) bool {
	agent, err := connect(socket)
	if err == nil {
		agent.Close()
	}
	return errors.Is(err, syscall.ENOENT) || errors.Is(err, syscall.ECONNREFUSED)
}

func connect(socket string) (*os.File, error) {
	fd, err := syscall.Socket(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	if err := syscall.Connect(fd, &syscall.SockaddrUnix{Name: socket}); err != nil {
		syscall.Close(fd)
		return nil, err
	}
	return os.NewFile(uintptr(fd), socket), nil
}

// post returns the body of the agent's response, which is never empty.
func post(socket, body string) (string, error) {
	var response string
	done := make(chan error, 1)
	go func() {
		var err error
		response, err = exchange(socket, body)
		done <- err
	}()
	select {
	case err := <-done:
		return response, err
	case <-time.After(agentTimeout):
		return "", os.ErrDeadlineExceeded
	}
}

// exchange speaks HTTP/1.0 itself, because net/http would add megabytes to the executable.
func exchange(socket, body string) (string, error) {
	agent, err := connect(socket)
	if err != nil {
		return "", err
	}
	defer agent.Close()
	// An agent that refuses a request responds and closes early, so only the response counts.
	_, _ = fmt.Fprintf(agent, "POST /plugin/v1 HTTP/1.0\r\nContent-Length: %d\r\n\r\n%s", len(body), body)
	received, _ := io.ReadAll(agent)
	_, response, _ := strings.Cut(string(received), "\r\n\r\n")
	if response == "" {
		return "", io.ErrUnexpectedEOF
	}
	return response, nil
}
