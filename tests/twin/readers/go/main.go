// Reads partitions with one of three Go clients. ../../clients.py describes the input and output.
//
//	readers CLIENT < PLAN
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"log"
	"os"
	"sync"
	"time"
)

type plan struct {
	Bootstrap   string
	PatienceMs  int `json:"patience_ms"`
	Concurrency int
	Reads       []*read
}

// A read of one partition, from Start until the record at Last has arrived.
type read struct {
	ID        int
	Topic     string
	Partition int32
	Committed bool
	Start     int64
	Last      int64
	records   [][]int64
}

func checksum(data []byte) int64 {
	if len(data) == 0 {
		return 0
	}
	return int64(crc32.ChecksumIEEE(data))
}

// add notes a record, and reports whether the read is complete.
func (r *read) add(offset int64, at time.Time, key, value []byte, headers int) bool {
	r.records = append(r.records,
		[]int64{offset, at.UnixMilli(), checksum(key), checksum(value), int64(headers)})
	return offset >= r.Last
}

// A client returns nil when the read is complete, and returns soon after the context ends.
type client func(ctx context.Context, bootstrap string, r *read) error

var errHangs = errors.New("the client fetches in a loop")

var clients = map[string]client{
	"kafka-go": readWithKafkaGo,
	"franz-go": readWithFranzGo,
	"sarama":   readWithSarama,
}

func outcome(p plan, with client, r *read) (end string) {
	defer func() {
		if reason := recover(); reason != nil {
			end = fmt.Sprint("raises ", reason)
		}
	}()
	patience := time.Duration(p.PatienceMs) * time.Millisecond
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	switch err := with(ctx, p.Bootstrap, r); {
	case err == nil:
		return "complete"
	case ctx.Err() != nil || errors.Is(err, errHangs):
		return "hangs"
	default:
		return "raises " + err.Error()
	}
}

func main() {
	if len(os.Args) != 2 || clients[os.Args[1]] == nil {
		log.Fatal("usage: readers kafka-go|franz-go|sarama < PLAN")
	}
	var p plan
	if err := json.NewDecoder(os.Stdin).Decode(&p); err != nil {
		log.Fatal(err)
	}
	var running sync.WaitGroup
	var printing sync.Mutex
	slots := make(chan struct{}, p.Concurrency)
	for _, r := range p.Reads {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			r.records = [][]int64{}
			end := outcome(p, clients[os.Args[1]], r)
			printing.Lock()
			defer printing.Unlock()
			result := map[string]any{"id": r.ID, "records": r.records, "end": end}
			if err := json.NewEncoder(os.Stdout).Encode(result); err != nil {
				log.Fatal(err)
			}
		})
	}
	running.Wait()
}
