// Lab 02. Send the lines of $LAB_DATA/orders.txt to the topic `orders`. Then read the topic `payments`
// as the group `shop`, send the value of each payment to `shipping`, and commit how far you have read.
package main

import (
	"bufio"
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

func newClient(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(os.Getenv("BOOTSTRAP")))...)
	check(err)
	return client
}

func sendOrders(ctx context.Context) {
	client := newClient()
	defer client.Close()
	file, err := os.Open(os.Getenv("LAB_DATA") + "/orders.txt")
	check(err)
	defer file.Close()
	lines := bufio.NewScanner(file)
	for lines.Scan() {
		// TODO: client.Produce(ctx, &kgo.Record{Topic: "orders", Value: ...}, func(_ *kgo.Record, err error) { check(err) })
	}
	check(lines.Err())
	// TODO: what has to happen before this function may return?
}

func readPayments(ctx context.Context) {
	client := newClient(kgo.ConsumerGroup("shop"), kgo.ConsumeTopics("payments"),
		kgo.DisableAutoCommit())
	// TODO: where does a group start that has never read anything (kgo.ConsumeResetOffset)?
	defer client.Close()
	// TODO: client.PollFetches(ctx) until the end of the partition. Each partition of the result has a
	// HighWatermark: the offset that the next record will get. Send each record's Value to shipping.

	// TODO 4: commit, once the payments are stored in shipping.
}

func main() {
	ctx := context.Background()
	sendOrders(ctx)
	readPayments(ctx)
}
