// Shows four bugs in @platformatic/kafka, without crash-test and without any fault in Kafka. It needs a cluster
// that creates topics automatically, with at least two partitions.

const { randomUUID } = require('node:crypto');
const { inspect } = require('node:util');

/** @typedef {typeof import('@platformatic/kafka')} Library */

const SHARED = { clientId: 'demo', bootstrapBrokers: [String(process.env.KAFKA_BOOTSTRAP)], autocreateTopics: true };

/**
 * Creates a topic with one record in each of the given partitions.
 *
 * @param {Library} kafka
 * @param {number[]} partitions
 * @returns {Promise<string>}
 */
async function createTopic(kafka, partitions) {
  const topic = `demo-${randomUUID()}`;
  const producer = new kafka.Producer(SHARED);
  await producer.send({ messages: partitions.map((partition) => ({ topic, partition, value: Buffer.from('order') })) });
  return topic;
}

/**
 * Joins the group that has the topic's name, reads some records, and opens a transaction for their offsets.
 *
 * @param {Library} kafka
 * @param {string} topic
 * @param {number} count
 */
async function read(kafka, topic, count) {
  const consumer = new kafka.Consumer({ ...SHARED, groupId: topic, maxWaitTime: 200 });
  const stream = await consumer.consume({
    topics: [topic],
    mode: 'committed',
    fallbackMode: 'earliest',
    autocommit: false,
  });
  const records = await stream.take(count).toArray();

  const producer = new kafka.Producer({ ...SHARED, idempotent: true, transactionalId: randomUUID() });
  const transaction = await producer.beginTransaction();
  await transaction.addConsumer(consumer);
  return { consumer, records, transaction };
}

/**
 * With acks=0, Kafka doesn't respond, so the producer can't know the offset.
 *
 * @param {Library} kafka
 * @returns {Promise<void>}
 */
async function passAcksToTheConstructor(kafka) {
  const messages = [{ topic: await createTopic(kafka, [0]), value: Buffer.from('invoice') }];
  const results = {
    'the constructor': await new kafka.Producer({ ...SHARED, acks: 0 }).send({ messages }),
    'send': await new kafka.Producer(SHARED).send({ messages, acks: 0 }),
  };
  for (const [place, result] of Object.entries(results)) {
    console.log(`With acks=0 in ${place}, Kafka ${result.offsets ? 'still responded' : "didn't respond"}.`);
  }
}

/**
 * @param {Library} kafka
 * @returns {Promise<void>}
 */
async function addOffsetsConcurrently(kafka) {
  const topic = await createTopic(kafka, [0, 1]);
  const { consumer, records, transaction } = await read(kafka, topic, 2);
  await Promise.all(records.map((record) => transaction.addOffset(record)));
  await transaction.commit();

  // The coordinator learns of the commit a moment after the producer does.
  const query = { topics: [{ topic, partitions: [0, 1] }] };
  let committed = 0;
  while (committed === 0) {
    const offsets = (await consumer.listCommittedOffsets(query)).get(topic) ?? [];
    committed = offsets.filter((offset) => offset > 0n).length;
  }
  console.log(`The transaction added the offsets of 2 partitions, and committed ${committed} of them.`);
}

/**
 * @param {Library} kafka
 * @returns {Promise<void>}
 */
async function handOverDuringATransaction(kafka) {
  const topic = await createTopic(kafka, [0]);
  const first = await read(kafka, topic, 1);
  await first.transaction.addOffset(first.records[0]);
  await first.consumer.close(true);

  // A correct consumer would wait here until the first transaction has ended.
  const second = await read(kafka, topic, 1);
  await second.transaction.addOffset(second.records[0]);
  await first.transaction.commit();
  await second.transaction.commit();
  const isSame = first.records[0].offset === second.records[0].offset;
  console.log(`Two committed transactions processed ${isSame ? 'the same record' : 'different records'}.`);
}

/**
 * @param {Library} kafka
 * @returns {Promise<void>}
 */
async function reuseATransactionalId(kafka) {
  // The bug spares the producer that gets the ID 0, so another one takes that ID first.
  await new kafka.Producer({ ...SHARED, idempotent: true }).initIdempotentProducer({});

  const topic = await createTopic(kafka, [0]);
  for (const name of ['first', 'second']) {
    const producer = new kafka.Producer({ ...SHARED, idempotent: true, transactionalId: topic });
    try {
      const transaction = await producer.beginTransaction();
      await transaction.send({ messages: [{ topic, value: Buffer.from('invoice') }] });
      await transaction.commit();
      console.log(`The ${name} producer with this transactional ID committed a transaction.`);
    } catch (error) {
      const reason = inspect(error, { depth: null }).includes('PRODUCER_FENCED') ? 'PRODUCER_FENCED' : error;
      console.log(`The ${name} producer with this transactional ID failed with ${reason}.`);
    }
    await producer.close();
  }
}

/** @returns {Promise<void>} */
async function main() {
  const kafka = await import('@platformatic/kafka');
  await passAcksToTheConstructor(kafka);
  await reuseATransactionalId(kafka);
  await addOffsetsConcurrently(kafka);
  await handOverDuringATransaction(kafka);
  process.exit(0);
}

main();
