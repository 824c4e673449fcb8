// Handlers have a default parameter, and one of them fails.
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka } from "samsa/client";

const kafka = new Kafka({ brokers: process.env.BROKERS });
const sent = await kafka.producer().send("rows", ["a", "b", "c"].map((value) => ({ key: "k", value })));
const stored = [];
const save = (record, rows = stored) => void rows.push(String(record.value));
const open = () => kafka.consumer({ group: "saving", topics: "rows", from: "earliest" });

const failing = open();
const failure = await failing
  .run((record) => {
    save(record);
    if (record.offset === 1) throw new Error("down");
  })
  .catch((error) => error.message);
await failing.close();

void open().run(save);
while (stored.at(-1) !== "c") await sleep(5);
const consumed = stored.splice(0);

await kafka.admin().configs.alter([{ type: "group", name: "sharing", set: { "share.auto.offset.reset": "earliest" } }]);
void kafka.shareConsumer({ group: "sharing", topics: "rows" }).run(save);
while (stored.length < 3) await sleep(5);
await kafka.close();
console.log(JSON.stringify({ offsets: sent.map(({ offset }) => offset), failure, consumed, shared: stored }));
