// Lab 28. The program is yours to build: README.md says what it must do.
package main

import (
	"log"
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Getenv("BOOTSTRAP"), ",")...))
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	// TODO: copy each record of events to clicks, purchases or dead-letters.
}
