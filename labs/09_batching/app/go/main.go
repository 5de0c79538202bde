// Lab 09. A sensor: sends one line of $LAB_DATA/readings.txt every GAP_MS milliseconds.
package main

import (
	"bufio"
	"context"
	"log"
	"os"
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
	gap, err := time.ParseDuration(os.Getenv("GAP_MS") + "ms")
	check(err)
	producer, err := kgo.NewClient(
		kgo.SeedBrokers(os.Getenv("BOOTSTRAP")),
		kgo.ProducerBatchCompression(kgo.NoCompression()),
		// TODO: how long may a reading wait for others (kgo.ProducerLinger), and who compresses?
	)
	check(err)
	defer producer.Close()
	file, err := os.Open(os.Getenv("LAB_DATA") + "/readings.txt")
	check(err)
	defer file.Close()

	lines := bufio.NewScanner(file)
	for ; lines.Scan(); time.Sleep(gap) {
		record := &kgo.Record{Topic: "readings", Value: []byte(lines.Text())}
		producer.Produce(ctx, record, func(_ *kgo.Record, err error) { check(err) })
		check(producer.Flush(ctx)) // "so that it is sent at once"
	}
	check(lines.Err())
	check(producer.Flush(ctx))
}
