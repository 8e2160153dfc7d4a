// Writes an invoice for each order, with the default settings of KafkaJS.
const { Kafka } = require('kafkajs');

const kafka = new Kafka({ brokers: String(process.env.KAFKA_BOOTSTRAP).split(',') });
const producer = kafka.producer();
const consumer = kafka.consumer({ groupId: 'invoicer' });

// After a permanent error, KafkaJS stops the consumer, but the process would live on.
consumer.on(consumer.events.CRASH, ({ payload }) => {
  if (!payload.restart) {
    process.exit(1);
  }
});

/**
 * KafkaJS commits after this function returns, so it must wait for its write.
 * @param {import('kafkajs').EachMessagePayload} order
 * @returns {Promise<void>}
 */
async function invoice({ message }) {
  await producer.send({ topic: 'invoices', messages: [{ key: message.key, value: message.value }] });
}

/** @returns {Promise<void>} */
async function main() {
  await producer.connect();
  await consumer.connect();
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  await consumer.run({ eachMessage: invoice });
}

main();
