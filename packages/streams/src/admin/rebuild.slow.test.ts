/** Applications from outside, on a node with ACLs. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Kafka } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { silentLogger as logger } from "@samsa/env";
import { startNode } from "samsa";
import { Builder, int32, json, rebuild, run, session, type Table, text, tumbling } from "../index.ts";
import { fetchApplicationStatus, lookUpStore } from "./index.ts";

const node = await startNode({
  logger,
  users: { admin: "a", guest: "g" },
  properties: {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:samsa-node;User:admin",
    "group.streams.assignment.interval.ms": "0",
  },
});
const kafka = new Kafka({ ...node.clientOptions, logger });
after(async () => {
  await kafka.close();
  await node.stop();
});
const deadline = (): Deadline => new Deadline(kafka.cluster.world.clock, 30_000);
const newBuilder = (): Builder<string, string> => new Builder({ key: text, value: text });
const hourMs = 3_600_000;
const startMs = (Math.floor(Date.now() / hourMs) - 5) * hourMs;

/** The records are an hour apart. */
async function fill(topic: string, ...pairs: string[]): Promise<void> {
  await kafka.admin().topics.create([{ name: topic, partitions: 2 }]);
  await using producer = kafka.producer();
  for (const [index, [key = "", value = null]] of pairs.map((pair) => pair.split("=")).entries())
    await producer.send(topic, { key, value, timestamp: startMs + index * hourMs });
}

/** Runs until all input is processed. Returns the tables' values for the key `ann`. */
async function catchUp(
  applicationId: string,
  builder: Builder,
  ...tables: Table<string, number>[]
): Promise<unknown[]> {
  await using application = await run(builder, { applicationId, kafka });
  await application.running();
  await kafka.admin().groups.caughtUp(applicationId);
  await assert.rejects(rebuild({ applicationId, kafka }), { code: "NON_EMPTY_GROUP" });
  return await Promise.all(tables.map(({ view }) => application.read(view).get("ann")));
}

async function lookUp(applicationId: string, store: string, key?: string, client = kafka): Promise<string[]> {
  const { rows } = await lookUpStore(client, { applicationId, store, key, rowsMax: 3 }, deadline());
  const hours = (timeMs?: number): number[] => (timeMs === undefined ? [] : [(timeMs - startMs) / hourMs]);
  return rows.map((row) => [row.key, ...hours(row.startMs), ...hours(row.endMs), row.value].join(" "));
}

test("after a rebuild each record counts once, also without a changelog, behind an own topic and with renumbered steps", async () => {
  await fill("visits", "1=ann", "2=ann", "bot=ann");
  await fill("between");
  const count = (isFixed: boolean): Promise<unknown[]> => {
    const builder = newBuilder();
    const all = builder.stream("visits");
    const visits = (isFixed ? all.filter((_, key) => key !== "bot") : all).rekey((name) => name);
    const counts = [visits.groupByKey().count(), visits.groupByKey().count({ store: "local", changelog: false })];
    visits.to("between");
    return catchUp(
      "counter",
      builder,
      ...counts.slice(1),
      builder.stream("between").groupByKey().count({ store: "second" }),
    );
  };
  assert.deepEqual(await count(false), [3, 3]);
  const options = { applicationId: "counter", kafka };
  await assert.rejects(rebuild({ ...options, dryrun: true } as never), /no field dryrun; did you mean dryRun/);
  const plan = await rebuild({ ...options, dryRun: true });
  assert.deepEqual(plan.outputs, ["between"]);
  await assert.rejects(count(true), /KSTREAM-AGGREGATE-STATE-STORE/);
  assert.deepEqual(await rebuild(options), plan);
  assert.deepEqual(await lookUp("counter", "second"), []);
  assert.deepEqual(await rebuild(options), plan, "it can be repeated");
  assert.deepEqual(await count(true), [2, 2]);
  assert.deepEqual(await count(true), [2, 2], "a restart keeps the new state");
});

