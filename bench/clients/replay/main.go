// Sends prepared requests for a given time, and prints how many each broker has answered. It is compiled, because the
// CPU that it takes is missing from the brokers.
//
//	replay MILLISECONDS CONNECTIONS IN-FLIGHT ADDRESS=FILE...
//
// Each file has the frames for one broker, which all its connections send in turn.
package main

import (
	"bufio"
	"encoding/binary"
	"encoding/json"
	"io"
	"log"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const silenceMax = 2 * time.Minute

func main() {
	duration, connections, inFlight := number(os.Args[1]), number(os.Args[2]), number(os.Args[3])
	brokers := os.Args[4:]
	answered := make([]int64, len(brokers))
	var done sync.WaitGroup
	start := time.Now()
	end := start.Add(time.Duration(duration) * time.Millisecond)
	for index, broker := range brokers {
		address, file, _ := strings.Cut(broker, "=")
		frames := splitFrames(must(os.ReadFile(file)))
		for first := range connections {
			done.Go(func() { atomic.AddInt64(&answered[index], sendUntil(end, address, frames, first, inFlight)) })
		}
	}
	done.Wait()
	result := map[string]any{"requests": answered, "seconds": time.Since(start).Seconds()}
	must(os.Stdout.Write(must(json.Marshal(result))))
}

// Returns the number of requests. Responses are small, so the broker never waits for this side to read them.
func sendUntil(end time.Time, address string, frames [][]byte, first, inFlight int) int64 {
	connection := must(net.Dial("tcp", address))
	defer connection.Close()
	if err := connection.SetDeadline(end.Add(silenceMax)); err != nil {
		log.Fatal(err)
	}
	responses := bufio.NewReader(connection)
	length := make([]byte, 4)
	sent := 0
	for received := 0; ; received++ {
		for ; sent-received < inFlight && time.Now().Before(end); sent++ {
			must(connection.Write(frames[(first+sent)%len(frames)]))
		}
		if received == sent {
			return int64(sent)
		}
		must(io.ReadFull(responses, length))
		must(responses.Discard(int(binary.BigEndian.Uint32(length))))
	}
}

func splitFrames(bytes []byte) (frames [][]byte) {
	for len(bytes) > 0 {
		end := 4 + int(binary.BigEndian.Uint32(bytes))
		frames, bytes = append(frames, bytes[:end]), bytes[end:]
	}
	return frames
}

func number(text string) int {
	return must(strconv.Atoi(text))
}

func must[Value any](value Value, err error) Value {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
