// Lab 12. Reads SOURCE and writes one record to SINK for each record that it reads. The producer is
// idempotent. Is that exactly-once?
package main

import (
	"context"
	"log"
	"os"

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
	worker, sink := os.Getenv("WORKER"), os.Getenv("SINK")
	// TODO: kgo.NewGroupTransactSession takes the same options and more: it puts outputs and offsets into
	// one transaction.
	client, err := kgo.NewClient(
		kgo.SeedBrokers(os.Getenv("BOOTSTRAP")),
		kgo.ConsumerGroup(worker),
		kgo.InstanceID(worker), // after a restart it gets its partition back at once
		kgo.ConsumeTopics(os.Getenv("SOURCE")),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.DisableAutoCommit())
	check(err)
	defer client.Close()
	for { // the grader stops the program
		for _, record := range recordsOf(client.PollRecords(ctx, 1)) {
			output := &kgo.Record{Topic: sink, Value: append([]byte(worker+": "), record.Value...)}
			check(client.ProduceSync(ctx, output).FirstErr())
			// TODO: what does the group read again if the program dies here?
			check(client.CommitRecords(ctx, record))
		}
	}
}
