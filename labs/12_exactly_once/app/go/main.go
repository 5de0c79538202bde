// Lab 12. Reads SOURCE and writes one record to SINK for each record that it reads.
// The producer is idempotent. Is that exactly-once?
package main

import (
	"context"
	"log"
	"os"
	"time"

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

// initTransactions prepares the producer. The broker refuses while it aborts an old transaction.
func initTransactions(ctx context.Context, session *kgo.GroupTransactSession) {
	_, _, err := session.Client().ProducerID(ctx)
	for tries := 1; err != nil && tries < 100; tries++ {
		time.Sleep(50 * time.Millisecond)
		_, _, err = session.Client().ProducerID(ctx)
	}
	check(err)
}

func main() {
	ctx := context.Background()
	worker, sink := os.Getenv("WORKER"), os.Getenv("SINK")
	options := []kgo.Opt{
		kgo.SeedBrokers(os.Getenv("BOOTSTRAP")),
		kgo.ConsumerGroup(worker),
		kgo.InstanceID(worker), // after a restart it gets its partition back at once
		kgo.ConsumeTopics(os.Getenv("SOURCE")),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.DisableAutoCommit(),
		// TODO 4: which records may this consumer get?
	}
	// TODO 2: prepare the transactions once, here. Each output needs a transaction.
	client, err := kgo.NewClient(options...)
	check(err)
	defer client.Close()
	for { // the grader stops the program
		for _, record := range recordsOf(client.PollRecords(ctx, 1)) {
			output := &kgo.Record{Topic: sink, Value: append([]byte(worker+": "), record.Value...)}
			check(client.ProduceSync(ctx, output).FirstErr())
			// TODO 3: the offset belongs in the transaction, and not in a commit of its own.
			check(client.CommitRecords(ctx, record))
		}
	}
}
