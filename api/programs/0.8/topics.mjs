// A topic is declared once. A group at `latest` reads an added partition from its start, after a restart too.
import { json, Kafka } from "samsa/client";

const kafka = new Kafka({ brokers: process.env.BROKERS });
await kafka.admin().topics.create([{ name: "orders", partitions: 1 }]);
const orders = kafka.topic("orders", { value: json() });
const refusal = await orders.send({ value: { cents: 1n } }).then(
  () => "stored",
  () => "refused",
);

const first = orders.consumer({ group: "billing", from: "latest" });
const sending = setInterval(() => orders.send({ value: { item: "old" } }), 100);
await first.run(() => void first.close());
clearInterval(sending);

await kafka.admin().topics.addPartitions([{ name: "orders", partitions: 2 }]);
const later = new Kafka({ brokers: process.env.BROKERS });
const laterOrders = later.topic("orders", { value: json() });
await laterOrders.send({ value: { item: "new" }, partition: 1 });
let added;
for await (const { partition, value } of laterOrders.consumer({ group: "billing", from: "latest" }))
  if (partition === 1) {
    added = value;
    break;
  }
await Promise.all([kafka.close(), later.close()]);
console.log(JSON.stringify({ refusal, added }));
