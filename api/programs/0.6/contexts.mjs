// Handlers use their context, one of them through a wrapper.
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka } from "samsa/client";

const kafka = new Kafka({ brokers: process.env.BROKERS });
await kafka.admin().configs.alter([{ type: "group", name: "printers", set: { "share.auto.offset.reset": "earliest" } }]);
await kafka.producer().send("exports", { value: "x" });
const calls = [];
async function work({ offset }, { signal, attempt }) {
  const call = { offset, attempt };
  calls.push(call);
  await once(signal, "abort");
  call.reason = signal.reason.code;
  throw signal.reason;
}
for (const [index, handler] of [work, (...args) => work(...args)].entries()) {
  const consumer = kafka.consumer({ group: "exporters", topics: "exports", from: "earliest" });
  const running = consumer.run(handler);
  while (calls.length <= index) await sleep(5);
  await consumer.close();
  await running;
}

const times = [];
void kafka.shareConsumer({ group: "printers", topics: "exports" }).run(() => {
  if (times.push(performance.now()) === 1) throw new Error("down");
});
while (times.length < 2) await sleep(5);
await kafka.close();
console.log(JSON.stringify({ calls, backoffMs: times[1] - times[0] }));
