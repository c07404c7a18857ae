package main

import (
	"fmt"
	"io"
	"os"
	"strings"
	"syscall"
	"time"
)

const agentTimeout = 90 * time.Second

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
	fd, err := syscall.Socket(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return "", err
	}
	agent := os.NewFile(uintptr(fd), socket)
	defer agent.Close()
	if err := syscall.Connect(fd, &syscall.SockaddrUnix{Name: socket}); err != nil {
		return "", err
	}
	// An agent that refuses a request responds and closes early, so only the response counts.
	_, _ = fmt.Fprintf(agent, "POST /plugin/v1 HTTP/1.0\r\nContent-Length: %d\r\n\r\n%s", len(body), body)
	received, _ := io.ReadAll(agent)
	_, response, _ := strings.Cut(string(received), "\r\n\r\n")
	if response == "" {
		return "", io.ErrUnexpectedEOF
	}
	return response, nil
}
