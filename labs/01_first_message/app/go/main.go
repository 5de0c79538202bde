// Lab 01. Create the topic `cities` and write each line of $LAB_DATA/cities.txt to it. Then read the
// 12 cities of the topic `more-cities`, and write them to `cities`, too.
package main

import (
	"context"
	"log"
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

var _ kmsg.Request // Go rejects an unused import, and step 1 needs this one.

func readLines(name string) []string {
	text, err := os.ReadFile(os.Getenv("LAB_DATA") + "/" + name)
	if err != nil {
		log.Fatal(err)
	}
	return strings.Split(strings.TrimSpace(string(text)), "\n")
}

func newClient(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(os.Getenv("BOOTSTRAP")))...)
	if err != nil {
		log.Fatal(err)
	}
	return client
}

func createTopic(ctx context.Context, client *kgo.Client) {
	// TODO: kmsg.NewPtrCreateTopicsRequest() makes the request. Its RequestWith(ctx, client) sends it
	// and waits. The response has an ErrorCode for each topic.
}

func writeCities(ctx context.Context, client *kgo.Client, cities []string) {
	// TODO: client.ProduceSync(ctx, &kgo.Record{...})
}

func readMoreCities(ctx context.Context) []string {
	var cities []string
	// TODO: make a client with kgo.ConsumeTopics, and call its PollFetches(ctx) until you have 12.
	return cities
}

func main() {
	ctx := context.Background()
	client := newClient()
	defer client.Close()
	createTopic(ctx, client)
	writeCities(ctx, client, readLines("cities.txt"))
	moreCities := readMoreCities(ctx)
	_ = moreCities // TODO: write these cities, too.
}
