package main

import (
	"bytes"
	"os"
	"runtime"
	"syscall"
	"unsafe"
)

// From linux/netfilter/nfnetlink.h and nf_tables.h.
const (
	nfnlSubsysNftables = 10
	nfnlMsgBatchBegin  = 16
	nfnlMsgBatchEnd    = 17
	nfprotoInet        = 1
	nftMsgDeltable     = 2
	nftaTableName      = 1
)

type link struct {
	name string
	peer int32
}

func inNamespace(path string, action func() error) error {
	namespace, err := os.Open(path)
	if err != nil {
		return err
	}
	defer namespace.Close()
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // never unlocked, so that no other goroutine gets this thread
		if _, _, errno := syscall.Syscall(sysSetns, namespace.Fd(), syscall.CLONE_NEWNET, 0); errno != 0 {
			done <- errno
			return
		}
		done <- action()
	}()
	return <-done
}

// listLinks returns this thread's interfaces by index.
func listLinks() (map[int32]link, error) {
	dump, err := syscall.NetlinkRIB(syscall.RTM_GETLINK, syscall.AF_UNSPEC)
	if err != nil {
		return nil, err
	}
	messages, err := syscall.ParseNetlinkMessage(dump)
	if err != nil {
		return nil, err
	}
	links := map[int32]link{}
	for i := range messages {
		if messages[i].Header.Type != syscall.RTM_NEWLINK {
			continue
		}
		attributes, err := syscall.ParseNetlinkRouteAttr(&messages[i])
		if err != nil {
			return nil, err
		}
		var found link
		for _, attribute := range attributes {
			switch attribute.Attr.Type {
			case syscall.IFLA_IFNAME:
				found.name = string(bytes.TrimRight(attribute.Value, "\x00"))
			case syscall.IFLA_LINK:
				copy(bytesOf(&found.peer), attribute.Value)
			}
		}
		var info syscall.IfInfomsg
		copy(bytesOf(&info), messages[i].Data)
		links[info.Index] = found
	}
	return links, nil
}

func deleteLink(index int32) error {
	return send(syscall.NETLINK_ROUTE, message(syscall.RTM_DELLINK, bytesOf(&syscall.IfInfomsg{Index: index})))
}

func deleteInetTable(name string) error {
	batch := []byte{syscall.AF_UNSPEC, 0, 0, nfnlSubsysNftables}
	value := []byte(name + "\x00")
	attribute := syscall.NlAttr{Len: uint16(syscall.SizeofNlAttr + len(value)), Type: nftaTableName}
	return send(syscall.NETLINK_NETFILTER,
		message(nfnlMsgBatchBegin, batch),
		message(nfnlSubsysNftables<<8|nftMsgDeltable, []byte{nfprotoInet, 0, 0, 0}, bytesOf(&attribute), value),
		message(nfnlMsgBatchEnd, batch))
}

func message(kind uint16, parts ...[]byte) []byte {
	body := bytes.Join(parts, nil)
	for len(body)%syscall.NLMSG_ALIGNTO != 0 {
		body = append(body, 0)
	}
	header := syscall.NlMsghdr{Len: uint32(syscall.NLMSG_HDRLEN + len(body)), Type: kind, Flags: syscall.NLM_F_REQUEST}
	return append(bytesOf(&header), body...)
}

// send returns once the kernel has processed the messages. It does not read their outcome.
func send(protocol int, messages ...[]byte) error {
	fd, err := syscall.Socket(syscall.AF_NETLINK, syscall.SOCK_RAW|syscall.SOCK_CLOEXEC, protocol)
	if err != nil {
		return err
	}
	defer syscall.Close(fd)
	return syscall.Sendto(fd, bytes.Join(messages, nil), 0, &syscall.SockaddrNetlink{Family: syscall.AF_NETLINK})
}

// bytesOf is a value's memory, since netlink uses the host's byte order.
func bytesOf[T any](value *T) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(value)), unsafe.Sizeof(*value))
}
