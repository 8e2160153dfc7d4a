// Relays each batch in a transaction with @platformatic/kafka, and exits after any error. The first argument is the
// transactional ID. The second argument "workaround" avoids a bug that prevents any restart.

/** @returns {Promise<void>} */
async function main() {
  const { Consumer, Producer, stringDeserializers, stringSerializers } = await import('@platformatic/kafka');
  const [transactionalId, mode] = process.argv.slice(2);
  const shared = { clientId: 'relay', bootstrapBrokers: [String(process.env.KAFKA_BOOTSTRAP)] };
  const consumer = new Consumer({ ...shared, groupId: 'relay', deserializers: stringDeserializers });
  const producer = new Producer({
    ...shared,
    serializers: stringSerializers,
    idempotent: true,
    transactionalId,
    ...(mode === 'workaround' && { producerId: -1n, producerEpoch: -1 }),
  });

  // This aborts the transaction of an earlier process before the consumer looks up its offsets.
  await (await producer.beginTransaction()).cancel();
  const orders = await consumer.consume({
    topics: ['orders'],
    mode: 'committed',
    fallbackMode: 'earliest',
    autocommit: false,
  });

  for await (const first of orders) {
    const batch = [first];
    while (orders.readableLength > 0) {
      batch.push(orders.read());
    }
    const lastOfEachPartition = [...new Map(batch.map((order) => [order.partition, order])).values()];

    const transaction = await producer.beginTransaction();
    await transaction.addConsumer(consumer);
    await transaction.send({ messages: batch.map(({ key, value }) => ({ topic: 'invoices', key, value })) });
    for (const order of lastOfEachPartition) {
      await transaction.addOffset(order);
    }
    await transaction.commit();
  }
}

main();
