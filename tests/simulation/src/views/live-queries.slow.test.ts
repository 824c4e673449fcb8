/** Live queries under faults, and their costs. The reference is a list of the table's states, with queries in JavaScript. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import type { Random } from "@samsa/env";
import { seedsOf } from "@samsa/env/seeds";
import { assertGrowth, createSimulation } from "@samsa/env/simulated";
import { StreamsNode } from "../streams/streams-node.ts";
import { LiveNetwork } from "./live-network.ts";
import { SqlServers } from "./sql-servers.ts";

type Order = { readonly id: number; readonly customer: number; readonly cents: number };
type History = { readonly rows: readonly Order[]; committedMs: number }[];

const compacted = { "cleanup.policy": "compact", "segment.ms": "100", "min.cleanable.dirty.ratio": "0" };
const nodeSettings = {
  "log.cleaner.backoff.ms": "500",
  "transaction.abort.timed.out.transaction.cleanup.interval.ms": "1000",
};
const dialect = "SET 'samsa.sql.dialect' = 'postgresql';";
const schema = `${dialect}
  CREATE TABLE t (id int PRIMARY KEY, customer int, cents int) WITH (KAFKA_TOPIC = 't', FORMAT = 'JSON', STORED = false);
  CREATE MATERIALIZED VIEW v AS SELECT * FROM t;
  CREATE INDEX v_by_customer ON v (customer, cents DESC);`;
const randomOf = (seed: number): Random => createSimulation({ seed }).world("test").random;
const pick = <Item>(random: Random, items: readonly Item[]): Item => items[random.integer(items.length)] as Item;

function randomQuery(random: Random): { text: string; select: (rows: readonly Order[]) => unknown[] } {
  const [customer, cents, offset] = [random.integer(4), random.integer(1000), pick(random, [0, 0, 2])];
  const limit = pick(random, [1, 3, 8, undefined]);
  const [condition, holds] = pick<[string, (row: Order) => boolean]>(random, [
    [`customer = ${customer}`, (row) => row.customer === customer],
    [
      `customer IN (${customer}, 1) AND cents < ${cents}`,
      (row) => [customer, 1].includes(row.customer) && row.cents < cents,
    ],
    ["cents % 2 = 0", (row) => row.cents % 2 === 0],
    ["true", () => true],
  ]);
  // The second one shows neither the key nor the order, and has equal rows.
  const [columns, order, project] = pick<[string, string, (row: Order) => unknown]>(random, [
    ["id, customer, cents", "cents DESC, id", (row) => row],
    ["cents / 50 || '€' AS price", "-cents", (row) => ({ price: `${Math.floor(row.cents / 50)}€` })],
  ]);
  return {
    text: `SELECT ${columns} FROM v WHERE ${condition} ORDER BY ${order} LIMIT ${limit ?? "ALL"} OFFSET ${offset}`,
    select: (rows) => rows.filter(holds).slice(offset).slice(0, limit).map(project),
  };
}

function watchRandomQuery(network: LiveNetwork, history: History, random: Random, wrong: string[]) {
  const { text, select } = randomQuery(random);
  const query = network.query(text);
  let seen = 0;
  const check = (): void => {
    const { rows, status, error } = query.getSnapshot();
    if (status === "loading") return;
    const least = Math.max(
      seen,
      history.findLastIndex(({ committedMs }) => committedMs < query.completeMs!),
    );
    seen = history.findIndex((state, index) => index >= least && isDeepStrictEqual(rows, select(state.rows)));
    if (seen < 0 || status === "failed") wrong.push(`${text}: ${JSON.stringify(rows)} after state ${least}; ${error}`);
  };
  const stop = query.encoded.follow(check);
  return { stop, isCurrent: () => query.getSnapshot().status === "live" && seen === history.length - 1 };
}

/** Deleting the first rows empties the windows of queries with a limit. */
function randomChanges(random: Random, rows: readonly Order[]): Map<number, Order | null> {
  if (random.integer(6) === 0) return new Map(rows.slice(0, 25).map(({ id }) => [id, null]));
  const ids = Array.from({ length: pick(random, [1, 5, 40]) }, () => random.integer(120));
  return new Map(ids.map((id) => [id, { id, customer: random.integer(4), cents: random.integer(1000) }]));
}

