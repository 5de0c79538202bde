// The runbook in franz-go, which can send any request. Without a quorum, each ends at its timeout.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const timeout = 3 * time.Second

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func findLeader(client *kgo.Client) string {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	request := kmsg.NewPtrDescribeQuorumRequest()
	request.Topics = []kmsg.DescribeQuorumRequestTopic{{
		Topic:      "__cluster_metadata",
		Partitions: []kmsg.DescribeQuorumRequestTopicPartition{{Partition: 0}},
	}}
	answer, err := request.RequestWith(ctx, client)
	if err != nil || answer.ErrorCode != 0 || answer.Topics[0].Partitions[0].ErrorCode != 0 {
		return "none"
	}
	return fmt.Sprint(answer.Topics[0].Partitions[0].LeaderID)
}

func createTopic(client *kgo.Client, name string) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	request := kmsg.NewPtrCreateTopicsRequest()
	request.Topics = []kmsg.CreateTopicsRequestTopic{{Topic: name, NumPartitions: 1, ReplicationFactor: 1}}
	if _, err := request.RequestWith(ctx, client); err != nil {
		log.Printf("%s was not created: %v", name, err)
	}
}

func main() {
	client, err := kgo.NewClient(kgo.SeedBrokers(os.Getenv("BOOTSTRAP")),
		kgo.AllowAutoTopicCreation(),
		kgo.MaxVersions(nil), // by default, franz-go refuses to send DescribeQuorum
		kgo.MetadataMinAge(250*time.Millisecond))
	check(err)
	defer client.Close()
	leader := findLeader(client)
	createTopic(client, os.Getenv("TOPIC"))
	report := &kgo.Record{Topic: "events", Value: []byte(os.Getenv("STEP") + " leader=" + leader)}
	check(client.ProduceSync(context.Background(), report).FirstErr())
}
