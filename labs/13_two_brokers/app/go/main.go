// Lab 13. Sends every line of $LAB_DATA/$STEP.txt to the topic `payments`. Both brokers must keep it, so that
// one of them may die.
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
	producer, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Getenv("BOOTSTRAP"), ",")...), // both brokers
		kgo.ClientID(os.Getenv("CLIENT_ID")),
		kgo.RequiredAcks(kgo.LeaderAck()),
		kgo.DisableIdempotentWrite(), // franz-go needs acks=all for idempotence
		kgo.AllowAutoTopicCreation(),
		kgo.UnknownTopicRetries(-1))
	check(err)
	defer producer.Close()
	file, err := os.Open(os.Getenv("LAB_DATA") + "/" + os.Getenv("STEP") + ".txt")
	check(err)
	defer file.Close()
	lines := bufio.NewScanner(file)
	for lines.Scan() {
		record := &kgo.Record{Topic: "payments", Value: []byte(lines.Text())}
		producer.Produce(ctx, record, func(_ *kgo.Record, err error) { check(err) })
	}
	check(lines.Err())
	check(producer.Flush(ctx))
}
