// A share group accepts the first and the fourth picture, rejects the second, and releases the third.
import { Kafka, text } from "@samsa/client";

await using kafka = new Kafka({ brokers: process.env.BROKERS });
const set = { "share.auto.offset.reset": "earliest" };
await kafka.admin().configs.alter([{ type: "group", name: "resizing", set }]);
const producer = kafka.producer();
for (const value of ["accepted", "rejected", "released", "last"]) await producer.send("pictures", { value });
const consumer = kafka.shareConsumer({ group: "resizing", topics: "pictures", value: text });
for await (const record of consumer) {
  if (record.value === "rejected") record.reject();
  if (record.value === "released") record.release();
  if (record.value !== "last") continue;
  record.accept();
  break;
}
