// A correct service with kafka-go, for tests/fixture/search_test.py.
package main

import (
	"context"
	"log"
	"os"
	"strings"

	"github.com/segmentio/kafka-go"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	ctx := context.Background()
	brokers := strings.Split(os.Getenv("BOOTSTRAP"), ",")
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: brokers, GroupID: "copy", Topic: "orders"})
	// By default, a Writer waits for no acknowledgment.
	writer := kafka.Writer{Addr: kafka.TCP(brokers...), Topic: "copies", RequiredAcks: kafka.RequireAll}
	for {
		order, err := reader.FetchMessage(ctx)
		check(err)
		check(writer.WriteMessages(ctx, kafka.Message{Value: order.Value}))
		check(reader.CommitMessages(ctx, order))
	}
}