async function injectFault(
  node: StreamsNode,
  servers: SqlServers,
  network: LiveNetwork,
  random: Random,
): Promise<void> {
  const host = pick(random, ["one", "two"]);
  const fault = pick(random, ["disconnect", "disconnect", "kill", "stop", "broker"]);
  if (fault === "disconnect") return [...network.connections][0]?.abort();
  if (fault === "broker") return node.node.stop().then(() => node.node.start());
  if (fault === "kill") servers.kill(host);
  else await servers.stop(host);
  return servers.start(host);
}

async function runScenario(node: StreamsNode, random: Random): Promise<void> {
  await node.createTopic("v", 0, { partitions: 3, configs: compacted });
  const servers = new SqlServers(node);
  await servers.start("one");
  await servers.execute("one", schema);
  await servers.start("two");
  const network = new LiveNetwork(node, servers, random);
  const producer = node.kafka.producer({ transactionalId: "writer" });
  const history: History = [{ rows: [], committedMs: 0 }];
  const wrong: string[] = [];
  const watch = () => watchRandomQuery(network, history, random, wrong);
  const watched = Array.from({ length: 8 }, watch);
  for (let round = 1; round <= 60; round++) {
    const before = history.at(-1)!.rows;
    const changes = randomChanges(random, before);
    const rows = [...before.filter(({ id }) => !changes.has(id)), ...changes.values()].filter((row) => row !== null);
    history.push({
      rows: rows.sort((a, b) => b.cents - a.cents || a.id - b.id),
      committedMs: Number.POSITIVE_INFINITY,
    });
    await producer.transaction((transaction) =>
      Promise.all(
        Array.from(changes, ([id, row]) => transaction.send("t", { key: `${id}`, value: row && JSON.stringify(row) })),
      ),
    );
    await node.sleep(random.integer(pick(random, [30, 300])));
    watched.splice(random.integer(4), 1, watch())[0]?.stop();
    if (random.integer(10) === 0) await injectFault(node, servers, network, random);
    if (round % 30 === 2)
      await servers.execute(
        "one",
        `${dialect} CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT 1 AS c${round}, * FROM t;`,
      );
    if (round % 15 !== 0) continue;
    // The marker of a transaction follows its commit.
    history.at(-1)!.committedMs = node.nowMs + 1000;
    await node.until(
      "all queries are current",
      () => wrong.length > 0 || watched.every(({ isCurrent }) => isCurrent()),
      300_000,
    );
    assert.deepEqual(wrong, []);
    assert(network.connections.size <= 2, "a client has one connection for each server");
  }
  for (const { stop } of watched) stop();
  await node.until("the connections are closed", () => network.connections.size === 0);
  for (const host of ["one", "two"]) await servers.stop(host);
}

for (const seed of seedsOf([1, 2]))
  test(`each state of a live query is its SELECT at an epoch, and never an older one, with disconnects, kills and replacements (seed ${seed})`, () =>
    StreamsNode.with({ t: 1 }, (node) => runScenario(node, randomOf(seed)), nodeSettings));

test("ten times the live queries and EMIT CHANGES read no more from the broker, and get only their own rows", () =>
  assertGrowth(
    4,
    (count) =>
      StreamsNode.with({ t: 1 }, async (node) => {
        const servers = new SqlServers(node);
        const write = async (cents: number): Promise<void> => {
          const producer = node.kafka.producer();
          await Promise.all(
            Array.from({ length: 200 }, (_, id) =>
              producer.send("t", { key: `${id}`, value: JSON.stringify({ customer: id, cents }) }),
            ),
          );
          await servers.select("one", "SELECT 1 FROM v LIMIT 1", "on");
        };
        await servers.start("one");
        await servers.execute("one", schema);
        await write(1);
        node.simulation.startCounting();
        const [service, ending] = [servers.on("one"), new AbortController()];
        const [live, pushed] = [[] as string[], [] as string[]];
        const readers = Array.from({ length: count }, async (_, id) => {
          const text = `SELECT id, cents FROM v WHERE customer = ${id}`;
          service.live.follow({ sql: [text], values: [] }, (update) => {
            live[id] = "rows" in update ? update.rows.join() : update.message;
          });
          const result = await service.query(
            `${text} EMIT CHANGES`,
            { properties: new Map(), variables: new Map() },
            ending,
          );
          assert(result.type === "rows");
          for await (const { columns } of result.rows) pushed[id] = `${pushed[id] ?? ""}[${columns}]`;
        });
        await node.until("all are loaded", () => readers.every((_, id) => live[id] && pushed[id]));
        await write(2);
        await node.until("all have the change", () =>
          readers.every((_, id) => live[id] === `[${id},2]` && pushed[id] === `[${id},1][${id},2]`),
        );
        const costs = node.simulation.costs("one");
        ending.abort();
        await Promise.all(readers);
        await servers.stop("one");
        return costs;
      }),
    { networkBytes: "constant", connectionsOpened: "constant" },
  ).then(() => {}));

