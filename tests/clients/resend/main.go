// Writes a, b and c to the topic `letters`, and sends a rejected record again with the same client.
package main

import (
	"context"
	"log"
	"os"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	options := []kgo.Opt{kgo.SeedBrokers(os.Args[1])}
	if os.Args[2] == "false" {
		options = append(options, kgo.DisableIdempotentWrite())
	}
	client, err := kgo.NewClient(options...)
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	for _, letter := range []string{"a", "b", "c"} {
		for attempt := 0; attempt < 10; attempt++ {
			record := &kgo.Record{Topic: "letters", Value: []byte(letter)}
			if client.ProduceSync(context.Background(), record).FirstErr() == nil {
				break
			}
		}
	}
}
