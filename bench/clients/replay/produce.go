// A producer that sends prepared requests. The caller checks that their records are in the log.
package main

import (
	"os"
	"time"
)

// Returns the number of requests. Responses are small, so the broker never waits for this side to read them.
func (plan *plan) produce(broker broker, first int, end time.Time, progress *progress) int64 {
	frames := splitFrames(must(os.ReadFile(broker.Frames)))
	connection := plan.dial(broker.Address, end)
	defer connection.Close()
	sent := 0
	for received := 0; ; received++ {
		for progress.lead() > leadMax/int64(len(plan.Brokers)) && time.Now().Before(end) {
			time.Sleep(time.Millisecond)
		}
		for ; sent-received < plan.InFlight && time.Now().Before(end); sent++ {
			must(connection.Write(frames[(first+sent)%len(frames)]))
		}
		if received == sent {
			return int64(sent)
		}
		connection.response()
		progress.written.Add(plan.RequestRecords)
	}
}

func splitFrames(bytes []byte) (frames [][]byte) {
	for len(bytes) > 0 {
		end := 4 + int(big.Uint32(bytes))
		frames, bytes = append(frames, bytes[:end]), bytes[end:]
	}
	return frames
}
