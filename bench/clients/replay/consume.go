// A consumer that fetches with the sizes of Java's consumer, and checks that the offsets have no gap.
package main

import (
	"log"
	"sync/atomic"
	"time"
)

const (
	fetchKey, fetchVersion = 1, 4
	// A round ends at most this much after its last record.
	waitMsMax         = 20
	responseBytesMax  = 50 << 20
	partitionBytesMax = 1 << 20
	// In version 4: the partition, its error, two offsets, no aborted transactions, and the size of the records.
	partitionHeaderBytes = 30
	batchHeaderBytes     = 61
)

func (plan *plan) follow(broker broker, end time.Time, read *atomic.Int64, progress *progress) {
	connection, next := plan.dial(broker.Address, end), map[int32]uint64{}
	defer connection.Close()
	for !progress.isWritten.Load() || read.Load() < progress.written.Load() {
		read.Add(connection.fetch(plan.Topic, broker.Partitions, next))
	}
}

func (plan *plan) readBacklog(broker broker, end time.Time, read *atomic.Int64) {
	connection, next := plan.dial(broker.Address, end), map[int32]uint64{}
	defer connection.Close()
	for time.Now().Before(end) {
		if read.Add(connection.fetch(plan.Topic, broker.Partitions, next))%broker.Backlog == 0 {
			clear(next)
		}
	}
}

// Returns the number of records, and advances their partitions in `next`.
func (c *connection) fetch(topic string, partitions []int32, next map[int32]uint64) (count int64) {
	must(c.Write(fetchRequest(topic, partitions, next)))
	// The throttle time, one topic with its name, and the number of partitions come first.
	for rest := c.response()[14+len(topic):]; len(rest) > 0; {
		partition, code, size := int32(big.Uint32(rest)), big.Uint16(rest[4:]), max(0, int32(big.Uint32(rest[26:])))
		if code != 0 {
			log.Fatalf("partition %d: error %d", partition, code)
		}
		offset := offsetAfter(rest[partitionHeaderBytes:][:size], next[partition])
		count += int64(offset - next[partition])
		next[partition], rest = offset, rest[partitionHeaderBytes+size:]
	}
	return count
}

// Apache Kafka cuts the last batch off at the limit.
func offsetAfter(batches []byte, offset uint64) uint64 {
	for len(batches) >= batchHeaderBytes {
		size := 12 + int(big.Uint32(batches[8:]))
		if size > len(batches) {
			break
		}
		if big.Uint64(batches) != offset {
			log.Fatalf("offset %d instead of %d", big.Uint64(batches), offset)
		}
		offset += uint64(big.Uint32(batches[57:]))
		batches = batches[size:]
	}
	return offset
}

func fetchRequest(topic string, partitions []int32, next map[int32]uint64) []byte {
	const noReplica, bytesMin, uncommitted = 1<<32 - 1, 1, 0
	frame := big.AppendUint16(big.AppendUint16(make([]byte, 4, 4096), fetchKey), fetchVersion)
	frame = appendText(big.AppendUint32(frame, 1), "replay")
	for _, field := range []uint32{noReplica, waitMsMax, bytesMin, responseBytesMax} {
		frame = big.AppendUint32(frame, field)
	}
	frame = appendText(big.AppendUint32(append(frame, uncommitted), 1), topic)
	frame = big.AppendUint32(frame, uint32(len(partitions)))
	for _, partition := range partitions {
		frame = big.AppendUint64(big.AppendUint32(frame, uint32(partition)), next[partition])
		frame = big.AppendUint32(frame, partitionBytesMax)
	}
	big.PutUint32(frame, uint32(len(frame)-4))
	return frame
}

func appendText(frame []byte, text string) []byte {
	return append(big.AppendUint16(frame, uint16(len(text))), text...)
}
