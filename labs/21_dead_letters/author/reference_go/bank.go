package main

import (
	"context"
	"os"
	"strconv"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Bank is the bank's client. You do not have to change it.
type Bank struct{ client *kgo.Client }

func newBank() Bank {
	client, err := kgo.NewClient(
		kgo.SeedBrokers(os.Getenv("BOOTSTRAP")),
		kgo.ClientID(os.Getenv("CLIENT_ID")),
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{"answers": {0: kgo.NewOffset().AtStart()}}),
		kgo.DefaultProduceTopic("charges"))
	check(err)
	return Bank{client}
}

// Charge makes one attempt. It returns the bank's answer, which begins with "paid", "busy" or "declined".
func (bank Bank) Charge(ctx context.Context, order []byte) string {
	charge := &kgo.Record{Value: order}
	check(bank.client.ProduceSync(ctx, charge).FirstErr())
	for {
		for _, answer := range recordsOf(bank.client.PollFetches(ctx)) {
			if string(answer.Key) == strconv.FormatInt(charge.Offset, 10) {
				return string(answer.Value)
			}
		}
	}
}
