// Lab 30. A worker: reads orders, charges each at a slow bank, and writes the receipts to paid.
package main

import (
	"context"
	"errors"
	"log"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	noCall    = -1
	ordersMax = 500
)

// Order is a record that the worker has read but not yet committed.
type Order struct {
	record *kgo.Record
	call   int  // the number of the order's call, or noCall until it has begun
	isPaid bool // whether the receipt is stored in paid
}

var (
	ctx      = context.Background()
	callsMax = number(os.Getenv("CALLS"))
	bank     = newBank()
	client   = newClient()
	orders   []*Order // oldest first
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func number(text string) int {
	value, err := strconv.Atoi(text)
	check(err)
	return value
}

func newClient() *kgo.Client {
	client, err := kgo.NewClient(
		kgo.SeedBrokers(os.Getenv("BOOTSTRAP")),
		kgo.ClientID(os.Getenv("CLIENT_ID")),
		kgo.ConsumerGroup(os.Getenv("GROUP")),
		kgo.ConsumeTopics("orders"),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.DisableAutoCommit())
	check(err)
	return client
}

// poll waits up to 50 ms for records. It logs the errors, from which the client recovers by itself.
func poll(client *kgo.Client) []*kgo.Record {
	briefly, cancel := context.WithTimeout(ctx, 50*time.Millisecond)
	defer cancel()
	fetches := client.PollRecords(briefly, 100)
	fetches.EachError(func(_ string, _ int32, err error) {
		if !errors.Is(err, context.DeadlineExceeded) {
			log.Print(err)
		}
	})
	return fetches.Records()
}

// commit commits the offset after the order. It returns when the broker has answered.
func commit(order *Order) { check(client.CommitRecords(ctx, order.record)) }

// takeOrders polls for new orders. A paused client gets none, but stays in its group.
func takeOrders() {
	if len(orders) >= ordersMax {
		client.PauseFetchTopics("orders")
	} else if len(client.PauseFetchTopics()) > 0 { // without topics, it only lists the paused ones
		client.ResumeFetchTopics("orders")
	}
	for _, record := range poll(client) {
		orders = append(orders, &Order{record: record, call: noCall})
	}
}

func unpaidOrders() (unpaid []*Order) {
	for _, order := range orders {
		if !order.isPaid {
			unpaid = append(unpaid, order)
		}
	}
	return unpaid
}

func beginCalls() {
	unpaid := unpaidOrders()
	// TODO 1: only the oldest unpaid order gets a call, so every other customer waits for it.
	if len(unpaid) > 0 && unpaid[0].call == noCall {
		unpaid[0].call = bank.Begin(unpaid[0].record.Value)
	}
}

func finishCalls() {
	receipts := bank.Answers()
	for _, order := range orders {
		if receipt, found := receipts[order.call]; found {
			paid := &kgo.Record{Topic: "paid", Key: order.record.Key, Value: receipt}
			check(client.ProduceSync(ctx, paid).FirstErr())
			order.isPaid = true
		}
	}
}

func commitOrders() {
	// TODO 2: this commits each paid order, whatever has become of the orders before it.
	for _, order := range orders {
		if order.isPaid {
			commit(order)
		}
	}
	orders = unpaidOrders()
}

// catchSigterm returns a context that is done once SIGTERM arrives, and a function that stops catching it.
func catchSigterm() (context.Context, context.CancelFunc) {
	return signal.NotifyContext(ctx, syscall.SIGTERM)
}

func main() {
	// TODO 3: SIGTERM ends the program at once, in the middle of its calls.
	for {
		takeOrders()
		beginCalls()
		finishCalls()
		commitOrders()
	}
}
