/** Consistent views under faults. A one-off SELECT over the sources' records is the reference. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { type Kafka, text } from "@samsa/client";
import { coversEnds, decodeViewProgress } from "@samsa/client/internals";
import type { Random } from "@samsa/env";
import { seedsOf } from "@samsa/env/seeds";
import { randomViewCase, viewCaseSources } from "@samsa/sql/testing";
import { readWholeTopic } from "../streams/read-whole.ts";
import { StreamsNode } from "../streams/streams-node.ts";
import { boundariesTopic, SourceWriter } from "./source-writer.ts";
import { SqlServers } from "./sql-servers.ts";
import { type VersionedStep, ViewVersions } from "./view-versions.ts";

const compacted = { "cleanup.policy": "compact", "segment.ms": "100", "min.cleanable.dirty.ratio": "0" };
const nodeSettings = {
  "log.cleaner.backoff.ms": "200",
  "transaction.abort.timed.out.transaction.cleanup.interval.ms": "1000",
};
const combinations = [
  (x: string, y: string) => `SELECT a, b, c FROM ${x} EXCEPT ALL SELECT a, b, c FROM ${y}`,
  (x: string, y: string) =>
    `SELECT x.a, count(*)::int AS b, y.c FROM ${x} x FULL JOIN ${y} y ON x.a = y.b GROUP BY 1, 3`,
  (x: string, y: string) => `SELECT count(*)::int AS a, (SELECT sum(b)::int FROM ${y}) AS b, max(c) AS c FROM ${x}`,
];
const pick = <Item>(random: Random, items: readonly Item[]): Item => items[random.integer(items.length)] as Item;

type Written = {
  readonly partition: number;
  readonly offset: number;
  readonly key: string;
  readonly row: string | undefined;
  readonly compactedBefore: number;
};

/** It has each record before the cleaner can remove it, except after a restart of the broker. */
function followTopic(kafka: Kafka, topic: string): Written[] {
  const written: Written[] = [];
  const arrived = (): void => {
    for (const state of states)
      while (state.hasReady) {
        const { offset, key, value } = state.take() ?? {};
        const row = value ? JSON.stringify(Object.values(JSON.parse(String(value)))) : undefined;
        if (offset !== undefined)
          written.push({
            partition: state.partition,
            offset,
            key: String(key),
            row,
            compactedBefore: state.compactedBefore ?? 0,
          });
      }
    reader.wake();
  };
  const reader = kafka.partitionReader(
    { isolation: "read_committed", fetchWaitMsMax: 10_000 },
    { arrived, outOfRange: () => assert.fail(topic), failed: assert.ifError },
  );
  const states = [0, 1].map((partition) => reader.add({ topic, partition, offset: 0 }));
  for (const state of states) state.compactedBefore = 0;
  return written;
}

async function injectFault(node: StreamsNode, servers: SqlServers, random: Random): Promise<void> {
  const host = pick(random, ["one", "two"]);
  const fault = pick(random, ["kill", "stop", "pause", "pause", "broker"]);
  if (fault === "pause") {
    const { id, isPaused } = pick(random, [...servers.on(host).runningQueries.values()]).query;
    // A replacement can end the query meanwhile.
    return servers
      .execute(host, `${isPaused ? "RESUME" : "PAUSE"} ${id};`)
      .catch((error: unknown) => assert.match(String(error), /does not exist/));
  }
  if (fault === "broker") {
    // The servers delete the changelog and the group's settings of a replaced view at any time.
    const running = Array.from(servers.on(host).runningQueries.values(), ({ applicationId }) => applicationId);
    const all = node.node.topicNames.flatMap((topic) => /^(.*)-state-changelog$/.exec(topic)?.[1] ?? []);
    const replaced = all.filter((id) => !running.includes(id));
    const undecided = new Set(replaced.flatMap((id) => [id, `${id}-state-changelog`]));
    node.node.knownTopics = { confirmed: new Map(), undecided };
    return node.node.stop().then(() => node.node.start());
  }
  if (fault === "kill") servers.kill(host);
  else await servers.stop(host);
  return servers.start(host);
}

async function checkSteps(
  steps: readonly VersionedStep[],
  written: readonly Written[],
  queryOf: (step: VersionedStep) => string,
  source: SourceWriter,
): Promise<void> {
  for (const [index, { step, epoch, ends, sources, hasPausedInput }] of steps.entries()) {
    const before = steps[index - 1];
    const upToEnd = written.filter(({ partition, offset }) => offset < (ends[partition] ?? 0));
    const own = upToEnd.filter(({ partition, offset }) => offset >= (before?.ends[partition] ?? 0));
    const rows = [...new Map(upToEnd.map(({ key, row }) => [key, row])).values()].filter((row) => row !== undefined);
    assert.equal(step, index + 1);
    assert(epoch >= (before?.epoch ?? 0), "the epochs ascend");
    assert(
      [...sources].every(([topic, each]) => coversEnds(each, before?.sources.get(topic))),
      `the offsets ascend from ${[...(before?.sources ?? [])]} to ${[...sources]}`,
    );
    assert.equal(new Set(own.map(({ key }) => key)).size, own.length, "a step writes each key once");
    if (hasPausedInput) continue;
    assert(source.isBoundary(sources), "no transaction of the database is split");
    const nextRecords = ends.flatMap(
      (end, partition) => written.find((each) => each.partition === partition && each.offset >= end) ?? [],
    );
    // The cleaner has removed records of this step before the test could read them.
    if (nextRecords.some(({ offset, compactedBefore }) => offset < compactedBefore)) continue;
    const query = queryOf(steps[index] as VersionedStep);
    assert.deepEqual(rows.sort(), await source.resultAt(query, sources), `step ${step} of ${query}`);
  }
}

