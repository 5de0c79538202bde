package main

import (
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Bank is the bank's client. It can have many open calls. You do not have to change it.
type Bank struct{ client *kgo.Client }

func newBank() Bank {
	client, err := kgo.NewClient(
		kgo.SeedBrokers(os.Getenv("BOOTSTRAP")),
		kgo.ClientID(os.Getenv("CLIENT_ID")),
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{"answers": {0: kgo.NewOffset().AtStart()}}),
		kgo.FetchMaxWait(500*time.Millisecond),
		kgo.DefaultProduceTopic("charges"))
	check(err)
	return Bank{client}
}

// Begin begins a call, and returns its number. It does not wait for the answer.
func (bank Bank) Begin(order []byte) int {
	charge := &kgo.Record{Value: order}
	check(bank.client.ProduceSync(ctx, charge).FirstErr())
	return int(charge.Offset)
}

// Answers waits up to 50 ms. It returns the receipts that have arrived, by the numbers of their calls.
func (bank Bank) Answers() map[int][]byte {
	receipts := map[int][]byte{}
	for _, answer := range poll(bank.client) {
		receipts[number(string(answer.Key))] = answer.Value
	}
	return receipts
}
