// A group reads two of three invoices.
import { Kafka } from "@samsa/client";

await using kafka = new Kafka({ brokers: process.env.BROKERS });
const producer = kafka.producer();
for (const value of ["first", "second", "third"]) await producer.send("invoices", { value });
// The record at which the loop ends is not committed.
for await (const { offset } of kafka.consumer({ group: "billing", topics: "invoices", from: "earliest" }))
  if (offset === 2) break;
