// Runs an application with windows, joins and unnamed stores. streams.slow.test.ts has the same topology.
import { Kafka } from "@samsa/client";
import { Builder, run, session, text, tumbling } from "@samsa/streams";

const { BROKERS: brokers, FOLDER: folder } = process.env;
const startMs = Number(process.env.START_MS);
const secondOf = (ms) => (ms - startMs) / 1000;

const types = { key: text, value: text };
const builder = new Builder(types);
const orders = builder.stream("orders", types);
orders
  .groupByKey()
  .count()
  .toStream()
  .mapValues((count) => `${count}`)
  .to("order-counts");
orders
  .groupBy((item) => item)
  .window(tumbling({ sizeMs: 60_000, graceMs: 5000 }), { emit: "close" })
  .count()
  .toStream()
  .map((count, { key, startMs }) => [key, `${count} from ${secondOf(startMs)}`])
  .to("items-per-minute");
orders
  .groupByKey()
  .window(session({ gapMs: 30_000, graceMs: 60_000 }))
  .reduce((items, item) => `${items}+${item}`)
  .toStream()
  .filter((items) => items !== null)
  .map((items, { key }) => [key, items])
  .to("baskets");
orders.join(builder.table("customers", types), (item, city) => `${item} to ${city}`).to("deliveries");
const within = { withinMs: 60_000, graceMs: 5000 };
orders.leftJoin(builder.stream("payments", types), (item, payment) => `${item} ${payment ?? "unpaid"}`, within).to("paid");

await using kafka = new Kafka({ brokers });
const outputs = { "order-counts": 4, "items-per-minute": 1, baskets: 4, deliveries: 4, paid: 1 };
await kafka.admin().topics.create(["orders", "customers", "payments", ...Object.keys(outputs)].map((name) => ({ name })));
const producer = kafka.producer();
for (const [topic, key, value, second] of [
  ["customers", "ann", "Oslo", 0],
  ["customers", "bo", "Lund", 0],
  ["customers", "cy", "Turku", 0],
  ["orders", "ann", "pen", 10],
  ["payments", "ann", "by card", 11],
  ["orders", "bo", "ink", 75],
  ["orders", "ann", "ink", 80],
  ["orders", "cy", "pad", 85],
])
  await producer.send(topic, { key, value, timestamp: startMs + 1000 * second });

await using _application = await run(builder, { applicationId: "shop", brokers, stateDirectory: `${folder}/samsa-streams` });
for (const [topics, count] of Object.entries(outputs))
  for await (const { offset } of kafka.consumer({ topics, from: "earliest" })) if (offset + 1 === count) break;
