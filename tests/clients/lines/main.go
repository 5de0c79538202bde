// Writes each line to a topic with one client, and prints "stored" or the error.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	client, err := kgo.NewClient(kgo.SeedBrokers(os.Args[1]))
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		record := &kgo.Record{Topic: os.Args[2], Value: []byte(input.Text())}
		if err := client.ProduceSync(context.Background(), record).FirstErr(); err != nil {
			fmt.Println(err)
		} else {
			fmt.Println("stored")
		}
	}
}
