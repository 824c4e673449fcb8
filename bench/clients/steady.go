// The clients of `npm run bench -- steady`. The first argument selects one of `modes`. Each ends by itself, and prints
// JSON lines. It is built in the Go module of the interop tests.
package main

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"math"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

var (
	bootstrap  = flag.String("bootstrap", "", "the broker's address")
	authority  = flag.String("authority", "", "the certificate to trust; enables TLS")
	topic      = flag.String("topic", "", "an existing topic")
	seconds    = flag.Int("seconds", 0, "the duration")
	clients    = flag.Int("clients", 1, "the number of clients")
	rate       = flag.Int("rate", 0, "records a second; 0 for no limit")
	valueBytes = flag.Int("valueBytes", 1000, "the size of a value")
	keys       = flag.Int("keys", 1_000_000, "the number of different keys")
	modes      = map[string]func(){"measure": measure, "produce": produce, "replay": replay, "connect": connect, "join": join, "metadata": metadata}
	background = context.Background()
)

// The groups form and the producers connect during the lead-in, which is not measured.
const groups, members, leadInSeconds = 2, 3, 5

func main() {
	check(flag.CommandLine.Parse(os.Args[2:]))
	modes[os.Args[1]]()
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func checkProduced(_ *kgo.Record, err error) { check(err) }

func emit(value any) { check(json.NewEncoder(os.Stdout).Encode(value)) }

func isRunning(start time.Time) bool { return time.Since(start).Seconds() < float64(*seconds) }

func open(options ...kgo.Opt) *kgo.Client {
	options = append(options, kgo.SeedBrokers(*bootstrap), kgo.DefaultProduceTopic(*topic),
		kgo.ProducerLinger(5*time.Millisecond), kgo.ProducerBatchCompression(kgo.NoCompression()))
	if *authority != "" {
		pem, err := os.ReadFile(*authority)
		check(err)
		roots := x509.NewCertPool()
		roots.AppendCertsFromPEM(pem)
		options = append(options, kgo.DialTLSConfig(&tls.Config{RootCAs: roots}))
	}
	client, err := kgo.NewClient(options...)
	check(err)
	return client
}

func dueTime(start time.Time, index int) time.Time {
	if *rate == 0 {
		return start
	}
	return start.Add(time.Duration(float64(index) / float64(*rate) * float64(time.Second)))
}

func keyOf(index int) []byte { return strconv.AppendInt(nil, int64(index%*keys), 10) }

// Prints, for each second, how many records had which latency in microseconds. Latency counts from the time when a
// record was due. A second is printed when each group has all of its records, so a stall hides nothing.
func measure() {
	producers := make([]*kgo.Client, *clients)
	for at := range producers {
		producers[at] = open()
		check(producers[at].ProduceSync(background, &kgo.Record{}).FirstErr())
	}
	type arrival struct {
		group, index int
		at           time.Time
	}
	arrivals := make(chan arrival, 100_000)
	for at := range groups * members {
		client := open(kgo.ConsumerGroup(fmt.Sprint(*topic, "-", at%groups)), kgo.ConsumeTopics(*topic))
		defer client.Close()
		go func() {
			for fetches := (kgo.Fetches{}); !fetches.IsClientClosed(); fetches = client.PollFetches(background) {
				check(fetches.Err())
				now := time.Now()
				for record := range fetches.RecordsAll() {
					if len(record.Value) > 0 {
						arrivals <- arrival{at % groups, int(binary.BigEndian.Uint64(record.Value)), now}
					}
				}
			}
		}()
	}
	start, total := time.Now(), leadInSeconds+*seconds
	go func() {
		for index := range total * *rate {
			time.Sleep(time.Until(dueTime(start, index)))
			value := make([]byte, *valueBytes)
			binary.BigEndian.PutUint64(value, uint64(index))
			producers[index%*clients].Produce(background, &kgo.Record{Key: keyOf(index), Value: value}, checkProduced)
		}
	}()
	seen, counts, histograms := make([]bool, groups*total**rate), make([]int, total), make([]map[int]int, total)
	for next := 0; next < total; {
		each := <-arrivals
		if seen[each.index*groups+each.group] {
			continue
		}
		seen[each.index*groups+each.group] = true
		second := each.index / *rate
		if counts[second]++; counts[second] == 1 {
			histograms[second] = map[int]int{}
		}
		histograms[second][bucketOf(each.at.Sub(dueTime(start, each.index)))]++
		for ; next < total && counts[next] == groups**rate; next++ {
			emit(map[string]any{"second": next - leadInSeconds, "counts": histograms[next]})
			histograms[next] = nil
		}
	}
}

// Rounds up by at most 2 %.
func bucketOf(latency time.Duration) int {
	return int(math.Pow(1.02, math.Ceil(math.Log(float64(latency.Microseconds()+1))/math.Log(1.02))))
}

func emitRate(start time.Time, records int) {
	emit(map[string]float64{"megabytesPerSecond": float64(records**valueBytes) / 1e6 / time.Since(start).Seconds()})
}

func produce() {
	client, value := open(kgo.MaxBufferedBytes(64<<20), kgo.MaxBufferedRecords(100_000)), make([]byte, *valueBytes)
	rand.Read(value)
	start, index := time.Now(), 0
	for ; isRunning(start); index++ {
		time.Sleep(time.Until(dueTime(start, index)))
		client.Produce(background, &kgo.Record{Key: keyOf(index), Value: value}, checkProduced)
	}
	check(client.Flush(background))
	emitRate(start, index)
}

func replay() {
	client, start, records := open(kgo.ConsumeTopics(*topic)), time.Now(), 0
	limited, cancel := context.WithTimeout(background, time.Duration(*seconds)*time.Second)
	defer cancel()
	for fetches := (kgo.Fetches{}); limited.Err() == nil; fetches = client.PollFetches(limited) {
		check(fetches.Err())
		records += fetches.NumRecords()
		time.Sleep(time.Until(dueTime(start, records)))
	}
	emitRate(start, records)
}

// Every five seconds, all clients connect at once, send a record and leave.
func connect() {
	inRounds(5*time.Second, func(client *kgo.Client) error {
		return client.ProduceSync(background, &kgo.Record{Value: make([]byte, *valueBytes)}).FirstErr()
	})
}

// Every five seconds, a consumer joins a group, reads for two seconds, commits and leaves.
func join() {
	inRounds(5*time.Second, func(client *kgo.Client) error {
		limited, cancel := context.WithTimeout(background, 2*time.Second)
		defer cancel()
		for fetches := (kgo.Fetches{}); limited.Err() == nil; fetches = client.PollFetches(limited) {
			check(fetches.Err())
		}
		return client.CommitUncommittedOffsets(background)
	}, kgo.ConsumerGroup(*topic), kgo.ConsumeTopics(*topic))
}

// Ten times a second, a new client requests all metadata.
func metadata() {
	inRounds(100*time.Millisecond, func(client *kgo.Client) error {
		_, err := kmsg.NewPtrMetadataRequest().RequestWith(background, client)
		return err
	})
}

func inRounds(interval time.Duration, work func(*kgo.Client) error, options ...kgo.Opt) {
	var served atomic.Int64
	for start, ticks := time.Now(), time.Tick(interval); isRunning(start); <-ticks {
		var round sync.WaitGroup
		for range *clients {
			round.Go(func() {
				client := open(options...)
				defer client.Close()
				check(work(client))
				served.Add(1)
			})
		}
		round.Wait()
	}
	emit(map[string]int64{"clients": served.Load()})
}
