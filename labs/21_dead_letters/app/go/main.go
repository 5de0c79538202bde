// Lab 21. A worker: reads SOURCE, and charges each order at the bank. The grader starts one worker
// for the topic orders and one for the topic retry. It kills both often, and starts them again.
package main

import (
	"context"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

var (
	ctx         = context.Background()
	pause       = time.Duration(number(os.Getenv("PAUSE_MS"))) * time.Millisecond
	attemptsMax = number(os.Getenv("ATTEMPTS"))
	bank        = newBank()
	client      = newClient()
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

func number(text string) int {
	value, err := strconv.Atoi(text)
	check(err)
	return value
}

func newClient() *kgo.Client {
	client, err := kgo.NewClient(
		kgo.SeedBrokers(os.Getenv("BOOTSTRAP")),
		kgo.ClientID(os.Getenv("CLIENT_ID")),
		kgo.ConsumerGroup(os.Getenv("GROUP")),
		kgo.InstanceID(os.Getenv("CLIENT_ID")), // so that a restart gets its partition back at once
		kgo.ConsumeTopics(os.Getenv("SOURCE")),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.DisableAutoCommit())
	check(err)
	return client
}

// write returns when the record is stored.
func write(topic string, key, value []byte, headers map[string]string) {
	record := &kgo.Record{Topic: topic, Key: key, Value: value}
	for name, text := range headers {
		record.Headers = append(record.Headers, kgo.RecordHeader{Key: name, Value: []byte(text)})
	}
	check(client.ProduceSync(ctx, record).FirstErr())
}

// commit commits the offset after the record. It returns when the broker has answered.
func commit(record *kgo.Record) { check(client.CommitRecords(ctx, record)) }

func headersOf(record *kgo.Record) map[string]string {
	headers := map[string]string{}
	for _, header := range record.Headers {
		headers[header.Key] = string(header.Value)
	}
	return headers
}

func handle(record *kgo.Record) {
	// TODO 3: a retry must wait for its pause.
	answer := bank.Charge(ctx, record.Value)
	if strings.HasPrefix(answer, "paid") {
		write("paid", record.Key, []byte(answer), nil)
	} else {
		// TODO 4: where did this order come from, and why did it fail?
		// TODO 2: this order is lost. Where should it go?
		log.Printf("skipped: %s %s", record.Value, answer)
	}
	commit(record)
}

func main() {
	for {
		for _, record := range recordsOf(client.PollRecords(ctx, 1)) {
			handle(record)
		}
	}
}
