/** A function that returns a promise never throws past it, whatever it is called with. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { Kafka } from "./index.ts";

/** These return no promise, so they throw. */
const throwing: ReadonlySet<string> = new Set([
  "constructor",
  "admin",
  "producer",
  "consumer",
  "shareConsumer",
  "queue",
  "topic",
  "addApplication",
  "partitionReader",
  "fencedWriter",
  "limitedProducer",
  "consumerContext",
  "closeAfterHandlers",
  "groupMember",
  "statistics",
  "batches",
  "scanDeadJobs",
  "pause",
  "resume",
  "subscribe",
  "lag",
  "liftWaitingLimit",
  "setBatchBytes",
  "detectReplacedLogs",
  "allowIdling",
  "seekInTopic",
  "hasTransactions",
  "requireDurableRecords",
  "requestDeadline",
  "wakeFetcher",
  "follow",
]);
const wrong: readonly unknown[] = [undefined, null, 5, "orders", {}, [null], [{}]];

function functionsOf(part: object): string[] {
  return Object.getOwnPropertyNames(Object.getPrototypeOf(part)).filter((name) => {
    const { value } = Object.getOwnPropertyDescriptor(Object.getPrototypeOf(part), name) ?? {};
    return typeof value === "function" && !throwing.has(name);
  });
}

test("every asynchronous client method rejects instead of throwing when its arguments are invalid", async () => {
  const simulation = createSimulation({ seed: 1 });
  const world = simulation.world("client");
  const connect = () => new Kafka({ brokers: "nowhere", world, logger: silentLogger, timeoutMs: 10 });
  const kafka = connect();
  const admin = kafka.admin();
  const parts: Readonly<Record<string, () => object>> = {
    kafka: connect,
    producer: () => kafka.producer({ deliveryTimeoutMs: 10 }),
    "transactional producer": () => kafka.producer({ transactionalId: "payer", deliveryTimeoutMs: 10 }),
    consumer: () => kafka.consumer({ group: "readers", topics: "orders" }),
    "share consumer": () => kafka.shareConsumer({ group: "workers", topics: "orders" }),
    queue: () => kafka.queue("jobs"),
    ...Object.fromEntries(Object.entries(admin).map(([name, part]) => [`admin.${name}`, () => part as object])),
  };
  assert(Object.keys(parts).length > 12, "the parts of the administration are there");
  const promises: unknown[] = [];
  for (const [name, create] of Object.entries(parts))
    for (const called of functionsOf(create()))
      for (const given of [...wrong.map((each) => [each]), ...wrong.map((each) => ["orders", each]), [[], null]]) {
        const part = create() as Record<string, (...given: readonly unknown[]) => unknown>;
        const what = `${name}.${called}(${given.map((each) => JSON.stringify(each)).join()})`;
        assert.doesNotThrow(() => {
          const promise = part[called]?.(...given);
          assert(typeof promise === "object" && promise !== null && "then" in promise, what);
          promises.push(promise);
        }, what);
      }
  const outcomes = await simulation.settle(Promise.allSettled(promises), { eventsMax: 1_000_000 });
  assert(outcomes.some(({ status }) => status === "rejected"));
  await simulation.settle(Promise.allSettled([kafka.close()]), { eventsMax: 1_000_000 });
});
