// Lab 15. The runbook. The grader starts it in five situations: STEP is healthy, leader_isolated, one_dead, two_dead
// and healed. Each time, it does three things:
//  1. find out which controller leads the quorum
//  2. try to create the topic $TOPIC
//  3. report it: one record "$STEP leader=N" (or leader=none) to the topic events
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	ctx := context.Background()
	client, err := kgo.NewClient(kgo.SeedBrokers(os.Getenv("BOOTSTRAP")),
		kgo.AllowAutoTopicCreation(),
		kgo.MetadataMinAge(250*time.Millisecond),
		kgo.MaxVersions(nil)) // by default, franz-go refuses to send DescribeQuorum
	check(err)
	defer client.Close()

	leader := "1"
	// TODO 3: ask which controller leads, and put its id into leader.

	// TODO 4: limit each request to about five seconds, and go on after its error.

	topic := kmsg.NewCreateTopicsRequestTopic()
	topic.Topic = os.Getenv("TOPIC")
	topic.NumPartitions = 1
	topic.ReplicationFactor = 1
	request := kmsg.NewPtrCreateTopicsRequest()
	request.Topics = append(request.Topics, topic)
	response, err := request.RequestWith(ctx, client)
	check(err)
	check(kerr.ErrorForCode(response.Topics[0].ErrorCode))

	report := &kgo.Record{Topic: "events", Value: fmt.Appendf(nil, "%s leader=%s", os.Getenv("STEP"), leader)}
	check(client.ProduceSync(ctx, report).FirstErr())
}
