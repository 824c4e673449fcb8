/** The audit topic of three brokers, which forward requests to a separate controller. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Admin, Kafka } from "@samsa/client";
import { Deadline, fetchOnce } from "@samsa/client/internals";
import { sleep } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { readRecords } from "@samsa/protocol/records";
import { SimulatedCluster } from "../simulated/index.ts";
import type { AuditEvent } from "./audit-event.ts";

/** Returns the sorted events of `work`, without those about the nodes' own topics. The topic `orders` exists. */
async function eventsOf(work: (admin: Admin) => Promise<void>): Promise<string[]> {
  const simulation = createSimulation({ seed: 1 });
  const cluster = new SimulatedCluster(simulation, {
    nodes: { 1: ["controller"], 2: ["broker"], 3: ["broker"], 4: ["broker"] },
    settings: {
      "samsa.audit.topic": "_audit",
      "offsets.topic.num.partitions": "1",
      "share.coordinator.state.topic.num.partitions": "1",
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "allow.everyone.if.no.acl.found": "true",
    },
  });
  const world = simulation.world("client");
  const run = async (): Promise<AuditEvent[]> => {
    await cluster.start();
    await using kafka = new Kafka({ brokers: cluster.bootstrapServers, world });
    await kafka.admin().topics.create([{ name: "orders", partitions: 1 }]);
    await sleep(world.clock, 2000);
    await work(kafka.admin());
    await sleep(world.clock, 20_000);
    const options = { deadline: new Deadline(world.clock, 30_000), isReadCommitted: false, bytesMax: 1 << 20 };
    const { bytes } = await fetchOnce(kafka.cluster, { topic: "_audit", partition: 0, offset: 0 }, options);
    const events: AuditEvent[] = [];
    for (let at = 0; at < bytes.length; at += 12 + bytes.readInt32BE(at + 8))
      for (const { value } of readRecords(bytes, at, { decompressedBytesMax: 1 << 20 }))
        events.push(JSON.parse(String(value)));
    return events;
  };
  return (await simulation.settle(run(), { eventsMax: 100_000 }))
    .filter(({ subject }) => !subject.startsWith("topic:_"))
    .map(({ operation, subject, result, details }) => `${operation} ${subject} ${result} ${details}`.trim())
    .toSorted();
}

const created = "CreateTopics topic:orders SUCCESS partitions=1";
const first = { topic: "orders", partition: 0 };

test("each change is recorded once, with its own result and without secrets", async () => {
  const events = await eventsOf(async (admin) => {
    await admin.topics.create([{ name: "orders", partitions: 1 }]);
    await admin.topics.create([{ name: "planned", partitions: 1 }], { validateOnly: true });
    await admin.configs.alter([{ type: "topic", name: "orders", set: { "retention.ms": "9000000" } }]);
    await admin.configs.alter([
      { type: "topic", name: "orders", set: { "ssl.key.password": "secret", "a\nb": "secret" } },
    ]);
    await admin.records.delete([{ ...first, offset: 0 }]);
    await admin.groups.alterOffsets("billing", [{ ...first, offset: 0 }]);
    await admin.groups.delete(["billing"]);
    const acl = { principal: "User:bank", operation: "ALL", resourceType: "TOPIC", resourceName: "pay" } as const;
    await admin.acls.create([acl]);
    await admin.topics.delete(["orders"]);
    await admin.acls.delete([{ principal: "User:bank" }]);
  });
  assert.deepEqual(events, [
    "CreateAcls topic:pay SUCCESS ALLOW User:bank from * to ALL (LITERAL)",
    created,
    "DeleteAcls topic:pay SUCCESS ALLOW User:bank from * to ALL (LITERAL)",
    "DeleteGroups group:billing SUCCESS",
    "DeleteRecords topic:orders SUCCESS orders-0=0",
    "DeleteTopics topic:orders SUCCESS",
    "IncrementalAlterConfigs topic:orders INVALID_CONFIG ssl.key.password=[hidden], a\\u{a}b=[hidden]",
    "IncrementalAlterConfigs topic:orders SUCCESS retention.ms=9000000",
    "OffsetCommit group:billing SUCCESS orders-0=0",
  ]);
});

test("of steady commits from outside a group, those after the tenth are merged until a rewind", async () => {
  const events = await eventsOf(async (admin) => {
    for (let offset = 100; offset < 130; offset++) await admin.groups.alterOffsets("own", [{ ...first, offset }]);
    await admin.groups.alterOffsets("own", [{ ...first, offset: 5 }]);
  });
  const offsets = events
    .filter((event) => event.includes("own SUCCESS"))
    .map((event) => Number(event.split(/[=,]/)[1]));
  assert.deepEqual(offsets, [100, 101, 102, 103, 104, 105, 106, 107, 108, 109, 129, 5]);
  assert.ok(events.includes("OffsetCommit group:own SUCCESS orders-0=129, repeated=20"));
});

test("events wait while the audit topic refuses them", async () => {
  const events = await eventsOf(async (admin) => {
    const limit = (bytes: string) =>
      admin.configs.alter([{ type: "topic", name: "_audit", set: { "max.message.bytes": bytes } }]);
    await limit("10");
    await admin.topics.delete(["orders", "missing"]);
    await limit("1000000");
  });
  assert.deepEqual(events, [
    created,
    "DeleteTopics topic:missing UNKNOWN_TOPIC_OR_PARTITION",
    "DeleteTopics topic:orders SUCCESS",
  ]);
});

test("the purges of repartition topics and of a queue's delayed and scheduled jobs are no events", async () => {
  const topics = ["app-x-repartition", "orders.delayed", "orders.dead", "flights.delayed"];
  topics.push("orders.scheduler", "orders.scheduler.ready");
  const events = await eventsOf(async (admin) => {
    await admin.topics.create(topics.map((name) => ({ name, partitions: 1 })));
    // A broker may not know the new topics yet.
    while ((await admin.topics.describe(topics)).some(({ error }) => error !== undefined));
    await admin.records.delete(topics.map((topic) => ({ topic, partition: 0, offset: 0 })));
  });
  assert.deepEqual(
    events.filter((event) => /^DeleteRecords.*SUCCESS/.test(event)).map((event) => event.split(" ")[1]),
    ["topic:flights.delayed", "topic:orders.dead"],
  );
});

test("the offsets that a standby copies to a share group all the time are merged", async () => {
  const events = await eventsOf(async (admin) => {
    for (const offset of [...Array(15).keys(), 3]) await admin.shareGroups.alterOffsets("jobs", [{ ...first, offset }]);
  });
  assert.ok(events.includes("AlterShareGroupOffsets group:jobs SUCCESS orders-0=14, repeated=5"), events.join("\n"));
});
