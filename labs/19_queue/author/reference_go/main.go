// Lab 19. A worker of the checkout: it charges each order, and writes the total to done.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

var (
	ctx           = context.Background()
	errBankIsBusy = errors.New("the bank is busy")       // the next delivery can succeed
	errNoPrice    = errors.New("the order has no price") // no delivery can succeed
)

// charge returns the line for done. Leave this function as it is: it simulates the bank.
func charge(order *kgo.Record) ([]byte, error) {
	var name, payment string
	var quantity, price int
	_, err := fmt.Sscanf(string(order.Value), "%s %d x %d EUR %s", &name, &quantity, &price, &payment)
	if err != nil {
		return nil, errNoPrice
	}
	if payment == "card" && order.DeliveryCount() == 1 {
		return nil, errBankIsBusy
	}
	return fmt.Appendf(nil, "%s %d EUR", name, quantity*price), nil
}

// configureGroup returns when the cluster has stored the group's settings.
func configureGroup(client *kgo.Client, group string, settings map[string]string) {
	resource := kmsg.NewIncrementalAlterConfigsRequestResource()
	resource.ResourceType, resource.ResourceName = kmsg.ConfigResourceTypeGroupConfig, group
	for name, value := range settings {
		resource.Configs = append(resource.Configs, kmsg.IncrementalAlterConfigsRequestResourceConfig{
			Name: name, Op: kmsg.IncrementalAlterConfigOpSet, Value: &value})
	}
	request := kmsg.NewPtrIncrementalAlterConfigsRequest()
	request.Resources = append(request.Resources, resource)
	response, err := request.RequestWith(ctx, client)
	if err == nil {
		err = kerr.ErrorForCode(response.Resources[0].ErrorCode)
	}
	if err != nil {
		log.Fatal(err)
	}
}

// write returns when the broker has confirmed the record.
func write(client *kgo.Client, topic string, value []byte) {
	if err := client.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: value}).FirstErr(); err != nil {
		log.Fatal(err)
	}
}

func acknowledge(client *kgo.Client, order *kgo.Record, outcome kgo.AckStatus) {
	order.Ack(outcome)
	if err := client.FlushAcks(ctx); err != nil {
		log.Fatal(err)
	}
}

func handle(client *kgo.Client, order *kgo.Record) {
	switch line, err := charge(order); err {
	case nil:
		write(client, "done", line)
		acknowledge(client, order, kgo.AckAccept)
	case errBankIsBusy:
		acknowledge(client, order, kgo.AckRelease)
	default:
		write(client, "rejected", order.Value)
		acknowledge(client, order, kgo.AckReject)
	}
}

func main() {
	client, err := kgo.NewClient(
		kgo.SeedBrokers(os.Getenv("BOOTSTRAP")),
		kgo.ClientID(os.Getenv("CLIENT_ID")),
		kgo.ShareGroup(os.Getenv("GROUP")),
		kgo.ConsumeTopics("orders"),
		kgo.ShareMaxRecords(2),
		kgo.ShareMaxRecordsStrict(), // acquire records only during a poll, not ahead of it
	)
	if err != nil {
		log.Fatal(err)
	}
	configureGroup(client, os.Getenv("GROUP"), map[string]string{
		"errors.deadletterqueue.topic.name":         "dlq.orders",
		"errors.deadletterqueue.copy.record.enable": "true",
	})
	for { // the grader stops the program
		fetches := client.PollFetches(ctx)
		fetches.EachError(func(_ string, _ int32, err error) { log.Print(err) })
		fetches.EachRecord(func(order *kgo.Record) { handle(client, order) })
	}
}
