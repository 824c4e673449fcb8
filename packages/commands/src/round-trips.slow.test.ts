/** Round trips and bytes do not grow with the number of topics or groups, and a refused item fails alone. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, type TestContext, test } from "node:test";
import { Deadline } from "@samsa/client/internals";
import { assertGrowth, type Costs } from "@samsa/env/simulated";
import { SimulatedCommands } from "./testing/simulated-commands.ts";

const directory = mkdtempSync(join(tmpdir(), "samsa-round-trips-"));
after(() => rmSync(directory, { recursive: true }));
const settings = {
  "offsets.topic.num.partitions": "1",
  "offsets.topic.replication.factor": "1",
  "transaction.state.log.num.partitions": "1",
  "transaction.state.log.replication.factor": "1",
  "transaction.state.log.min.isr": "1",
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "allow.everyone.if.no.acl.found": "true",
};
const withNode = (work: (cluster: SimulatedCommands) => Promise<void>) =>
  SimulatedCommands.run({ nodes: 1, settings }, work);
const namesOf = (count: number): string[] => Array.from({ length: count }, (_, number) => `n${count}-${1000 + number}`);

async function costsOf(cluster: SimulatedCommands, ...args: string[]): Promise<Costs> {
  cluster.simulation.startCounting();
  const { code, stderr } = await cluster.samsa(...args);
  assert.equal(code, 0, stderr);
  return { ...cluster.simulation.costs("client") };
}

function fileOf(names: readonly string[], declared: (name: string) => string): string {
  const path = join(directory, "cluster.yaml");
  writeFileSync(path, `topics:\n${names.map((name) => `  ${name}: ${declared(name)}\n`).join("")}`);
  return path;
}

test("samsa apply creates, changes and deletes ten times the topics in as many round trips", () =>
  withNode(async (cluster) => {
    for (const declared of ["{ partitions: 1 }", "{ partitions: 2, configs: { retention.ms: 100000 } }", "absent"])
      await assertGrowth(
        3,
        (size) =>
          costsOf(
            cluster,
            "apply",
            fileOf(namesOf(size), () => declared),
            "--yes",
          ),
        {
          roundTrips: "constant",
        },
      );
    assert.deepEqual(await cluster.kafka.admin().topics.list(), []);
  }));

test("samsa apply names the one invalid topic, accepts more partitions than one request, and stops at a refused deletion", () =>
  withNode(async (cluster) => {
    const { topics, acls } = cluster.kafka.admin();
    const names = ["a", "b", "c"];
    const invalid = await cluster.samsa(
      "apply",
      fileOf(names, (name) => `{ replication-factor: ${name === "b" ? 2 : 1} }`),
    );
    assert.match(invalid.stderr, /^\S+:3: creating topic b[^\n]*\nNothing was changed.$/);
    await costsOf(
      cluster,
      "apply",
      fileOf(names, () => "{ partitions: 4000 }"),
      "--dry-run",
    );
    await topics.create(names.map((name) => ({ name })));
    const onlyDescribe = { principal: "User:ANONYMOUS", operation: "DESCRIBE" } as const;
    await acls.create([
      { ...onlyDescribe, resourceType: "TOPIC", resourceName: "b" },
      { ...onlyDescribe, resourceType: "CLUSTER", resourceName: "kafka-cluster" },
    ]);
    const { code, stderr } = await cluster.samsa(
      "apply",
      fileOf(names, () => "absent"),
      "--yes",
    );
    assert.equal(code, 1);
    assert.match(stderr, /^Line 3: deleting topic b.*Stopped after 1 of 3 changes.$/s);
    assert.deepEqual(
      (await topics.describe(names)).map(({ error }) => error === undefined),
      [false, true, true],
    );
  }));

test("samsa apply shortens no retention after a failed creation, and lists the applied changes first", (t) =>
  withNode(async (cluster) => {
    const { topics } = cluster.kafka.admin();
    await topics.create([{ name: "a" }, { name: "d" }]);
    const { tryCreate: create } = topics;
    t.mock.method(
      Object.getPrototypeOf(topics),
      "tryCreate",
      async (...[items, options]: Parameters<typeof create>) => {
        // Somebody else creates the topic after the validation.
        if (!options?.validateOnly) await create.call(topics, [{ name: "b" }]);
        return create.call(topics, items, options);
      },
    );
    const file = fileOf(["a", "b", "c", "d"], () => "{ configs: { retention.ms: 100000 } }");
    const { code, output } = await cluster.samsa("apply", file, "--yes", "--json");
    const { changes, appliedCount } = JSON.parse(output) as { changes: { name: string }[]; appliedCount: number };
    assert.deepEqual([code, appliedCount, changes.map(({ name }) => name)], [1, 1, ["c", "b", "a", "d"]]);
  }));

test("settings of many topics share a request, and an invalid or missing one fails alone", () =>
  withNode(async (cluster) => {
    const { topics, configs } = cluster.kafka.admin();
    await topics.create(["a", "b", "c"].map((name) => ({ name })));
    const change = (name: string, value: unknown) =>
      ({ type: "topic", name, set: { "retention.ms": value as string } }) as const;
    const codesOf = async (...changes: ReturnType<typeof change>[]) =>
      (await configs.alter(changes)).map(({ error }) => error?.code);
    assert.deepEqual(await codesOf(change("a", "1000"), change("b", "x"), change("d", "1"), change("c", "3000")), [
      undefined,
      "INVALID_CONFIG",
      "UNKNOWN_TOPIC_OR_PARTITION",
      undefined,
    ]);
    assert.deepEqual(await codesOf(change("b", "1"), change("b", "2000")), [undefined, undefined]);
    const resources = ["c", "d", "a", "b"].map((name) => ({ type: "topic", name }) as const);
    const described = await configs.describe(resources, { keys: ["retention.ms"] });
    assert.deepEqual(
      described.map((each) => each.configs?.[0]?.value),
      ["3000", undefined, "1000", "2000"],
    );
  }));

/** Writes two batches of 100 records. The timestamp of each record is lower than that of the one before it. */
async function fillOrders({ kafka }: SimulatedCommands): Promise<void> {
  await kafka.admin().topics.create([{ name: "orders", partitions: 1 }]);
  const producer = kafka.producer();
  for (const first of [0, 100]) {
    const records = namesOf(100).map((_, index) => ({
      value: "x".repeat(500),
      timestamp: 1e9 - (first + index) * 1e6,
    }));
    await producer.send("orders", records);
  }
}

