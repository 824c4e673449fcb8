// A service with a backlog and a busy key stops, and its successor continues.
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka } from "samsa/client";

const kafka = new Kafka({ brokers: process.env.BROKERS });
const keyOf = (n) => (n % 2 ? "large" : `small-${n % 8}`);
await kafka.producer().send("orders", Array.from({ length: 1000 }, (_, n) => ({ key: keyOf(n), value: "x" })));
const offsets = [];

async function serve(handlerMs, count) {
  const consumer = kafka.consumer({ group: "billing", topics: "orders", from: "earliest" });
  const running = consumer.run(async ({ offset }) => {
    await sleep(handlerMs);
    offsets.push(offset);
  });
  while (new Set(offsets).size < count) await sleep(5);
  const before = offsets.length;
  await consumer.close();
  await running;
  return offsets.length - before;
}

const handledDuringClose = await serve(50, 100);
await serve(0, 1000);
await kafka.close();
console.log(JSON.stringify({ handledDuringClose, repeated: offsets.length - 1000 }));