test("a rebuild from a time reads tables from their start, and warns of deleted records", async () => {
  await fill("owners", "p=ann");
  await fill("scans", "p", "p=x", "p=x", "p=x");
  const builder = newBuilder();
  const joined = builder.stream("scans").join(builder.table("owners"), (_, owner) => owner);
  const counts = joined.groupBy((owner) => owner).count({ store: "counts" });
  assert.deepEqual(await catchUp("parcels", builder, counts), [3]);
  const options = { applicationId: "parcels", kafka };
  const chosen = await rebuild({
    ...options,
    fromMs: startMs,
    fromStart: ["scans"],
    fromEnd: ["owners"],
    dryRun: true,
  });
  assert.deepEqual(
    chosen.inputs.map(({ from }) => from),
    ["end", "start"],
  );
  await assert.rejects(rebuild({ ...options, fromEnd: ["scan"] }), /scan is not an input/);
  const { inputs } = await rebuild({ ...options, fromMs: startMs + 2 * hourMs });
  assert.deepEqual(await catchUp("parcels", builder, counts), [2]);
  await kafka.admin().records.delete(inputs.flatMap(({ offsets }) => offsets));
  assert.match(
    String((await rebuild({ ...options, dryRun: true })).warnings),
    /^scans has deleted its first 2 records/,
  );
  await assert.rejects(rebuild(options), /deleted records of scans.*--accept-lost-records.*Nothing was changed/);
  const { steps } = await fetchApplicationStatus(kafka, "parcels", deadline());
  assert.deepEqual(
    steps.map(({ method, parents }) => `${method}${parents}`),
    ["stream", "table", "join0,1", "groupBy2", "count3"],
  );
});

test("a rebuild after added partitions is refused, until the program repartitions its input", async () => {
  const grow = (partitions: number) => kafka.admin().topics.addPartitions([{ name: "grown", partitions }]);
  const count = (repartitions: boolean): Promise<unknown[]> => {
    const builder = newBuilder();
    const input = builder.stream("grown");
    return catchUp(
      "growing",
      builder,
      (repartitions ? input.repartition() : input).groupByKey().count({ store: "counts" }),
    );
  };
  await fill("grown", "ann=1", "ann=2");
  assert.deepEqual(await count(false), [2]);
  await grow(3);
  await using writer = new Kafka({ ...node.clientOptions, logger });
  await writer.producer().send("grown", { key: "ann", value: "3", partition: 2 });
  const options = { applicationId: "growing", kafka };
  await assert.rejects(rebuild(options), /grown from 2 to 3 partitions.*repartition\(\)/);
  const recent = await rebuild({ ...options, fromMs: startMs + 2 * hourMs, dryRun: true });
  assert.doesNotMatch(String(recent.warnings), /partitions/);
  await rebuild({ ...options, acceptMovedKeys: true });
  assert.deepEqual(await count(true), [3]);
  await grow(4);
  assert.deepEqual((await rebuild(options)).warnings, []);
});

test("a lookup in a stopped application finds rows, windows, sessions and versions, but no deleted rows", async () => {
  await fill("rows", "ann=1", "ann=2", "anna=3", "bob=4", "bob");
  const builder = newBuilder();
  const rows = builder.stream("rows");
  const graceMs = 9 * hourMs;
  rows.toTable({ store: "latest" });
  rows.toTable({ store: "versions", historyMs: graceMs });
  rows
    .groupByKey()
    .window(tumbling({ sizeMs: hourMs, graceMs }))
    .count({ store: "hours" });
  rows
    .groupByKey()
    .window(session({ gapMs: hourMs, graceMs }))
    .count({ store: "sessions" });
  rows.groupBy((_, name) => name.length, { key: int32 }).count({ store: "lengths" });
  rows.groupBy((_, name) => ({ name }), { key: json() }).count({ store: "objects" });
  await catchUp("kinds", builder);
  assert.deepEqual(await lookUp("kinds", "latest"), ["ann 2", "anna 3"]);
  assert.deepEqual(await lookUp("kinds", "versions", "bob"), ["bob 4", "bob "]);
  assert.deepEqual(await lookUp("kinds", "hours", "ann"), ["ann 0 1 1", "ann 1 2 1"]);
  assert.deepEqual(await lookUp("kinds", "sessions", "ann"), ["ann 0 1 2"]);
  assert.deepEqual(await lookUp("kinds", "lengths", "4"), ["4 1"]);
  assert.deepEqual(await lookUp("kinds", "objects", '{ "name": "ann" }'), ['{"name":"ann"} 2']);
  assert.equal((await lookUp("kinds", "hours")).length, 3);
  await assert.rejects(lookUp("kinds", "hour"), /Its stores: latest, versions, hours/);
});

