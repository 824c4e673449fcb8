// The router between the zones: it reads IP packets from the TUN device "wan", and writes them back after a delay.
//
//	router DELAY     such as 15ms, for each direction
//
// It prints "ready" when the device exists, and ends with its input. Each line of the input is a command:
//
//	forget           drops the packets of all present connections from now on, as a firewall that has lost its state
//	block IP:PORT    drops the packets to that address
//	unblock
package main

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"log"
	"net/netip"
	"os"
	"strings"
	"sync"
	"syscall"
	"time"
	"unsafe"
)

const (
	// With this header the kernel passes segments of up to 64 KiB, which leaves the CPU to the brokers.
	virtioHeaderBytes = 10
	checksumAndTso4   = 0x01 | 0x02
	packetBytesMax    = virtioHeaderBytes + 65536
	queuedPacketsMax  = 8192
	synFlag           = 0x02
)

type packet struct {
	bytes []byte
	due   time.Time
}

type flow struct{ from, to netip.AddrPort }

type firewall struct {
	sync.Mutex
	known   map[flow]bool
	blocked netip.AddrPort
}

func (wall *firewall) allows(ip []byte) bool {
	if ip[0]>>4 != 4 || ip[9] != syscall.IPPROTO_TCP {
		return false
	}
	tcp := ip[4*(ip[0]&0x0f):]
	from := netip.AddrPortFrom(netip.AddrFrom4([4]byte(ip[12:16])), binary.BigEndian.Uint16(tcp))
	to := netip.AddrPortFrom(netip.AddrFrom4([4]byte(ip[16:20])), binary.BigEndian.Uint16(tcp[2:]))
	wall.Lock()
	defer wall.Unlock()
	if tcp[13]&synFlag != 0 {
		wall.known[flow{from, to}], wall.known[flow{to, from}] = true, true
	}
	return to != wall.blocked && wall.known[flow{from, to}]
}

func (wall *firewall) apply(line string) {
	wall.Lock()
	defer wall.Unlock()
	switch command, address, _ := strings.Cut(line, " "); command {
	case "forget":
		wall.known = map[flow]bool{}
	case "block":
		wall.blocked = netip.MustParseAddrPort(address)
	case "unblock":
		wall.blocked = netip.AddrPort{}
	default:
		log.Fatalf("unknown command: %s", line)
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func openDevice() int {
	device, err := syscall.Open("/dev/net/tun", syscall.O_RDWR, 0)
	check(err)
	var request struct {
		name  [16]byte
		flags uint16
		_     [22]byte
	}
	copy(request.name[:], "wan")
	request.flags = syscall.IFF_TUN | syscall.IFF_NO_PI | syscall.IFF_VNET_HDR
	_, _, errno := syscall.Syscall(syscall.SYS_IOCTL, uintptr(device), syscall.TUNSETIFF, uintptr(unsafe.Pointer(&request)))
	if errno == 0 {
		_, _, errno = syscall.Syscall(syscall.SYS_IOCTL, uintptr(device), syscall.TUNSETOFFLOAD, checksumAndTso4)
	}
	if errno != 0 {
		log.Fatal(errno)
	}
	return device
}

var buffers = sync.Pool{New: func() any { return new([packetBytesMax]byte) }}

func receive(device int, wall *firewall, delay time.Duration, queue chan<- packet) {
	for {
		buffer := buffers.Get().(*[packetBytesMax]byte)
		size, err := syscall.Read(device, buffer[:])
		check(err)
		if wall.allows(buffer[virtioHeaderBytes:size]) {
			queue <- packet{buffer[:size], time.Now().Add(delay)}
		} else {
			buffers.Put(buffer)
		}
	}
}

func deliver(device int, queue <-chan packet) {
	for next := range queue {
		// time.Sleep rounds up to a millisecond.
		for left := time.Until(next.due); left > 0; left = time.Until(next.due) {
			duration := syscall.NsecToTimespec(left.Nanoseconds())
			_ = syscall.Nanosleep(&duration, nil)
		}
		_, err := syscall.Write(device, next.bytes)
		check(err)
		buffers.Put((*[packetBytesMax]byte)(next.bytes[:packetBytesMax]))
	}
}

func main() {
	delay, err := time.ParseDuration(os.Args[1])
	check(err)
	device := openDevice()
	wall := &firewall{known: map[flow]bool{}}
	queue := make(chan packet, queuedPacketsMax)
	go receive(device, wall, delay, queue)
	go deliver(device, queue)
	fmt.Println("ready")
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		wall.apply(lines.Text())
	}
}
