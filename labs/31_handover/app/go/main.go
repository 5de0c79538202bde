// Lab 31. Writes each customer's running total, but keeps the totals only in its memory.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

type entry struct {
	offset int64 // The offset of the last order that the total includes.
	total  int64
}

var (
	allPartitions = []int32{0, 1, 2, 3}
	state         = map[string]entry{}
	tiers         = map[string]string{}
)

// restore loads the customers of these partitions into state.
func restore(partitions []int32) {
	// TODO 1: read these partitions of totals.
}

// onAssigned runs before the client returns any order of the assigned partitions.
// With BlockRebalanceOnPoll, it never runs while main handles orders.
func onAssigned(_ context.Context, _ *kgo.Client, assigned map[string][]int32) {
	partitions := assigned["orders"]
	log.Println("assigned:", partitions)
	// TODO 2: another instance may have changed their totals.
}

// loadTiers loads each customer's tier into tiers.
func loadTiers() {
	// TODO 3: read customers.
}

// readAll returns the records of these partitions, from the beginning to the end.
func readAll(topic string, partitions []int32) []*kgo.Record {
	reader := newClient(kgo.KeepControlRecords())
	defer reader.Close()
	ends := endOffsets(reader, topic, partitions)
	starts := map[int32]kgo.Offset{}
	for partition := range ends {
		starts[partition] = kgo.NewOffset().AtStart()
	}
	reader.AddConsumePartitions(map[string]map[int32]kgo.Offset{topic: starts})
	var records []*kgo.Record
	for len(ends) > 0 {
		fetches := reader.PollFetches(context.Background())
		check(fetches.Err())
		for _, record := range fetches.Records() {
			if !record.Attrs.IsControl() {
				records = append(records, record)
			}
			if record.Offset+1 >= ends[record.Partition] {
				delete(ends, record.Partition)
			}
		}
	}
	return records
}

// endOffsets returns the end offset of each of these partitions that has had a record.
func endOffsets(client *kgo.Client, topic string, partitions []int32) map[int32]int64 {
	ends := map[int32]int64{}
	for _, partition := range partitions {
		latest := kmsg.NewListOffsetsRequestTopicPartition()
		latest.Partition, latest.Timestamp = partition, -1
		request := kmsg.NewPtrListOffsetsRequest()
		request.Topics = []kmsg.ListOffsetsRequestTopic{
			{Topic: topic, Partitions: []kmsg.ListOffsetsRequestTopicPartition{latest}}}
		response, err := request.RequestWith(context.Background(), client)
		check(err)
		found := response.Topics[0].Partitions[0]
		check(kerr.ErrorForCode(found.ErrorCode))
		if found.Offset > 0 {
			ends[partition] = found.Offset
		}
	}
	return ends
}

// entryIn parses a record of totals.
func entryIn(record *kgo.Record) entry {
	total, _, _ := strings.Cut(string(record.Value), " ")
	offset := ""
	for _, header := range record.Headers {
		if header.Key == "offset" {
			offset = string(header.Value)
		}
	}
	return entry{numberIn(offset), numberIn(total)}
}

func count(client *kgo.Client, order *kgo.Record) {
	customer := string(order.Key)
	old, isKnown := state[customer]
	if isKnown && order.Offset <= old.offset {
		return // The total already includes this order, whose commit was lost.
	}
	total := old.total + numberIn(string(order.Value))
	value := fmt.Sprint(total)
	if tier, hasTier := tiers[customer]; hasTier {
		value += " " + tier
	}
	check(client.ProduceSync(context.Background(), &kgo.Record{
		Topic: "totals", Partition: order.Partition, Key: order.Key, Value: []byte(value),
		Headers: []kgo.RecordHeader{{Key: "offset", Value: fmt.Append(nil, order.Offset)}},
	}).FirstErr())
	state[customer] = entry{order.Offset, total}
}

func main() {
	loadTiers()
	restore(allPartitions)
	client := newClient(
		kgo.ConsumerGroup("totals"),
		kgo.ConsumeTopics("orders"),
		kgo.DisableAutoCommit(),
		kgo.BlockRebalanceOnPoll(),
		kgo.OnPartitionsAssigned(onAssigned),
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
	)
	for { // The grader stops the program. An error ends it, too.
		fetches := client.PollFetches(context.Background())
		check(fetches.Err())
		for _, order := range fetches.Records() {
			count(client, order)
			check(client.CommitRecords(context.Background(), order))
		}
		client.AllowRebalance()
	}
}

func newClient(options ...kgo.Opt) *kgo.Client {
	brokers := kgo.SeedBrokers(strings.Split(os.Getenv("BOOTSTRAP"), ",")...)
	client, err := kgo.NewClient(append(options, brokers)...)
	check(err)
	return client
}

func numberIn(text string) int64 {
	number, err := strconv.ParseInt(text, 10, 64)
	check(err)
	return number
}

func check(err error) {
	if err != nil {
		log.Panic(err)
	}
}
