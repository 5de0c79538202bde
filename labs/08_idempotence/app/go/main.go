// Lab 08. Sends every line of $LAB_DATA/payments.txt to the topic `payments`, in order.
// The broker's answer to one request gets lost, and the client sends that request again.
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

func main() {
	ctx := context.Background()
	producer, err := kgo.NewClient(
		kgo.SeedBrokers(os.Getenv("BOOTSTRAP")),
		kgo.DisableIdempotentWrite()) // TODO: is a retry harmless with this?
	check(err)
	defer producer.Close()
	file, err := os.Open(os.Getenv("LAB_DATA") + "/payments.txt")
	check(err)
	defer file.Close()

	sent := 0
	lines := bufio.NewScanner(file)
	for lines.Scan() {
		record := &kgo.Record{Topic: "payments", Value: []byte(lines.Text())}
		producer.Produce(ctx, record, func(_ *kgo.Record, err error) { check(err) })
		if sent++; sent%10 == 0 { // small batches: a payment does not wait for many others
			check(producer.Flush(ctx))
		}
	}
	check(lines.Err())
	check(producer.Flush(ctx))
}
