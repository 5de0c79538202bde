// Lab 16. Three programs in one: ROLE says which of them this is.
// The shop writes each order to the database and to Kafka. What if it dies in between?
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"os/exec"
	"regexp"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// recordsOf logs the errors of a poll, from which the client recovers by itself, and returns the rest.
func recordsOf(fetches kgo.Fetches) []*kgo.Record {
	fetches.EachError(func(_ string, _ int32, err error) { log.Print(err) })
	return fetches.Records()
}

// run gives all statements to psql, in one transaction. It returns the rows ("1|kfmwqzr 17"), or an error if the
// database refuses it.
func run(statements ...string) ([]string, error) {
	psql := exec.Command("psql", "-XqtA", "-v", "ON_ERROR_STOP=1", "--single-transaction", "-f", "-")
	psql.Stdin = strings.NewReader(strings.Join(statements, ";\n") + ";")
	psql.Stderr = os.Stderr
	rows, err := psql.Output()
	return strings.FieldsFunc(string(rows), func(c rune) bool { return c == '\n' }), err
}

var orderPattern = regexp.MustCompile(`^[\w-]+ \d+$`)

// The id and the amount. They become part of a statement, so nothing else may pass.
func fieldsOf(order string) []string {
	if !orderPattern.MatchString(order) {
		log.Fatalf("not an order: %q", order)
	}
	return strings.Fields(order)
}

func connect(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options,
		kgo.SeedBrokers(os.Getenv("BOOTSTRAP")), kgo.ClientID(os.Getenv("ROLE")))...)
	check(err)
	return client
}

func shop() {
	producer := connect()
	defer producer.Close()
	file, err := os.Open(os.Getenv("LAB_DATA") + "/orders.txt")
	check(err)
	defer file.Close()
	lines := bufio.NewScanner(file)
	for lines.Scan() {
		order := fieldsOf(lines.Text()) // an id and an amount
		_, err := run(fmt.Sprintf("insert into orders values ('%s', %s)", order[0], order[1]))
		if err == nil {
			event := &kgo.Record{Topic: "events", Value: []byte(lines.Text())}
			check(producer.ProduceSync(context.Background(), event).FirstErr())
		}
	}
	check(lines.Err())
}

func relay() {
	// TODO: publish what the shop wrote to the table outbox.
}

func sink() {
	consumer := connect(kgo.ConsumerGroup("sink"), kgo.ConsumeTopics("events"),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.DisableAutoCommit())
	defer consumer.Close()
	for { // the grader stops the program
		for _, record := range recordsOf(consumer.PollFetches(context.Background())) {
			event := fieldsOf(string(record.Value))
			_, err := run(fmt.Sprintf("insert into invoices values ('%s', %s)", event[0], event[1]))
			check(err) // exits without a commit of the offset
			check(consumer.CommitRecords(context.Background(), record))
		}
	}
}

func main() {
	map[string]func(){"shop": shop, "relay": relay, "sink": sink}[os.Getenv("ROLE")]()
}