test("a user who may only describe an application sees no hidden output and no row, and a rebuild changes nothing", async () => {
  await fill("pay-in", "ann=1");
  await fill("salaries");
  const builder = newBuilder();
  builder.stream("pay-in").toTable({ store: "rows" }).toStream().to("salaries");
  await catchUp("pay", builder);
  const principal = "User:guest";
  await kafka.admin().acls.create([
    { principal, operation: "READ", resourceType: "GROUP", resourceName: "pay" },
    { principal, operation: "READ", resourceType: "TOPIC", resourceName: "pay-in" },
    { principal, operation: "DESCRIBE", resourceType: "TOPIC", resourceName: "pay-rows-changelog" },
  ]);
  await using guest = new Kafka({
    brokers: node.bootstrapServers,
    logger,
    sasl: { mechanism: "PLAIN", username: "guest", password: "g" },
  });
  await assert.rejects(lookUp("pay", "rows", "ann", guest), { code: "TOPIC_AUTHORIZATION_FAILED" });
  await assert.rejects(rebuild({ applicationId: "pay", kafka: guest }), /needs DELETE on the topic pay-rows-changelog/);
  const status = await fetchApplicationStatus(guest, "pay", deadline());
  assert.equal(status.lag, 0);
  assert.equal(status.outputs.length, 1);
  assert.doesNotMatch(JSON.stringify(status), /salaries/);
});

test("an application with a decider is not rebuilt", async () => {
  const builder = newBuilder();
  const decider = { initial: () => 0, decide: () => [], evolve: (state: number) => state };
  builder.decider("accounts", decider, { id: text, command: text, event: text, state: int32 });
  await using application = await run(builder, { applicationId: "bank", kafka });
  await application.running();
  await assert.rejects(rebuild({ applicationId: "bank", kafka, dryRun: true }), /runs the decider accounts/);
});

test("the same application runs on two temporary nodes at once, each with its own state", async () => {
  await using other = await startNode({ topics: { twins: 1 } });
  await fill("twins");
  const builder = newBuilder();
  builder.table("twins", { store: "rows" });
  await using _ = await run(builder, { applicationId: "twins", kafka });
  await using second = await run(builder, { applicationId: "twins", brokers: other.bootstrapServers, logger });
  await second.running();
  assert.equal(second.tasks.length, 1);
});

test("an offline changelog is a warning of its application, and a lookup in its store fails at once", async (t) => {
  await fill("calls", "ann=1");
  const builder = newBuilder();
  builder.stream("calls").groupByKey().count({ store: "counts" });
  await catchUp("phone", builder);
  const { warnings } = await fetchApplicationStatus(kafka, "phone", deadline());
  assert.deepEqual(warnings, []);
  const topic = "phone-counts-changelog";
  const { topics } = kafka.admin();
  const offline = (await topics.describe([topic])).map((each) => ({
    ...each,
    partitions: each.partitions?.map((own) => (own.partition === 0 ? own : { ...own, leader: -1 })),
  }));
  t.mock.method(Object.getPrototypeOf(topics), "describe", async (names: string[]) =>
    offline.filter(({ name }) => names.includes(name)),
  );
  const message = new RegExp(`${topic} has no leader for its partition 1`);
  assert.match((await fetchApplicationStatus(kafka, "phone", deadline())).warnings.join(), message);
  await assert.rejects(lookUp("phone", "counts"), { code: "LEADER_NOT_AVAILABLE", message });
});