test("a live query gets the columns of a replaced view at once, and survives a DROP; EMIT CHANGES keeps its columns", () =>
  StreamsNode.with({ t: 1 }, async (node) => {
    const servers = new SqlServers(node);
    const run = (text: string) => servers.execute("one", dialect + text);
    await servers.start("one");
    await run(`${schema} INSERT INTO t VALUES (1, 7, 10);`);
    const service = servers.on("one");
    const seen = new Set<string>();
    service.live.follow({ sql: ["SELECT * FROM v"], values: [] }, (update) =>
      seen.add("rows" in update ? update.rows.join() : update.error),
    );
    const session = { properties: new Map(), variables: new Map() };
    const pushed = await service.query("SELECT * FROM v EMIT CHANGES", session, new AbortController());
    assert(pushed.type === "rows");
    const changes = pushed.rows[Symbol.asyncIterator]();
    assert.deepEqual((await changes.next()).value, { columns: [1, 7, 10] });
    await run("CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT id, 0 AS added, customer, 2 * cents AS cents FROM t;");
    assert.deepEqual((await changes.next()).value, { columns: [1, 7, 20] });
    await run("DROP MATERIALIZED VIEW v;");
    await assert.rejects(changes.next(), /does not exist/);
    await run("CREATE MATERIALIZED VIEW v AS SELECT id FROM t;");
    await node.until("it has the new view", () => seen.has("[1]"));
    assert.deepEqual([...seen], ["[1,7,10]", "[1,0,7,20]", "invalid", "[1]"]);
    await servers.stop("one");
  }));

test("a slow load delays no other subscriber, and gets the steps that passed meanwhile", (t) =>
  StreamsNode.with({ t: 1 }, async (node) => {
    const servers = new SqlServers(node);
    await servers.start("one");
    await servers.execute("one", `${schema} INSERT INTO t VALUES (1, 7, 10), (2, 7, 20);`);
    await servers.select("one", "SELECT * FROM v", "on");
    await servers.start("two");
    // This server lacks the task, so a load chooses its step and then reads the topic with its user's client.
    const kafka = node.connect();
    const [admin, gate] = [kafka.admin(), Promise.withResolvers<void>()];
    const offsets = admin.records.offsets.bind(admin.records);
    t.mock.method(kafka, "admin", () => admin);
    const held = t.mock.method(admin.records, "offsets", (...all: Parameters<typeof offsets>) =>
      gate.promise.then(() => offsets(...all)),
    );
    const slowUser = servers.on("two").as({ principal: "User:slow", kafka }, () => assert.fail());
    const [quick, slow] = [new Set<string>(), new Set<string>()];
    const query = { sql: ["SELECT id FROM v WHERE customer = 7"], values: [] };
    for (const [{ live }, seen] of [
      [slowUser, slow],
      [servers.on("two"), quick],
    ] as const)
      live.follow(query, (update) => seen.add("rows" in update ? update.rows.join() : update.message));
    await node.until("the load has begun", () => held.mock.callCount() > 0 && quick.size > 0);
    await servers.execute("one", `${dialect} UPDATE t SET customer = 8 WHERE id = 1;`);
    await node.until("the other subscriber has the step", () => quick.has("[2]"));
    gate.resolve();
    await node.until("the slow subscriber has the step", () => slow.has("[2]"));
    assert.deepEqual([...slow], ["[1],[2]", "[2]"]);
    await Promise.all([slowUser[Symbol.asyncDispose](), kafka.close()]);
    for (const host of ["one", "two"]) await servers.stop(host);
  }));