async function runScenario(node: StreamsNode, seed: number): Promise<void> {
  const { query, steps: batches, random } = randomViewCase(4 * seed + 1, 40);
  const views = {
    v1: query,
    v2: `(${randomViewCase(4 * seed, 0).query}) UNION ALL SELECT a, b, c FROM t`,
    v3: pick(random, combinations)("v1", "v2"),
    v4: pick(random, combinations)("v3", pick(random, ["v1", "v2", "s", "t", "u"])),
  };
  const names = Object.keys(views);
  // With these, the views pause between full epochs, and the first one causes partial epochs.
  const crowd = Array.from(
    { length: seed % 3 === 0 ? 5 : 0 },
    (_, n) => `CREATE MATERIALIZED VIEW w${n} AS SELECT count(*) FROM ${n === 0 ? "v2" : "t"};`,
  );
  const versions = new ViewVersions(views);
  for (const name of ["t", "u", ...names])
    await node.createTopic(name, 0, { partitions: name in views ? 2 : 3, configs: compacted });
  const [source, servers] = [new SourceWriter(node.kafka), new SqlServers(node)];
  const written = names.map((name) => followTopic(node.kafka, name));
  for (const inputs of batches.slice(0, 3)) await source.write(inputs, "boundary");
  for (const host of ["one", "two"]) await servers.start(host);
  await servers.execute(
    "one",
    viewCaseSources +
      Object.entries(views)
        .map(([name, text]) => `CREATE MATERIALIZED VIEW ${name} AS ${text};`)
        .join(""),
  );
  for (const [n, statement] of crowd.entries())
    await servers.execute("one", (n === 0 ? "SET 'commit.interval.ms' = '50';" : "") + statement);
  await node.until(
    "both servers have the views",
    () => servers.on("two").runningQueries.size === names.length + crowd.length,
  );
  const copy = await node.kafka.table("v2", { key: text, value: text });
  for (const [index, inputs] of batches.slice(3).entries()) {
    await source.write(
      inputs.slice(0, 8),
      pick(random, ["boundary", "boundary", "boundary", "commit", "abort"] as const),
    );
    const isReplacing = index === 20 || random.integer(10) === 0;
    if (isReplacing)
      await versions.replace(servers, pick(random, ["one", "two"]), index === 20 ? "v2" : pick(random, names), random);
    await node.sleep(random.integer(pick(random, [30, 150, 1000])));
    if (random.integer(isReplacing ? 2 : 8) === 0) await injectFault(node, servers, random);
    if (index % 12 !== 0) continue;
    const [host, name] = [pick(random, ["one", "two"]), index === 36 ? "v4" : pick(random, names)];
    await servers.execute(host, "RESUME ALL;");
    // A first read of a compacted table needs the end of the open transaction.
    await source.write([], "boundary");
    await servers.untilReplaced();
    let isRead = false;
    const reading = servers.select(host, `SELECT * FROM ${name}`, "on").finally(() => {
      isRead = true;
    });
    // A connector answers the request for a boundary, however late it comes.
    for (let waitMs = 100; !isRead; waitMs *= 2) await node.sleep(waitMs).then(() => source.write([], "boundary"));
    assert.deepEqual(
      await reading,
      await source.resultAt(versions.newestQueryOf(name), undefined),
      "a fresh read has all writes",
    );
    await source.write(inputs.slice(8), "boundary");
    await node.sleep(random.integer(120));
    assert.deepEqual(
      await servers.select(host, `SELECT * FROM v3 EXCEPT ALL (${versions.newest.get("v3")})`, "off"),
      [],
      "a SELECT has one epoch",
    );
  }
  const queries = [...servers.on("one").runningQueries.values()].filter(({ target }) => target.topic in views);
  for (const host of ["one", "two"]) await servers.stop(host);
  await node.sleep(1000);
  const all = new Map<string, VersionedStep[]>();
  for (const { target, view } of queries) all.set(target.topic, await readSteps(node.kafka, view?.tail.topic ?? ""));
  for (const [name, steps] of all) {
    assert(steps.length > 1);
    await checkSteps(steps, written[names.indexOf(name)] ?? [], (step) => versions.queryAt(name, step, all), source);
  }
  assert.deepEqual(
    Array.from(copy.rows.values(), (value) => JSON.stringify(Object.values(JSON.parse(value)))).sort(),
    await source.resultAt(versions.newestQueryOf("v2"), all.get("v2")?.at(-1)?.sources),
    "a reader of whole steps ends with the rows of the last version",
  );
  await copy.close();
}

