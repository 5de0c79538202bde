// franz-go: a forecast from the files, and a book from the topic. `run` creates the topics.
package main

import (
	"context"
	"log"
	"os"
	"strconv"
	"strings"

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

func linesOf(topic, day string) []string {
	text, err := os.ReadFile(os.Getenv("LAB_DATA") + "/" + topic + "-" + day + ".txt")
	check(err)
	return strings.Split(strings.TrimSpace(string(text)), "\n")
}

func sendDay(send func(topic, key string, value []byte), day string) {
	for _, line := range linesOf("addresses", day) {
		words := strings.SplitN(line, " ", 3)
		address := []byte{}
		if len(words) == 3 {
			address = []byte(words[2])
		}
		if words[0] == "left" {
			address = nil
		}
		send("addresses", words[1], address)
	}
	for _, line := range linesOf("visits", day) {
		send("visits", "", []byte(line))
	}
}

func sendForecast(send func(topic, key string, value []byte)) {
	start := len(linesOf("visits", "1"))
	end := 0
	for _, day := range []string{"1", "4", "7"} {
		end += len(linesOf("addresses", day))
	}
	send("forecast", "visits", []byte(strconv.Itoa(start)))
	send("forecast", "addresses", []byte(strconv.Itoa(end)))
}

// readAddresses returns the current address of each customer.
func readAddresses(ctx context.Context) map[string][]byte {
	consumer := newClient(kgo.ConsumeTopics("addresses"),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	defer consumer.Close()
	book := map[string][]byte{}
	for next, end := int64(0), int64(-1); next != end; {
		fetches := consumer.PollFetches(ctx)
		check(fetches.Err())
		fetches.EachPartition(func(partition kgo.FetchTopicPartition) {
			end = partition.HighWatermark
			for _, record := range partition.Records {
				if record.Value == nil {
					delete(book, string(record.Key))
				} else {
					book[string(record.Key)] = record.Value
				}
				next = record.Offset + 1
			}
		})
	}
	return book
}

func main() {
	ctx := context.Background()
	day := os.Getenv("DAY")
	producer := newClient()
	defer producer.Close()
	send := func(topic, key string, value []byte) {
		record := &kgo.Record{Topic: topic, Value: value}
		if key != "" {
			record.Key = []byte(key)
		}
		check(producer.ProduceSync(ctx, record).FirstErr())
	}
	if day == "9" {
		for name, address := range readAddresses(ctx) {
			send("book", name, address)
		}
		return
	}
	sendDay(send, day)
	if day == "7" {
		sendForecast(send)
	}
}
