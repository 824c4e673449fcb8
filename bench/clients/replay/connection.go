// A connection that sends whole frames, and reads each response into the same memory.
package main

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"io"
	"net"
	"time"
)

const silenceMax = 2 * time.Minute

var big = binary.BigEndian

type connection struct {
	net.Conn
	reader *bufio.Reader
	buffer []byte
}

func (plan *plan) dial(address string, end time.Time) *connection {
	socket := must(net.Dial("tcp", address))
	if plan.Authority != "" {
		authorities := x509.NewCertPool()
		authorities.AppendCertsFromPEM([]byte(plan.Authority))
		host, _, _ := net.SplitHostPort(address)
		socket = tls.Client(socket, &tls.Config{RootCAs: authorities, ServerName: host})
	}
	check(socket.SetDeadline(end.Add(silenceMax)))
	return &connection{Conn: socket, reader: bufio.NewReader(socket)}
}

// Returns the body after the correlation id, which is valid until the next call.
func (c *connection) response() []byte {
	var size [4]byte
	must(io.ReadFull(c.reader, size[:]))
	length := int(big.Uint32(size[:]))
	if cap(c.buffer) < length {
		c.buffer = make([]byte, 2*length)
	}
	must(io.ReadFull(c.reader, c.buffer[:length]))
	return c.buffer[4:length]
}
