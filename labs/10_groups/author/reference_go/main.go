// franz-go: one group, and a rebalance that waits for the longest parcel.
package main

import (
	"context"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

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

// "parcel xyz takes 20 ms": the work itself.
func pack(parcel string) {
	words := strings.Split(parcel, " takes ")
	takes, err := time.ParseDuration(strings.ReplaceAll(words[len(words)-1], " ", ""))
	check(err)
	time.Sleep(takes)
}

func main() {
	stopping, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	ctx := context.Background()
	client, err := kgo.NewClient(
		kgo.SeedBrokers(os.Getenv("BOOTSTRAP")),
		kgo.ClientID(os.Getenv("CLIENT_ID")), // packer-1, packer-2, packer-3
		kgo.ConsumerGroup("packers"),
		kgo.ConsumeTopics("parcels"),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.SessionTimeout(3*time.Second), // after this time the group notices that a packer is dead
		kgo.HeartbeatInterval(250*time.Millisecond),
		// franz-go has no max.poll.interval.ms. Instead, a rebalance waits for your loop, up to this time.
		kgo.BlockRebalanceOnPoll(),
		kgo.RebalanceTimeout(20*time.Second),
		kgo.DisableAutoCommit())
	check(err)
	defer client.CloseAllowingRebalance()
	for stopping.Err() == nil {
		for _, parcel := range recordsOf(client.PollRecords(stopping, 1)) {
			pack(string(parcel.Value))
			packed := &kgo.Record{Topic: "packed", Value: parcel.Value}
			check(client.ProduceSync(ctx, packed).FirstErr())
			if err := client.CommitRecords(ctx, parcel); err != nil {
				log.Print(err) // the group rebalances: another packer may pack this parcel again
			}
		}
		client.AllowRebalance()
	}
}
