package main

import (
	"encoding/json"
	"fmt"
	"net/netip"
)

// checkWithoutAgent compares the interface with prevResult. A container keeps its traffic while the
// agent is down, and CRI-O would have its pod replaced if CHECK failed for that reason alone.
func checkWithoutAgent(c *call) *failure {
	var previous struct {
		Interfaces []struct{ Name, Sandbox string }
		IPs        []struct {
			Address   netip.Prefix
			Interface *uint
		}
	}
	if result := c.config["prevResult"]; result != nil && json.Unmarshal(result, &previous) != nil {
		return fail(codeUndecodable, "prevResult is not a CNI result")
	}
	err := withInterface(c.netns, c.ifName, func(inner, port link) error {
		if !inner.up || !port.up || port.master == 0 {
			return fmt.Errorf("%s is down or off its bridge", c.ifName)
		}
		actual, err := listAddresses(inner.index)
		if err != nil {
			return err
		}
		for _, ip := range previous.IPs {
			if ip.Interface == nil || *ip.Interface >= uint(len(previous.Interfaces)) {
				continue
			}
			device := previous.Interfaces[*ip.Interface]
			if device.Name == c.ifName && device.Sandbox != "" && !actual[ip.Address] {
				return fmt.Errorf("%s lacks the address %s", c.ifName, ip.Address)
			}
		}
		return nil
	})
	if err != nil {
		return fail(codeCheckFailed, "%v; start the agent with 'weft up', and recreate the container", err)
	}
	return nil
}