async function commit({ kafka }: SimulatedCommands, names: readonly string[]): Promise<void> {
  const { groups } = kafka.admin();
  await Promise.all(
    names.map((name, index) => groups.alterOffsets(name, [{ topic: "orders", partition: 0, offset: index }])),
  );
}

test("samsa groups lists, resets and deletes ten times the groups in as many round trips", () =>
  withNode(async (cluster) => {
    await fillOrders(cluster);
    for (const args of [
      [],
      ["reset-offsets", "--all-groups", "--all-topics", "--to-latest", "--execute"],
      ["delete", "--all-groups"],
    ]) {
      const task = async (size: number): Promise<Costs> => {
        await commit(cluster, namesOf(size));
        const costs = await costsOf(cluster, "groups", ...args);
        await cluster.kafka.admin().groups.delete(namesOf(size));
        return costs;
      };
      await assertGrowth(4, task, { roundTrips: "constant" });
    }
  }));

test("a group with members ends reset-offsets after the groups before it, and fails alone in a deletion", () =>
  withNode(async (cluster) => {
    await fillOrders(cluster);
    await commit(cluster, ["a", "b", "c"]);
    const consumer = cluster.kafka.consumer({ group: "b", topics: ["orders"] });
    await consumer[Symbol.asyncIterator]().next();
    const { groups } = cluster.kafka.admin();
    const reset = await cluster.samsa(
      "groups",
      "reset-offsets",
      "--all-groups",
      "--all-topics",
      "--to-latest",
      "--execute",
    );
    assert.match(reset.stderr, /^Group b has members/);
    assert.deepEqual(
      (await groups.offsetsOf(["a", "c"])).map(({ offsets }) => offsets?.[0]?.offset),
      [200, 2],
    );
    assert.deepEqual(
      (await groups.delete(["a", "b", "c"])).map(({ error }) => error?.code),
      [undefined, "NON_EMPTY_GROUP", undefined],
    );
  }));

for (const [broker, bytesMax] of [
  ["Samsa", 30_000],
  ["another broker", 110_000],
] as const)
  test(`the waiting times at 200 offsets in two batches of 50 KB are exact, and take under ${bytesMax} bytes from ${broker}`, (context: TestContext) =>
    withNode(async (cluster) => {
      await fillOrders(cluster);
      const connection = await cluster.kafka.cluster.connection(
        "any",
        new Deadline(cluster.kafka.cluster.world.clock, 1000),
      );
      if (broker !== "Samsa") context.mock.method(Object.getPrototypeOf(connection), "offers", () => false);
      const positions = namesOf(202).map((_, offset) => ({ topic: "orders", partition: 0, offset }));
      cluster.simulation.startCounting();
      const waits = await cluster.kafka.admin().groups.waitingMs(positions);
      const { networkBytes, roundTrips } = cluster.simulation.costs("client");
      assert(networkBytes < bytesMax && roundTrips < 12, `${networkBytes} bytes in ${roundTrips} round trips`);
      const firstMs = waits[0]?.waitingMs ?? 0;
      for (const { offset, waitingMs } of waits.slice(0, 200)) assert.equal(waitingMs, firstMs + offset * 1e6);
      assert.deepEqual([waits[200]?.waitingMs, waits[201]?.error?.code], [0, "OFFSET_OUT_OF_RANGE"]);
    }));

test("the waiting time at a transaction marker is that of the next record, and needs READ", () =>
  withNode(async ({ kafka }) => {
    const { topics, groups, acls } = kafka.admin();
    await topics.create([{ name: "orders", partitions: 1 }]);
    const producer = kafka.producer({ transactionalId: "shop" });
    for (const timestamp of [1000, 5000])
      await producer.transaction(
        async (transaction) => void (await transaction.send("orders", { value: "x", timestamp })),
      );
    const positions = [0, 1, 3].map((offset) => ({ topic: "orders", partition: 0, offset }));
    const [first = 0, atMarker, atLastMarker] = (await groups.waitingMs(positions)).map(({ waitingMs }) => waitingMs);
    assert.deepEqual([atMarker, atLastMarker], [first - 4000, 0]);
    await acls.create([
      { principal: "User:ANONYMOUS", resourceType: "TOPIC", resourceName: "orders", operation: "DESCRIBE" },
    ]);
    assert.equal((await groups.waitingMs(positions))[0]?.error?.code, "TOPIC_AUTHORIZATION_FAILED");
  }));
