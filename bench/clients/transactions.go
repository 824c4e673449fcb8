// The producers of `npm run bench -- transactions`. Each commits transactions of one record, one after the other. The
// program ends by itself, and prints one JSON line. It is built in the Go module of the interop tests.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

var (
	bootstrap  = flag.String("bootstrap", "", "the addresses of the brokers")
	topics     = flag.String("topics", "", "existing topics with one partition")
	producers  = flag.Int("producers", 1, "the number of producers")
	ms         = flag.Int("ms", 0, "the duration")
	offsets    = flag.Bool("offsets", false, "each transaction also commits an offset")
	version    = flag.Int("version", 2, "the version of transactions; with 1 the client adds its partitions")
	background = context.Background()
)

// That of the Java client. With its defaults, franz-go can pause for five seconds after a refused record.
const backoff = 100 * time.Millisecond

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

type producer struct {
	client *kgo.Client
	name   string
	topics []string
	count  int
}

// The topics take turns, so that the share of leaders on the coordinator's node is the same in each run.
func (p *producer) transact() {
	p.count++
	check(p.client.BeginTransaction())
	record := &kgo.Record{Topic: p.topics[p.count%len(p.topics)], Value: make([]byte, 100)}
	check(p.client.ProduceSync(background, record).FirstErr())
	if *offsets {
		p.commitOffset()
	}
	check(p.client.EndTransaction(background, kgo.TryCommit))
}

// The offset is in a topic that gets no records, as the input of a consumer that is behind.
func (p *producer) commitOffset() {
	id, epoch, err := p.client.ProducerID(background)
	check(err)
	partition := kmsg.NewTxnOffsetCommitRequestTopicPartition()
	partition.Offset = int64(p.count)
	topic := kmsg.NewTxnOffsetCommitRequestTopic()
	topic.Topic, topic.Partitions = "input", []kmsg.TxnOffsetCommitRequestTopicPartition{partition}
	request := kmsg.NewPtrTxnOffsetCommitRequest()
	request.TransactionalID, request.Group, request.ProducerID, request.ProducerEpoch = p.name, p.name, id, epoch
	request.Topics = []kmsg.TxnOffsetCommitRequestTopic{topic}
	for tries := 1; ; tries++ {
		response, err := request.RequestWith(background, p.client)
		if err == nil {
			err = kerr.ErrorForCode(response.Topics[0].Partitions[0].ErrorCode)
		}
		// The first commit creates the topic of the offsets.
		if !kerr.IsRetriable(err) || tries == 600 {
			check(err)
			return
		}
		time.Sleep(backoff)
	}
}

func main() {
	flag.Parse()
	var ready, done sync.WaitGroup
	var committed atomic.Int64
	ready.Add(*producers)
	for index := range *producers {
		done.Go(func() {
			name := fmt.Sprint("producer-", index)
			client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(*bootstrap, ",")...), kgo.TransactionalID(name),
				kgo.ProducerLinger(0), kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.MaxVersions(versions()),
				kgo.MetadataMinAge(backoff), kgo.RetryBackoffFn(func(int) time.Duration { return backoff }))
			check(err)
			defer client.Close()
			p := producer{client: client, name: name, topics: strings.Split(*topics, ",")}
			// These connect to all leaders.
			for range p.topics {
				p.transact()
			}
			ready.Done()
			ready.Wait()
			for start := time.Now(); time.Since(start).Milliseconds() < int64(*ms); committed.Add(1) {
				p.transact()
			}
		})
	}
	ready.Wait()
	start := time.Now()
	done.Wait()
	all := committed.Load() + int64(*producers*len(strings.Split(*topics, ",")))
	rate := float64(committed.Load()) / time.Since(start).Seconds()
	check(json.NewEncoder(os.Stdout).Encode(map[string]any{"transactions": all, "rate": rate}))
}

// Version 6 of TxnOffsetCommit would need the id of the topic. Version 1 of transactions is that of Kafka 3.9.
func versions() *kversion.Versions {
	if *version == 1 {
		return kversion.V3_9_0()
	}
	return kversion.V4_1_0()
}
