// Relays with a Sarama consumer group. With the argument "safe", it uses acks=all, and starts at the oldest offset.
package main

import (
	"context"
	"encoding/json"
	"log"
	"os"
	"time"

	"github.com/Shopify/sarama"
)

type relay struct {
	producer sarama.SyncProducer
}

func (relay) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (relay) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (handler relay) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		var order struct{ ID string }
		exitOn(json.Unmarshal(message.Value, &order))

		_, _, err := handler.producer.SendMessage(&sarama.ProducerMessage{
			Topic: "invoices",
			Key:   sarama.ByteEncoder(message.Key),
			Value: sarama.StringEncoder(order.ID),
		})
		exitOn(err)
		session.MarkMessage(message, "")
	}
	return nil
}

func exitOn(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	config := sarama.NewConfig()
	config.Producer.Return.Successes = true
	if len(os.Args) > 1 && os.Args[1] == "safe" {
		config.Producer.RequiredAcks = sarama.WaitForAll
		config.Producer.Retry.Max = 100
		config.Consumer.Offsets.Initial = sarama.OffsetOldest
	}

	// Without these settings, Sarama 1.22 uses request versions that Kafka 4 has removed.
	config.Version = sarama.V2_2_0_0
	config.Consumer.Offsets.Retention = 7 * 24 * time.Hour

	brokers := []string{os.Getenv("KAFKA_BOOTSTRAP")}
	producer, err := sarama.NewSyncProducer(brokers, config)
	exitOn(err)
	group, err := sarama.NewConsumerGroup(brokers, "relay", config)
	exitOn(err)

	// Consume returns after each rebalance.
	for {
		exitOn(group.Consume(context.Background(), []string{"orders"}, relay{producer}))
	}
}