async function readSteps(kafka: Kafka, topic: string): Promise<VersionedStep[]> {
  return (await readWholeTopic(kafka, topic)).flatMap(({ value }) => {
    const step = decodeViewProgress(value);
    return step === undefined ? [] : { ...step, writer: JSON.parse(String(value)).writer };
  });
}

for (const seed of seedsOf([2, 3, 4]))
  test(`each published state of views on views is the query's result at an epoch, with transactions, compaction, replacements and crashes (seed ${seed})`, () =>
    StreamsNode.with({ s: 3, [boundariesTopic]: 1 }, (node) => runScenario(node, seed), nodeSettings));

test("a view that resumes after its source was compacted skips the epochs whose records are gone", () =>
  StreamsNode.with(
    { s: 3, u: 3, [boundariesTopic]: 1 },
    async (node) => {
      await node.createTopic("t", 0, { partitions: 3, configs: compacted });
      const [source, servers] = [new SourceWriter(node.kafka), new SqlServers(node)];
      const row = (key: string, a: number) => ({ topic: "t", partition: 0, key, value: `{"a":${a}}`, timestamp: 0 });
      await source.write([row("0", 0)], "boundary");
      await servers.start("one");
      await servers.execute(
        "one",
        `${viewCaseSources} CREATE MATERIALIZED VIEW v AS SELECT sum(a) AS total, count(*) AS n FROM t;`,
      );
      await servers.select("one", "SELECT * FROM v", "off");
      await servers.execute("one", "PAUSE ALL;");
      // The padding fills the fetch buffer, so that the later records are fetched after their compaction.
      for (const key of ["3", "6", "9"])
        await source.write([{ ...row(key, 0), value: "{}".padEnd(900_000) }], "boundary");
      for (let count = 1; count <= 24; count++) {
        await source.write([row("0", -count), row(String(9 + 3 * count), 1)], "boundary");
        await node.sleep(300);
      }
      await servers.execute("one", "RESUME ALL;");
      await node.sleep(3000);
      assert.deepEqual(
        (await node.values("v")).filter((value) => !value.startsWith('{"total":0,')),
        [],
      );
      assert.deepEqual(await servers.select("one", "SELECT * FROM v", "off"), ["[0,28]"]);
      await servers.stop("one");
    },
    nodeSettings,
  ));

test("the third server gets its views also if it has most of the empty tasks in their groups", () =>
  StreamsNode.with({ s: 3, t: 3, u: 3 }, async (node) => {
    const servers = new SqlServers(node, "memory");
    const countOf = (host: string): number =>
      [...servers.on(host).runningQueries.values()].filter(({ view }) => view?.task).length;
    const views = [1, 2, 3, 4, 5, 6].map((n) => `CREATE MATERIALIZED VIEW v${n} AS SELECT count(*) FROM s;`);
    await servers.start("one");
    await servers.execute("one", viewCaseSources + views.join(""));
    await node.sleep(1000);
    for (const host of ["two", "three"]) await servers.start(host);
    const hosts = [...servers.running.keys()];
    await node.until("each server has two views", () => hosts.every((host) => countOf(host) === 2), 200_000);
    for (const host of hosts) await servers.stop(host);
  }));

test("views spread over the servers that join, stay there, and move when one is killed", () =>
  StreamsNode.with({ s: 3, t: 3, u: 3 }, async (node) => {
    const servers = new SqlServers(node);
    const tasks = () =>
      Array.from(servers.running.values(), ({ runningQueries }) =>
        [...runningQueries.values()].flatMap(({ view }) => view?.task ?? []),
      );
    const become = (counts: string) =>
      node.until(
        `the servers have ${counts} views`,
        () =>
          tasks()
            .map(({ length }) => length)
            .join() === counts,
        200_000,
      );
    await servers.start("one");
    await servers.execute(
      "one",
      viewCaseSources +
        [1, 2, 3, 4, 5, 6].map((n) => `CREATE MATERIALIZED VIEW v${n} AS SELECT count(*) FROM s;`).join(""),
    );
    await become("6");
    await servers.execute("one", "INSERT INTO s (a) VALUES (1);");
    for (const host of ["two", "three"]) await servers.start(host);
    await become("2,2,2");
    const placed = tasks().flat();
    await node.sleep(20_000);
    assert.equal(
      tasks()
        .flat()
        .filter((task) => placed.includes(task)).length,
      6,
    );
    servers.kill("one");
    await become("3,3");
    await servers.execute("two", "INSERT INTO s (a) VALUES (1);");
    assert.deepEqual(await servers.select("three", "SELECT * FROM v1, v2, v3, v4, v5, v6", "on"), ["[2,2,2,2,2,2]"]);
    for (const host of ["two", "three"]) await servers.stop(host);
  }));
