/**
 * One measurement of `handlers.ts`, in its own process. It begins at the first record, so a group's join does not count.
 *   handlers-work.ts CLIENT BOOTSTRAP KIND COUNT
 */
import { pathToFileURL } from "node:url";

export type HandlerKind = keyof typeof kinds;

export interface HandlerCost {
  readonly perSecond: number;
  readonly cpuUs: number;
}

const [client = "", brokers = "", kind = "", countText = ""] = process.argv.slice(2);
const { Kafka }: typeof import("@samsa/client") = await import(pathToFileURL(client).href);
const kafka = new Kafka({ brokers });
const count = Number(countText);
const name = `bench-${process.pid}`;
let handled = 0;
let start = { ms: 0, cpu: process.cpuUsage() };

function handle(): null {
  if (handled++ === 0) start = { ms: performance.now(), cpu: process.cpuUsage() };
  if (handled < count) return null;
  const { user, system } = process.cpuUsage(start.cpu);
  const cost: HandlerCost = {
    perSecond: (count * 1000) / (performance.now() - start.ms),
    cpuUs: (user + system) / count,
  };
  console.log(JSON.stringify(cost));
  process.exit(0);
}

const consumer = () => kafka.consumer({ topics: "backlog", from: "earliest" });

async function shareConsumer() {
  await kafka.admin().configs.alter([{ type: "group", name, set: { "share.auto.offset.reset": "earliest" } }]);
  return kafka.shareConsumer({ group: name, topics: "backlog" });
}

const kinds = {
  async loop() {
    for await (const _ of consumer()) handle();
  },
  async batches() {
    for await (const batch of consumer().batches()) batch.forEach(handle);
  },
  run: () => consumer().run(handle),
  table: () => kafka.table("backlog", { initial: () => 0, evolve: (row) => handle() ?? row + 1 }),
  async "share-loop"() {
    for await (const _ of await shareConsumer()) handle();
  },
  "share-run": async () => (await shareConsumer()).run(handle),
  async queue() {
    const queue = kafka.queue(name);
    await Promise.all(Array.from({ length: count }, (_, number) => queue.add(number)));
    await queue.work(handle);
  },
};

await kinds[kind as HandlerKind]();
