package main

import (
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
	if port, err := deleteInterface(c.netns, c.ifName); err == nil && c.protocol == netavark {
		_ = deleteInetTable(portsTablePrefix + port)
	}
	_ = queueRemoval(c)
}

// deleteInterface deletes an interface only if its peer is a port of Weft, and returns that port.
func deleteInterface(netns, name string) (port string, err error) {
	outside, err := listLinks()
	if err != nil {
		return "", err
	}
	err = inNamespace(netns, func() error {
		inside, err := listLinks()
		if err != nil {
			return err
		}
		for index, link := range inside {
			if peer := outside[link.peer]; link.name == name && peer.peer == index && isPort(peer.name) {
				port = peer.name
				return deleteLink(index)
			}
		}
		return os.ErrNotExist
	})
	return port, err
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
