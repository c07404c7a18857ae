package main

import (
	"bytes"
	"net/netip"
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
	name                string
	index, peer, master int32
	up                  bool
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

// dump visits each message of one kind in a routing dump, with its attributes by type.
func dump(request int, kind uint16, visit func(header []byte, attributes map[uint16][]byte)) error {
	response, err := syscall.NetlinkRIB(request, syscall.AF_UNSPEC)
	if err != nil {
		return err
	}
	messages, err := syscall.ParseNetlinkMessage(response)
	if err != nil {
		return err
	}
	for i := range messages {
		if messages[i].Header.Type != kind {
			continue
		}
		attributes, err := syscall.ParseNetlinkRouteAttr(&messages[i])
		if err != nil {
			return err
		}
		byType := map[uint16][]byte{}
		for _, attribute := range attributes {
			byType[attribute.Attr.Type] = attribute.Value
		}
		visit(messages[i].Data, byType)
	}
	return nil
}

// listLinks returns this thread's interfaces by index.
func listLinks() (map[int32]link, error) {
	links := map[int32]link{}
	return links, dump(syscall.RTM_GETLINK, syscall.RTM_NEWLINK, func(header []byte, attributes map[uint16][]byte) {
		var info syscall.IfInfomsg
		copy(bytesOf(&info), header)
		found := link{
			name:  string(bytes.TrimRight(attributes[syscall.IFLA_IFNAME], "\x00")),
			index: info.Index,
			up:    info.Flags&syscall.IFF_UP != 0,
		}
		copy(bytesOf(&found.peer), attributes[syscall.IFLA_LINK])
		copy(bytesOf(&found.master), attributes[syscall.IFLA_MASTER])
		links[info.Index] = found
	})
}

// listAddresses returns the addresses of one of this thread's interfaces.
func listAddresses(index int32) (map[netip.Prefix]bool, error) {
	addresses := map[netip.Prefix]bool{}
	return addresses, dump(syscall.RTM_GETADDR, syscall.RTM_NEWADDR, func(header []byte, attributes map[uint16][]byte) {
		var info syscall.IfAddrmsg
		copy(bytesOf(&info), header)
		if ip, ok := netip.AddrFromSlice(attributes[syscall.IFA_ADDRESS]); ok && int32(info.Index) == index {
			addresses[netip.PrefixFrom(ip, int(info.Prefixlen))] = true
		}
	})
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
