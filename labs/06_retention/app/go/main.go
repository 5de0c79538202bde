// Lab 06. Writes the visits and addresses of one day; `run` has created the topics. The rest is yours: the
// forecast on day 7, and the address book on day 9.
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
		// TODO: words[0] is moved, unknown or left. Which values do these events need? A nil value is null.
		send("addresses", words[1], address)
	}
	for _, line := range linesOf("visits", day) {
		send("visits", "", []byte(line))
	}
}

func sendForecast(send func(topic, key string, value []byte)) {
	// TODO 4: calculate these two offsets.
	start := 0 // the first offset of visits on day 9
	end := 0   // the offset that the next record of addresses gets on day 9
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
				// TODO 5: what does this record say about its customer?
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
