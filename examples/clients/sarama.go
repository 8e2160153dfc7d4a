// Writes a record every 20 ms, and says so when it is stored: sarama TOPIC [idempotent].
package main

import (
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/Shopify/sarama"
)

func config(isIdempotent bool) *sarama.Config {
	c := sarama.NewConfig()
	c.Version = sarama.V2_2_0_0 // Kafka 4 no longer speaks the default one
	c.Producer.Return.Successes = true
	if isIdempotent {
		c.Producer.Idempotent = true
		c.Producer.RequiredAcks = sarama.WaitForAll
		c.Producer.Retry.Max = 1000
		c.Net.MaxOpenRequests = 1
	}
	return c
}

func main() {
	topic, isIdempotent := os.Args[1], len(os.Args) > 2 && os.Args[2] == "idempotent"
	producer, err := sarama.NewAsyncProducer(strings.Split(os.Getenv("KAFKA_BOOTSTRAP"), ","), config(isIdempotent))
	if err != nil {
		log.Fatal(err)
	}
	go send(producer, topic)
	go func() {
		for failure := range producer.Errors() {
			fmt.Printf("failed %s: %v\n", failure.Msg.Key, failure.Err)
		}
	}()
	for record := range producer.Successes() {
		fmt.Printf("stored %s\n", record.Key)
	}
}

// Sends until SIGTERM; the channels of the answers are closed when the last one is there.
func send(producer sarama.AsyncProducer, topic string) {
	end := make(chan os.Signal, 1)
	signal.Notify(end, syscall.SIGTERM)
	for n := 1; ; n++ {
		key := sarama.StringEncoder(fmt.Sprint(n))
		select {
		case producer.Input() <- &sarama.ProducerMessage{Topic: topic, Key: key, Value: "record " + key}:
			time.Sleep(20 * time.Millisecond)
		case <-end:
			producer.AsyncClose()
			return
		}
	}
}
