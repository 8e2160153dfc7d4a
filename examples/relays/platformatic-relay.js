// Relays with @platformatic/kafka. With the argument "safe", it uses acks=all, commits after each write, and resumes
// from its commits.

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
    const messages = [{ topic: 'invoices', key: order.key, value: JSON.parse(order.value).id }];
    // The constructor accepts acks too, but ignores it.
    await producer.send({ messages, ...(isSafe && { acks: -1 }) });
    if (isSafe) {
      await order.commit();
    }
  }
}

main();
