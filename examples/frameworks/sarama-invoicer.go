// Writes an invoice for each order, with a Sarama consumer group.
package main

import (
	"context"
	"log"
	"os"
	"strings"
	"time"

	"github.com/Shopify/sarama"
)

type invoicer struct {
	producer sarama.SyncProducer
}

func (invoicer) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (invoicer) Cleanup(sarama.ConsumerGroupSession) error { return nil }

// ConsumeClaim marks an order for the next commit only after its invoice has been written.
func (handler invoicer) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for order := range claim.Messages() {
		invoice := &sarama.ProducerMessage{
			Topic: "invoices",
			Key:   sarama.ByteEncoder(order.Key),
			Value: sarama.ByteEncoder(order.Value),
		}
		if _, _, err := handler.producer.SendMessage(invoice); err != nil {
			log.Fatal(err)
		}
		session.MarkMessage(order, "")
	}
	return nil
}

func newConfig() *sarama.Config {
	config := sarama.NewConfig()
	config.Producer.Return.Successes = true
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Retry.Max = 100
	config.Consumer.Offsets.Initial = sarama.OffsetOldest

	// Without these settings, Sarama 1.22 uses request versions that Kafka 4 has removed.
	config.Version = sarama.V2_2_0_0
	config.Consumer.Offsets.Retention = 7 * 24 * time.Hour
	return config
}

func main() {
	brokers := strings.Split(os.Getenv("KAFKA_BOOTSTRAP"), ",")
	producer, err := sarama.NewSyncProducer(brokers, newConfig())
	if err != nil {
		log.Fatal(err)
	}
	group, err := sarama.NewConsumerGroup(brokers, "invoicer", newConfig())
	if err != nil {
		log.Fatal(err)
	}

	// Consume returns after each rebalance.
	for {
		if err := group.Consume(context.Background(), []string{"orders"}, invoicer{producer}); err != nil {
			log.Print(err)
			time.Sleep(time.Second)
		}
	}
}
