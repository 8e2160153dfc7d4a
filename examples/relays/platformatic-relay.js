// Relays with @platformatic/kafka. With the argument "safe", it resumes from its commits, and commits after each write.

/** @returns {Promise<void>} */
async function main() {
  const { Consumer, Producer, stringDeserializers, stringSerializers } = await import('@platformatic/kafka');
  const isSafe = process.argv.includes('safe');
  const shared = { clientId: 'relay', bootstrapBrokers: [String(process.env.KAFKA_BOOTSTRAP)] };
  const consumer = new Consumer({ ...shared, groupId: 'relay', deserializers: stringDeserializers });
  const producer = new Producer({ ...shared, serializers: stringSerializers });

  const orders = isSafe
    ? await consumer.consume({ topics: ['orders'], mode: 'committed', fallbackMode: 'earliest', autocommit: false })
    : await consumer.consume({ topics: ['orders'] });
  for await (const order of orders) {
    await producer.send({ messages: [{ topic: 'invoices', key: order.key, value: JSON.parse(order.value).id }] });
    if (isSafe) {
      await order.commit();
    }
  }
}

main();
