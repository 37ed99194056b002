package vaultdev

import (
	"encoding/binary"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// peerInode returns the inode of the socket at the other end of a local IPv4 connection, or "" if Linux's /proc does not list it.
func peerInode(conn net.Conn) string {
	table, err := os.ReadFile("/proc/net/tcp")
	if err != nil {
		return ""
	}
	return socketInode(string(table), conn.RemoteAddr().String(), conn.LocalAddr().String())
}

// holdsSocket reports whether a process has the socket with this inode open.
func holdsSocket(pid int, inode string) bool {
	if inode == "" {
		return false
	}

	opened, err := filepath.Glob("/proc/" + strconv.Itoa(pid) + "/fd/*")
	if err != nil {
		return false
	}
	for _, file := range opened {
		if target, err := os.Readlink(file); err == nil && target == "socket:["+inode+"]" {
			return true
		}
	}

	return false
}

// socketInode returns the inode of the socket with these addresses in the contents of /proc/net/tcp, or "".
func socketInode(table, local, remote string) string {
	const inodeColumn = 9
	here := procAddress(local)
	there := procAddress(remote)
	for line := range strings.Lines(table) {
		columns := strings.Fields(line)
		if len(columns) > inodeColumn && columns[1] == here && columns[2] == there {
			return columns[inodeColumn]
		}
	}
	return ""
}

// procAddress formats an IPv4 address and port as Linux's /proc does: in hexadecimal, with the address in native byte order. It
// returns "" for other input.
func procAddress(hostPort string) string {
	address, err := netip.ParseAddrPort(hostPort)
	if err != nil || !address.Addr().Is4() {
		return ""
	}
	bytes := address.Addr().As4()
	return fmt.Sprintf("%08X:%04X", binary.NativeEndian.Uint32(bytes[:]), address.Port())
}
