// Sends prepared requests for a given time, while consumers read all records. It is compiled and decodes no record,
// because the CPU that it takes is missing from the brokers.
//
//	replay PLAN
//
// The plan is JSON. The result has the number of requests that each broker has answered, and the records that each
// consumer has read.
package main

import (
	"encoding/json"
	"log"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

type plan struct {
	Milliseconds int
	// The certificate of the brokers' authority; empty without TLS.
	Authority string
	// Each producer and each consumer has a connection to every broker.
	Producers, InFlight, Consumers int
	RequestRecords                 int64
	Topic                          string
	Brokers                        []broker
}

type broker struct {
	Address string
	// The file with the requests, which all producers send in turn.
	Frames     string
	Partitions []int32
	// Without producers, the consumers read this many records again and again.
	Backlog int64
}

// Producers stay at most this many records ahead of the slowest consumer, so that the consumers read live traffic.
const leadMax = 300_000

// The records of one broker.
type progress struct {
	written   atomic.Int64
	read      []atomic.Int64
	isWritten atomic.Bool
}

func (p *progress) lead() (lead int64) {
	for index := range p.read {
		lead = max(lead, p.written.Load()-p.read[index].Load())
	}
	return lead
}

func main() {
	var plan plan
	check(json.Unmarshal([]byte(os.Args[1]), &plan))
	answered := make([]int64, len(plan.Brokers))
	var read atomic.Int64
	var done sync.WaitGroup
	start := time.Now()
	end := start.Add(time.Duration(plan.Milliseconds) * time.Millisecond)
	for index, broker := range plan.Brokers {
		done.Go(func() { answered[index] = plan.run(broker, end, &read) })
	}
	done.Wait()
	result := map[string]any{
		"requests":    answered,
		"readRecords": read.Load() / int64(max(1, plan.Consumers)),
		"seconds":     time.Since(start).Seconds(),
	}
	check(json.NewEncoder(os.Stdout).Encode(result))
}

// Returns the number of produce requests, when the consumers have all their records.
func (plan *plan) run(broker broker, end time.Time, read *atomic.Int64) (answered int64) {
	progress := &progress{read: make([]atomic.Int64, plan.Consumers)}
	var producers, consumers sync.WaitGroup
	for first := range plan.Producers {
		producers.Go(func() { atomic.AddInt64(&answered, plan.produce(broker, first, end, progress)) })
	}
	for index := range plan.Consumers {
		consumers.Go(func() {
			own := &progress.read[index]
			if plan.Producers == 0 {
				plan.readBacklog(broker, end, own)
			} else {
				plan.follow(broker, end, own, progress)
			}
			read.Add(own.Load())
		})
	}
	producers.Wait()
	progress.isWritten.Store(true)
	consumers.Wait()
	return answered
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[Value any](value Value, err error) Value {
	check(err)
	return value
}
