// A test counts the deliveries of a failing record with a mock.
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka } from "samsa/client";

const kafka = new Kafka({ brokers: process.env.BROKERS });
await kafka.admin().configs.alter([{ type: "group", name: "workers", set: { "share.auto.offset.reset": "earliest" } }]);
await kafka.producer().send("tasks", { value: "x" });
const calls = [];
const times = [];
void kafka.shareConsumer({ group: "workers", topics: "tasks" }).run((...args) => {
  calls.push(args.map(({ deliveryCount }) => deliveryCount));
  times.push(performance.now());
  throw new Error("down");
});
while (calls.length < 5) await sleep(5);
await kafka.close();
console.log(JSON.stringify({ calls, durationMs: times[4] - times[0] }));
