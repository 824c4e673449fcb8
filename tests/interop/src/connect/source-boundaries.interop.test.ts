/** The boundaries of PostgreSQL, MariaDB (`SAMSA_BINLOG=1`) or MySQL. Each transaction adds rows to two tables. */

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { Deadline, listStableEnds, SourceBoundaries, type TopicEnds } from "@samsa/client/internals";
import { silentLogger } from "@samsa/env";
import { brokerUnderTest, freePorts, removeSetup, samsaCommand, setUpNode, startBroker } from "../targets.ts";
import { BinlogServer, flavor, mysqlVersion } from "./binlog-server.ts";
import { PostgresServer } from "./postgres-server.ts";
import { startWorkerAt } from "./workers.ts";

const isBinlog = process.env.SAMSA_BINLOG === "1" || mysqlVersion !== undefined;
const patience = { timeout: 120_000, interval: 10 };
const largeRows = 20_000;

async function openDatabase(stack: AsyncDisposableStack) {
  if (isBinlog) {
    const server = stack.adopt(await BinlogServer.start(), (each) => each.close());
    const connection = stack.adopt(await server.connect(), (each) => each.destroy());
    await connection.query("CREATE DATABASE public; USE public");
    const run = async (text: string) => void (await connection.query(text));
    return { run, config: { "connector.class": flavor, url: server.url("public") } };
  }
  const server = stack.adopt(await PostgresServer.start(), (each) => each.close());
  const pool = stack.adopt(server.connect("postgres"), (each) => each.end({ timeout: 0 }));
  const [connection, other] = [await pool.reserve(), await pool.reserve()];
  const run = async (text: string) => void (await connection.unsafe(text));
  return { run, other, config: { "connector.class": "postgresql", url: server.url("postgres") } };
}

