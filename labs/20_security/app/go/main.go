// Lab 20. Two services: shop sends each line of its input to orders, and billing writes an invoice for
// each order.
package main

import (
	"bufio"
	"context"
	"log"
	"os"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"
)

var (
	ctx  = context.Background()
	role = os.Getenv("ROLE")
)

func check(err error) {
	if err != nil {
		log.Fatal(role, ": ", err)
	}
}

func readData(name string) []byte {
	content, err := os.ReadFile(os.Getenv("LAB_DATA") + "/" + name)
	check(err)
	return content
}

func connect(options ...kgo.Opt) *kgo.Client {
	login := plain.Auth{User: role, Pass: string(readData(role + ".password"))}
	client, err := kgo.NewClient(append(options,
		kgo.SeedBrokers(os.Getenv("BOOTSTRAP_NO_TLS")),
		kgo.ClientID(os.Getenv("CLIENT_ID")),
		kgo.SASL(login.AsMechanism()),
		kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelWarn, nil)),
	)...)
	check(err)
	return client
}

func write(client *kgo.Client, topic string, value string) {
	check(client.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: []byte(value)}).FirstErr())
}

func shop() {
	client := connect()
	orders := bufio.NewScanner(os.Stdin)
	for orders.Scan() {
		write(client, "orders", orders.Text())
	}
	check(orders.Err())
}

func billing() {
	client := connect(kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.DisableAutoCommit())
	for { // the grader stops the program
		fetches := client.PollFetches(ctx)
		check(fetches.Err())
		for _, record := range fetches.Records() {
			write(client, "invoices", "invoice for "+string(record.Value))
			check(client.CommitRecords(ctx, record))
		}
	}
}

func main() {
	if role == "shop" {
		shop()
	} else {
		billing()
	}
}
