// Lab 04. Send each order with its customer as key, so that a customer's orders keep their order;
// then send a receipt for each, with the place of the order.
package main

import (
	"bufio"
	"context"
	"log"
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	ctx := context.Background()
	client, err := kgo.NewClient(kgo.SeedBrokers(os.Getenv("BOOTSTRAP")),
		kgo.RecordPartitioner(kgo.RoundRobinPartitioner()), // "so that the load is even"
	)
	check(err)
	defer client.Close()
	file, err := os.Open(os.Getenv("LAB_DATA") + "/orders.txt")
	check(err)
	defer file.Close()

	var receipts []*kgo.Record
	lines := bufio.NewScanner(file)
	for lines.Scan() {
		fields := strings.SplitN(lines.Text(), "\t", 2)
		customer, order := fields[0], fields[1]
		// TODO: the key
		record := &kgo.Record{Topic: "orders", Value: []byte(order)}
		check(client.ProduceSync(ctx, record).FirstErr())
		// TODO: what identifies a record in a topic with three partitions? Look at `record`.
		receipts = append(receipts,
			&kgo.Record{Topic: "receipts", Key: []byte(customer), Value: []byte("?")})
	}
	check(lines.Err())
	check(client.ProduceSync(ctx, receipts...).FirstErr())
}
