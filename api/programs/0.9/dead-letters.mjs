// A script redrives one of two dead letters, which the group then reads. Health passes meanwhile.
import { spawnSync } from "node:child_process";
import { Kafka, text } from "samsa/client";

const env = { ...process.env, SAMSA_BOOTSTRAP_SERVER: process.env.BROKERS };
const samsa = (...args) => spawnSync(process.execPath, [process.env.SAMSA, ...args], { env }).status;

const kafka = new Kafka({ brokers: process.env.BROKERS });
await kafka.producer({ durable: true }).send("orders", [{ value: "book" }, { value: "pen" }]);
const options = { group: "billing", topics: "orders", value: text, from: "earliest", until: "end" };
await kafka.consumer({ ...options, onBadRecord: { deadLetterTopic: "orders-dead" } }).run(({ value }) => {
  throw new Error(`no ${value}`);
});
const exitCodes = [samsa("health"), samsa("dead-letters", "redrive", "orders-dead", "--error", "no pen")];
const redriven = [];
await kafka.consumer(options).run(({ value }) => void redriven.push(value));
await kafka.close();
console.log(JSON.stringify({ exitCodes, redriven }));
