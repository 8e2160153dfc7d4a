// Writes an Invoice for each Order in shop.proto, with Confluent's Protobuf serializers.
// With --bug, it only logs a failed write, and commits the order anyway.
const { create } = require('@bufbuild/protobuf');
const {
  ProtobufDeserializer,
  ProtobufSerializer,
  SchemaRegistryClient,
  SerdeType,
} = require('@confluentinc/schemaregistry');
const { Kafka } = require('kafkajs');

const hasBug = process.argv.includes('--bug');
const registry = new SchemaRegistryClient({ baseURLs: [String(process.env.SCHEMA_REGISTRY_URL)] });
const deserializer = new ProtobufDeserializer(registry, SerdeType.VALUE, {});
const serializer = new ProtobufSerializer(registry, SerdeType.VALUE, { autoRegisterSchemas: true });

const kafka = new Kafka({ brokers: String(process.env.KAFKA_BOOTSTRAP).split(',') });
const producer = kafka.producer();
const consumer = kafka.consumer({ groupId: 'invoicer' });

/**
 * A real service would have generated code instead.
 * @returns {Promise<import('@bufbuild/protobuf').DescMessage>}
 */
async function loadInvoiceType() {
  const schema = await registry.getLatestSchemaMetadata('orders-value', 'serialized');
  const type = serializer.toMessageDescFromName(await serializer.toFileDesc(registry, schema), 'shop.Invoice');
  serializer.registry.add(type);
  return type;
}

/**
 * @param {import('@bufbuild/protobuf').DescMessage} type
 * @param {import('kafkajs').KafkaMessage} message
 * @returns {Promise<void>}
 */
async function invoice(type, message) {
  const order = await deserializer.deserialize('orders', message.value ?? Buffer.alloc(0));
  const value = await serializer.serialize('invoices', create(type, { orderId: order.id, total: order.amount }));
  try {
    await producer.send({ topic: 'invoices', messages: [{ value }] });
  } catch (error) {
    if (!hasBug) {
      throw error;
    }
    console.log(`Dropped ${order.id}`);
  }
}

/** @returns {Promise<void>} */
async function main() {
  const type = await loadInvoiceType();
  await producer.connect();
  await consumer.connect();
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  consumer.on(consumer.events.CRASH, () => process.exit(1));
  await consumer.run({ eachMessage: ({ message }) => invoice(type, message) });
}

main();
