// Writes a record every 20 ms, and says so when it is stored: node platformatic.mjs TOPIC [OPTION=VALUE...].
// The options are those of the Producer of @platformatic/kafka. With send.acks=-1, that is an option of each send(); with
// wait=true, each is awaited; with batch=10, it has ten records.
import { Producer, stringSerializers } from '@platformatic/kafka';

const [topic, ...args] = process.argv.slice(2);
const given = Object.fromEntries(args.map(arg => arg.split('=')).map(([name, value]) => [name, JSON.parse(value)]));
const { wait = false, batch = 1, 'send.acks': acks, ...options } = given;
const ofSend = acks === undefined ? {} : { acks };

const producer = new Producer({
  clientId: 'clients',
  bootstrapBrokers: process.env.KAFKA_BOOTSTRAP.split(','),
  serializers: stringSerializers,
  ...options
});
let n = 0;
let isEnding = false;
process.on('SIGTERM', () => { isEnding = true; });

async function send() {
  const messages = Array.from({ length: batch }, () => ({ topic, key: `${++n}`, value: `record ${n}` }));
  try {
    await producer.send({ ...ofSend, messages });
    for (const { key } of messages) console.log(`stored ${key}`);
  } catch (error) {
    const causes = [error, ...(error.errors ?? [])].map(cause => cause.message).join('; ').replaceAll('\n', ' ');
    for (const { key } of messages) console.log(`failed ${key}: ${causes}`);
  }
}

const sends = new Set();
while (!isEnding) {
  const sent = send().finally(() => sends.delete(sent));
  sends.add(sent);
  if (wait) await sent;
  await new Promise(resolve => setTimeout(resolve, 20 * batch));
}
await Promise.all(sends);
await producer.close();
