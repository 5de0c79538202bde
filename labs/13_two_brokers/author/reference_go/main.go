// Lab 13. Sends every line of $LAB_DATA/$STEP.txt to the topic `payments`. Both brokers must keep it, so that
// one of them may die.
package main

import (
	"bufio"
	"context"
	"log"
	"os"
	"strings"
	"time"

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
		kgo.RequiredAcks(kgo.AllISRAcks()),
		kgo.AllowAutoTopicCreation(),
		kgo.MetadataMinAge(250*time.Millisecond), // finds a new leader sooner
		kgo.UnknownTopicRetries(-1))
	check(err)
	defer producer.Close()
	file, err := os.Open(os.Getenv("LAB_DATA") + "/" + os.Getenv("STEP") + ".txt")
	check(err)
	defer file.Close()
	for lines := bufio.NewScanner(file); lines.Scan(); {
		record := &kgo.Record{Topic: "payments", Value: []byte(lines.Text())}
		producer.Produce(ctx, record, func(_ *kgo.Record, err error) { check(err) })
	}
	check(producer.Flush(ctx))
}