test("a database source publishes boundaries", async (t) => {
  await using stack = new AsyncDisposableStack();
  const properties = { "group.min.session.timeout.ms": "100", "group.initial.rebalance.delay.ms": "0" };
  const setup = stack.adopt(await setUpNode({ properties }), removeSetup);
  stack.adopt(await startBroker(brokerUnderTest, setup), async (broker) => void (await broker.stop()));
  const { run, other, config } = await openDatabase(stack);
  const [port = 0] = await freePorts(1);
  const file = join(setup.directory, "worker.properties");
  writeFileSync(file, "session.timeout.ms=4000\n");
  const where = ["--bootstrap-server", setup.bootstrap, "--port", String(port)];
  const command = samsaCommand(["connect", "worker", ...where, "--command-config", file]);
  let worker = await startWorkerAt(port, command);
  stack.defer(async () => void (await worker.daemon.end("SIGKILL")));
  const kafka = stack.use(new Kafka({ brokers: setup.bootstrap, logger: silentLogger }));
  const boundaries = new SourceBoundaries(kafka, { logger: silentLogger, changed() {} });
  stack.defer(() => boundaries.close());
  const deadline = (timeoutMs = patience.timeout) => new Deadline(kafka.cluster.world.clock, timeoutMs);
  const connectors = { plain: { profile: "default" }, copy: {} };
  const names = Object.keys(connectors);
  const topicsOf = (name: string) => [`${name}.public.debits`, `${name}.public.credits`];
  const topics = names.flatMap(topicsOf);
  const stableEnds = async () =>
    listStableEnds(kafka, await Promise.all(topics.map((name) => kafka.cluster.topic(name, deadline()))), deadline());

  let rows = 0;
  function transfer(count: number): string {
    const values = Array.from({ length: count }, () => `(${++rows})`);
    return `BEGIN; INSERT INTO debits (id) VALUES ${values}; INSERT INTO credits (id) VALUES ${values}; COMMIT;`;
  }

  /** Each state that `latest` or `fresh` has returned for a connector, with the rows that it must have. */
  const cuts = new Map<string, { readonly name: string; readonly ends: TopicEnds; readonly rows?: number }>();
  async function sample(): Promise<{ readonly unfinished: number }> {
    const stable = await stableEnds();
    const latest = await boundaries.latest(stable);
    const ends = new Map(topics.map((topic) => [topic, latest.get(topic)?.ends ?? assert.fail(`${topic} has none`)]));
    for (const name of names) cuts.set(`${name} ${topicsOf(name).map((topic) => ends.get(topic))}`, { name, ends });
    const sum = (each: TopicEnds) => [...each.values()].flat().reduce((a, b) => a + b);
    return { unfinished: sum(stable) - sum(ends) };
  }
  async function fresh(): Promise<void> {
    const ends = await boundaries.fresh(topics, deadline());
    for (const name of names) cuts.set(`${name} fresh ${rows}`, { name, ends, rows });
  }
  async function sampleUntilFresh(): Promise<void> {
    let isDone = false;
    const waiting = fresh().finally(() => {
      isDone = true;
    });
    await t.waitFor(async () => assert.ok((await sample()) && isDone), patience);
    await waiting;
  }

  /** Returns the numbers of rows in the cuts since the last call. */
  async function checkCuts(): Promise<number[]> {
    await t.waitFor(async () => assert.equal((await sample()).unfinished, 0), patience);
    const stored: { topic: string; partition: number; offset: number }[] = [];
    await using consumer = kafka.consumer({ topics, from: "earliest", until: "end" });
    for await (const { topic, partition, offset } of consumer) stored.push({ topic, partition, offset });
    const counts = [...cuts.values()].map(({ name, ends, rows: expected }) => {
      const within = stored.filter(({ topic, partition, offset }) => offset < (ends.get(topic)?.[partition] ?? 0));
      const [debits = 0, credits] = topicsOf(name).map((own) => within.filter(({ topic }) => topic === own).length);
      assert.deepEqual([debits, credits], [expected ?? debits, expected ?? debits], name);
      return debits;
    });
    cuts.clear();
    return counts;
  }

  for (const table of ["debits", "credits", "members", "ignored"])
    await run(`CREATE TABLE ${table} (id int PRIMARY KEY)`);
  await run(transfer(10));
  await run("INSERT INTO members (id) VALUES (1)");
  for (const [name, own] of Object.entries(connectors))
    await worker.call("PUT", `/connectors/${name}/config`, {
      ...config,
      ...own,
      ...(!isBinlog && { "slot.name": name, "publication.name": name }),
      "table.include.list": "public.debits,public.credits,public.members",
      "topic.creation.default.partitions": "2",
    });
  await t.waitFor(sample, patience);

  await t.test("the tables of a source have their unique indexes besides the primary key", async () => {
    await run("CREATE UNIQUE INDEX once ON debits (id); CREATE INDEX often ON credits (id)");
    const { tables } = (await worker.call("GET", "/connectors/plain/tables")) as { tables: Record<string, unknown>[] };
    assert.deepEqual(Object.fromEntries(tables.map(({ table, unique }) => [table, unique])), {
      "public.debits": [["id"]],
      "public.credits": [],
      "public.members": [],
    });
    const credits = tables.find(({ table }) => table === "public.credits")?.indexes;
    assert.match(JSON.stringify(credits), /\[\{"name":"id","descending":false,"nulls_first":false\}\]/);
  });

  await t.test("a fresh read has the last commit, and needs no heartbeat after a write to another table", async () => {
    const timesMs: number[] = [];
    for (let round = 0; round < 20; round++) {
      if (!isBinlog) await run(`SET synchronous_commit = ${round % 4 === 0 ? "off" : "on"}`);
      await run(transfer(1));
      await fresh();
      await run(`INSERT INTO ignored (id) VALUES (${round})`);
      const startMs = performance.now();
      await boundaries.fresh(topicsOf("plain"), deadline());
      timesMs.push(Math.round(performance.now() - startMs));
    }
    t.diagnostic(`fresh reads in ms: ${timesMs.sort((a, b) => a - b)}`);
    assert.ok((timesMs[10] ?? 0) < 900);
    await checkCuts();
  });

  await t.test(
    "a large transaction stays whole through a kill of the worker, and a backlog has boundaries",
    async () => {
      await run(transfer(largeRows));
      await t.waitFor(async () => assert.ok((await sample()).unfinished > 1000), patience);
      await worker.daemon.end("SIGKILL");
      await sample();
      await assert.rejects(boundaries.fresh(topicsOf("plain"), deadline(500)), /connector plain .* timed out/);
      const before = rows;
      await run(Array.from({ length: 300 }, () => transfer(37)).join(""));
      worker = await startWorkerAt(port, command);
      await sampleUntilFresh();
      assert.ok((await checkCuts()).some((count) => count > before && count < rows));
    },
  );

  await t.test("a boundary after a table was dropped or renamed says so, and a returning table ends that", async () => {
    const [debits, members, plain] = ["copy.public.debits", "copy.public.members", "plain.public.members"];
    const latest = async () => boundaries.latest(new Map([...(await stableEnds()), [members, []]]));
    const faultsOf = async (topic: string): Promise<string[]> => {
      await boundaries.fresh([topic], deadline());
      return boundaries.requireRead([topic]).map(({ kind }) => kind);
    };
    assert.deepEqual([await faultsOf(members), await faultsOf(plain)], [[], []]);
    for (const [remove, restore] of [
      ["ALTER TABLE members RENAME TO former", "ALTER TABLE former RENAME TO members"],
      ["DROP TABLE members", "CREATE TABLE members (id int PRIMARY KEY)"],
    ] as const) {
      const before = (await boundaries.fresh([debits], deadline())).get(debits);
      await run(remove);
      await run(transfer(1));
      let first = await latest();
      await t.waitFor(async () => {
        first = await latest();
        assert.notDeepEqual(first.get(debits)?.ends, before);
      }, patience);
      assert.deepEqual([first.get(debits)?.fault, first.get(members)?.fault?.kind], [undefined, "removed"]);
      for (const topic of [members, plain])
        await assert.rejects(faultsOf(topic), /no longer reads the table public.members/);
      assert.deepEqual(boundaries.withoutRemoved([debits, members]), [debits]);
      await run(restore);
      // Only a copy deletes the rows of the former table by itself. That of PostgreSQL has never differed.
      assert.deepEqual(await faultsOf(plain), ["differs"]);
      if (!isBinlog) assert.deepEqual(await faultsOf(members), []);
      await t.waitFor(async () => assert.deepEqual(await faultsOf(members), []), patience);
    }
  });

  await t.test("a boundary names the columns that a quiet table has lost", async () => {
    const members = "copy.public.members";
    for (const [change, dropped] of [
      ["ADD note int", []],
      ["DROP note", ["note"]],
      ["ADD note int", []],
    ] as const) {
      await run(`ALTER TABLE members ${change}`);
      await boundaries.fresh([members], deadline());
      assert.deepEqual(boundaries.droppedColumnsOf(members), dropped);
    }
  });

  if (other === undefined) return;
  await t.test("a table whose snapshot waits for a lock holds back only its own topic", async () => {
    const [debits = "", credits = ""] = topicsOf("plain");
    await other.unsafe("BEGIN; LOCK TABLE credits");
    await worker.call("POST", "/connectors/plain/snapshots", { table: "public.credits" });
    const endsOf = async (topic: string) => (await boundaries.latest(await stableEnds())).get(topic)?.ends;
    await t.waitFor(async () => assert.equal(await endsOf(credits), undefined), patience);
    const before = await endsOf(debits);
    await run("INSERT INTO debits (id) VALUES (0)");
    assert.notDeepEqual((await boundaries.fresh([debits], deadline())).get(debits), before);
    await assert.rejects(boundaries.fresh([credits], deadline(500)), /in a snapshot or locked/);
    await other.unsafe("COMMIT");
    assert.ok((await boundaries.fresh([credits], deadline())).has(credits));
  });
});
