// Logs in with franz-go and writes one record: BOOTSTRAP TOPIC MECHANISM USER SECRET [token]
package main

import (
	"context"
	"log"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

func main() {
	bootstrap, topic, mechanism, user, secret := os.Args[1], os.Args[2], os.Args[3], os.Args[4], os.Args[5]
	salted := scram.Auth{User: user, Pass: secret, IsToken: len(os.Args) > 6}
	mechanisms := map[string]sasl.Mechanism{
		"PLAIN":         plain.Auth{User: user, Pass: secret}.AsMechanism(),
		"SCRAM-SHA-256": salted.AsSha256Mechanism(),
		"SCRAM-SHA-512": salted.AsSha512Mechanism(),
		"OAUTHBEARER":   oauth.Auth{Token: secret}.AsMechanism(),
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(bootstrap), kgo.SASL(mechanisms[mechanism]), kgo.DisableClientMetrics())
	if err != nil {
		log.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if err := client.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: []byte(topic)}).FirstErr(); err != nil {
		log.Fatal(err)
	}
	client.Close()
}
