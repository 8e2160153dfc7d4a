// Writes a record every 20 ms, and says so when it is stored: node kafkajs.js TOPIC [OPTION=VALUE...].
// The options are those of kafkajs's producer. With wait=true, each send() is awaited; with batch=10, it has ten records.
const { Kafka, logLevel } = require('kafkajs');

const [topic, ...args] = process.argv.slice(2);
const given = Object.fromEntries(args.map(arg => arg.split('=')).map(([name, value]) => [name, JSON.parse(value)]));
const { wait = false, batch = 1, ...options } = given;

const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP.split(','), logLevel: logLevel.NOTHING });
const producer = kafka.producer(options);
let n = 0;
let isEnding = false;

async function send() {
  const messages = Array.from({ length: batch }, () => ({ key: `${++n}`, value: `record ${n}` }));
  try {
    await producer.send({ topic, messages });
    for (const { key } of messages) console.log(`stored ${key}`);
  } catch (error) {
    for (const { key } of messages) console.log(`failed ${key}: ${error.message}`);
  }
}

async function main() {
  await producer.connect();
  const sends = new Set();
  while (!isEnding) {
    const sent = send().finally(() => sends.delete(sent));
    sends.add(sent);
    if (wait) await sent;
    await new Promise(resolve => setTimeout(resolve, 20 * batch));
  }
  await Promise.all(sends);
  await producer.disconnect();
}

process.on('SIGTERM', () => { isEnding = true; });
main();
