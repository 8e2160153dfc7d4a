// Relays with KafkaJS.
const { Kafka } = require('kafkajs');

const kafka = new Kafka({ brokers: [String(process.env.KAFKA_BOOTSTRAP)] });
const producer = kafka.producer();
const consumer = kafka.consumer({ groupId: 'relay' });

/**
 * @param {import('kafkajs').EachMessagePayload} order
 * @returns {Promise<void>}
 */
async function relay({ message }) {
  const value = JSON.parse(String(message.value)).id;
  await producer.send({ topic: 'invoices', messages: [{ key: message.key, value }] });
}

/** @returns {Promise<void>} */
async function main() {
  await producer.connect();
  await consumer.connect();
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  await consumer.run({ eachMessage: relay });
}

main();
