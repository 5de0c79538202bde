// Lab 07. Send the lines of $LAB_DATA/orders.txt to `orders`, and write into `ledger` those that are
// stored. This program writes all of them.
package main

import (
	"bufio"
	"context"
	"log"
	"os"

	"github.com/twmb/franz-go/pkg/kgo"
)

// If the broker refuses a batch, franz-go also fails all records queued after it.
// So this program sends one batch at a time.
const batchSize = 10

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

func main() {
	ctx := context.Background()
	file, err := os.Open(os.Getenv("LAB_DATA") + "/orders.txt")
	check(err)
	defer file.Close()

	client := newClient(
		kgo.RequiredAcks(kgo.LeaderAck()), // TODO 2: which replicas must have the record?
		kgo.DisableIdempotentWrite(),
		kgo.ManualFlushing()) // each flush sends one batch
	defer client.Close()
	var sent [][]byte
	lines := bufio.NewScanner(file)
	for count := 1; lines.Scan(); count++ {
		order := []byte(lines.Text())
		// TODO 3: only its delivery report says whether an order is stored.
		client.Produce(ctx, &kgo.Record{Topic: "orders", Value: order}, nil)
		sent = append(sent, order)
		if count%batchSize == 0 {
			check(client.Flush(ctx))
		}
	}
	check(lines.Err())
	check(client.Flush(ctx))

	ledger := newClient()
	defer ledger.Close()
	for _, order := range sent {
		ledger.Produce(ctx, &kgo.Record{Topic: "ledger", Value: order}, func(_ *kgo.Record, err error) { check(err) })
	}
	check(ledger.Flush(ctx))
}
