package main

import (
	"context"
	"errors"
	"time"

	"github.com/IBM/sarama"
	kafkago "github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Closing a client waits for its last fetch, so each one closes in the background.
const fetchWait = 500 * time.Millisecond

// A reader that fetches this often without a record is in a loop: no log has so many segments.
const idleFetchesMax = 200

func readWithKafkaGo(ctx context.Context, bootstrap string, r *read) error {
	config := kafkago.ReaderConfig{
		Brokers: []string{bootstrap}, Topic: r.Topic, Partition: int(r.Partition), ReadLagInterval: -1,
	}
	if r.Committed {
		config.IsolationLevel = kafkago.ReadCommitted
	}
	reader := kafkago.NewReader(config)
	defer func() { go reader.Close() }()
	if err := reader.SetOffset(r.Start); err != nil {
		return err
	}
	for idleFetches := int64(0); idleFetches < idleFetchesMax; {
		moment, cancel := context.WithTimeout(ctx, fetchWait)
		m, err := reader.FetchMessage(moment)
		cancel()
		if stats := reader.Stats(); err == nil || stats.QueueLength > 0 {
			idleFetches = 0
		} else {
			idleFetches += stats.Fetches
		}
		if err == nil && r.add(m.Offset, m.Time, m.Key, m.Value, len(m.Headers)) {
			return nil
		}
		if err != nil && (ctx.Err() != nil || !errors.Is(err, context.DeadlineExceeded)) {
			return err
		}
	}
	return errHangs
}

func readWithFranzGo(ctx context.Context, bootstrap string, r *read) error {
	isolation := kgo.ReadUncommitted()
	if r.Committed {
		isolation = kgo.ReadCommitted()
	}
	consumer, err := kgo.NewClient(kgo.SeedBrokers(bootstrap), kgo.FetchIsolationLevel(isolation),
		kgo.FetchMaxWait(fetchWait), kgo.DisableClientMetrics(),
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{
			r.Topic: {r.Partition: kgo.NewOffset().At(r.Start)},
		}))
	if err != nil {
		return err
	}
	defer func() { go consumer.Close() }()
	for {
		fetches := consumer.PollFetches(ctx)
		for _, m := range fetches.Records() {
			if r.add(m.Offset, m.Timestamp, m.Key, m.Value, len(m.Headers)) {
				return nil
			}
		}
		if err := fetches.Err(); err != nil {
			return err
		}
	}
}

func readWithSarama(ctx context.Context, bootstrap string, r *read) error {
	config := sarama.NewConfig()
	config.Metadata.Full = false
	config.Consumer.Return.Errors = true
	config.Consumer.MaxWaitTime = fetchWait
	if r.Committed {
		config.Consumer.IsolationLevel = sarama.ReadCommitted
	}
	consumer, err := sarama.NewConsumer([]string{bootstrap}, config)
	if err != nil {
		return err
	}
	partition, err := consumer.ConsumePartition(r.Topic, r.Partition, r.Start)
	if err != nil {
		go consumer.Close()
		return err
	}
	defer func() {
		go func() {
			partition.Close()
			consumer.Close()
		}()
	}()
	for {
		select {
		case m := <-partition.Messages():
			if r.add(m.Offset, m.Timestamp, m.Key, m.Value, len(m.Headers)) {
				return nil
			}
		case err := <-partition.Errors():
			return err
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
