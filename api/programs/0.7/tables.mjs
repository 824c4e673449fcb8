// A cache and a projection read their own writes, and a script waits for a group.
import { spawnSync } from "node:child_process";
import { json, Kafka } from "samsa/client";

const samsa = (...args) =>
  spawnSync(process.execPath, [process.env.SAMSA, ...args, "--bootstrap-server", process.env.BROKERS]).status;

const kafka = new Kafka({ brokers: process.env.BROKERS });
await kafka.admin().topics.create([{ name: "prices", configs: { "cleanup.policy": "compact" } }, { name: "sales" }]);
const value = json();
const producer = kafka.producer({ value });
const prices = await kafka.table("prices", { value });
await producer.send("prices", { key: "lamp", value: 1500 });
await kafka.producer().send("prices", { key: "lamp", value: null });
await prices.reached(await producer.send("prices", { key: "book", value: 900 }));

const sold = await kafka.table("sales", {
  value,
  by: (sale) => sale.item,
  initial: () => 0,
  evolve: (sum, sale) => sum + sale.count,
});
for (const count of [2, 3]) await producer.send("sales", { value: { item: "book", count } });
await sold.caughtUp();

const billed = [];
const billing = kafka.consumer({ group: "billing", topics: "sales", from: "earliest", value });
const running = billing.run(({ value: { count } }) => billed.push(count));
while (billed.length === 0) await kafka.admin().topics.list();
await kafka.admin().groups.caughtUp("billing");
await billing.close();
await running;
const exitCodes = [samsa("groups", "wait", "billing")];
await producer.send("sales", { value: { item: "lamp", count: 1 } });
exitCodes.push(samsa("groups", "wait", "billing", "--timeout", "3000"));
const result = { prices: [...prices.rows], sold: sold.rows.get("book"), billed, exitCodes };
await kafka.close();
console.log(JSON.stringify(result));
