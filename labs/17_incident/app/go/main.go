// Lab 17. The billing service, as it is in production: for each record of usage it writes the
// customer's total to bills.
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/twmb/franz-go/pkg/kgo"
)

var ctx = context.Background()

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

func connect(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(os.Getenv("BOOTSTRAP")), kgo.ClientID("billing"))...)
	check(err)
	return client
}

// "used 7 MB" gives 7. The result is false if there is no number.
func megabytesIn(record *kgo.Record) (megabytes int, ok bool) {
	_, err := fmt.Sscanf(string(record.Value), "used %d MB", &megabytes)
	return megabytes, err == nil
}

// totalUntil returns the total of the record's customer, this record included.
func totalUntil(until *kgo.Record) (total int, ok bool) {
	history := connect(kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{
		until.Topic: {until.Partition: kgo.NewOffset().At(0)}}))
	defer history.Close()
	for {
		for _, record := range recordsOf(history.PollFetches(ctx)) {
			megabytes, readable := megabytesIn(record)
			if string(record.Key) == string(until.Key) {
				total += megabytes
			}
			if record.Offset == until.Offset {
				return total, readable
			}
		}
	}
}

func write(client *kgo.Client, topic string, key []byte, value string) {
	record := &kgo.Record{Topic: topic, Key: key, Value: []byte(value)}
	check(client.ProduceSync(ctx, record).FirstErr())
}

func main() {
	client := connect(kgo.ConsumerGroup(os.Getenv("GROUP")), kgo.ConsumeTopics("usage"),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.DisableAutoCommit())
	defer client.Close()
	for { // the grader stops the program
		for _, record := range recordsOf(client.PollRecords(ctx, 1)) {
			total, ok := totalUntil(record)
			for !ok {
				total, ok = totalUntil(record)
			}
			write(client, "bills", record.Key, fmt.Sprintf("%s: %d MB", record.Key, total))
			check(client.CommitRecords(ctx, record))
		}
	}
}
