// Lab 11. A worker: reads SOURCE, and for each record has an effect, a record in SINK.
// The grader kills it often in each mode, and starts it again.
package main

import (
	"context"
	"log"
	"os"
	"strconv"

	"github.com/twmb/franz-go/pkg/kgo"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// recordsOf logs the errors of a poll, from which the client recovers by itself, and returns the rest.
func recordsOf(fetches kgo.Fetches) []*kgo.Record {
	fetches.EachError(func(_ string, _ int32, err error) { log.Print(err) })
	return fetches.Records()
}

func main() {
	ctx := context.Background()
	source, sink := os.Getenv("SOURCE"), os.Getenv("SINK")
	count, err := strconv.ParseInt(os.Getenv("COUNT"), 10, 64)
	check(err)
	atLeastOnce := os.Getenv("MODE") == "at-least-once"
	client, err := kgo.NewClient(
		kgo.SeedBrokers(os.Getenv("BOOTSTRAP")),
		kgo.ConsumerGroup("workers-"+source),
		kgo.InstanceID("worker-1"), // so that a restart gets its partition back at once
		kgo.ConsumeTopics(source),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.DisableAutoCommit())
	check(err)
	defer client.Close()

	// The effect. Returns when it is stored.
	act := func(record *kgo.Record) {
		effect := &kgo.Record{Topic: sink, Value: record.Value}
		check(client.ProduceSync(ctx, effect).FirstErr())
	}
	// Commits the offset after the record. Returns when the broker has answered.
	commit := func(record *kgo.Record) { check(client.CommitRecords(ctx, record)) }

	for next := committed(ctx, client, source); next < count; {
		for _, record := range recordsOf(client.PollRecords(ctx, 1)) {
			// TODO: MODE says what must not happen: a lost effect, or a repeated one.
			_ = atLeastOnce
			commit(record)
			act(record)
			next = record.Offset + 1
		}
	}
}
