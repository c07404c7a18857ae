package main

import (
	"fmt"
	"os"
	"strings"
)

// As in DeviceNames and PublishedPorts.
const (
	portPrefix       = "wfe"
	portsTablePrefix = "weft-ports-"
)

// removeWithoutAgent is best effort: the agent also releases every endpoint whose namespace is gone.
func removeWithoutAgent(c *call) {
	var portName string
	err := withInterface(c.netns, c.ifName, func(inner, port link) error {
		portName = port.name
		return deleteLink(inner.index)
	})
	if err == nil && c.protocol == netavark {
		_ = deleteInetTable(portsTablePrefix + portName)
	}
	_ = queueRemoval(c)
}

// withInterface runs an action in the namespace, only if the interface's peer is a port of Weft.
func withInterface(netns, name string, action func(inner, port link) error) error {
	outside, err := listLinks()
	if err != nil {
		return err
	}
	return inNamespace(netns, func() error {
		inside, err := listLinks()
		if err != nil {
			return err
		}
		for index, link := range inside {
			if peer := outside[link.peer]; link.name == name && peer.peer == index && isPort(peer.name) {
				return action(link, peer)
			}
		}
		return fmt.Errorf("%s is missing or not attached to Weft", name)
	})
}

func isPort(name string) bool {
	return strings.HasPrefix(name, portPrefix) && strings.Trim(name[len(portPrefix):], "0123456789abcdef") == ""
}

// queueRemoval leaves the call for the next agent, which releases the address.
func queueRemoval(c *call) error {
	queue := c.socket() + ".removed"
	if err := os.Mkdir(queue, 0o700); err != nil && !os.IsExist(err) {
		return err
	}
	file, err := os.CreateTemp(queue, "")
	if err != nil {
		return err
	}
	defer file.Close()
	if _, err := file.WriteString(c.encode()); err != nil {
		return err
	}
	return os.Rename(file.Name(), file.Name()+".call")
}
