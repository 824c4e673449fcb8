/**
 * An application's database is copied by way of topics into a second one, into Redis and into OpenSearch, while the database, the worker and
 * the broker are killed in turn. In the end the topics have every change once, in order, and the copies are equal.
 *
 * 6 kills by default; `SAMSA_CONNECT_KILLS=50` for more.
 */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { Kafka } from "@samsa/client";
import { randomInt } from "@samsa/env/seeds";
import type { Sql } from "postgres";
import { RunningCluster } from "../cluster/running-cluster.ts";
import { RestartedProgram } from "../our-client/restarted-program.ts";
import { freePorts, samsaCommand } from "../targets.ts";
import { ChangeHistory } from "./change-history.ts";
import { PostgresServer } from "./postgres-server.ts";
import { RedisAndSearchSinks } from "./redis-and-search-sinks.ts";
import { lastRow, ShopLoad } from "./shop-load.ts";

const kills = Number(process.env.SAMSA_CONNECT_KILLS ?? 6);
const timeoutMs = 240_000;
const lookMs = 500;

let database: PostgresServer;
let others: RedisAndSearchSinks;
let cluster: RunningCluster;
let kafka: Kafka;
let shop: Sql;
let copy: Sql;
let worker: RestartedProgram;
let connectUrl: string;

before(async () => {
  [database, others] = await Promise.all([PostgresServer.start(), RedisAndSearchSinks.start()]);
  cluster = await RunningCluster.start({ nodes: 1 });
  kafka = new Kafka({ brokers: cluster.bootstrap });
  const admin = database.connect("postgres");
  for (const name of ["shop", "copy"]) await admin.unsafe(`CREATE DATABASE ${name}`);
  await admin.end();
  shop = database.connect("shop");
  copy = database.connect("copy");
  const [port = 0] = await freePorts(1);
  connectUrl = `http://127.0.0.1:${port}`;
  const [, [file = "", ...command]] = samsaCommand([
    ...["connect", "worker", "--bootstrap-server", cluster.bootstrap, "--port", String(port)],
  ]);
  worker = new RestartedProgram(
    file,
    () => command,
    () => {},
  );
});

after(async () => {
  await worker?.kill();
  await shop?.end({ timeout: 0 });
  await copy?.end({ timeout: 0 });
  await kafka?.close();
  await cluster?.close();
  await database?.close();
  await others?.close();
});

async function state(): Promise<string> {
  const response = await fetch(`${connectUrl}/connectors?expand=status&expand=progress`);
  return await response.text();
}

async function whenTrue(what: string, holds: () => Promise<boolean>): Promise<void> {
  const endMs = Date.now() + timeoutMs;
  let reason: unknown;
  const failed = (error: unknown) => {
    reason = error;
    return false;
  };
  while (!(await holds().catch(failed))) {
    if (Date.now() > endMs)
      throw new Error(`${what}: not within ${timeoutMs} ms\n${reason}\n${await state()}\n${worker}`);
    await sleep(lookMs);
  }
}

async function addConnector(name: string, config: Readonly<Record<string, string>>): Promise<void> {
  let refusal = "";
  await whenTrue(`${name} is added`, async () => {
    const response = await fetch(`${connectUrl}/connectors/${name}/config`, {
      method: "PUT",
      headers: { "content-type": "application/json" },
      body: JSON.stringify(config),
    });
    const body = await response.text();
    if (response.status === 400) refusal = body;
    else assert(response.ok, body);
    return true;
  });
  assert.equal(refusal, "");
}

/** Names and types, in any order. */
const columnsOf = async (sql: Sql, table: string): Promise<readonly unknown[]> => [
  ...(await sql.unsafe(
    `SELECT attname AS name, format_type(atttypid, atttypmod) AS type FROM pg_attribute
      WHERE attrelid = 'public.${table}'::regclass AND attnum > 0 ORDER BY attname`,
  )),
];

const rowsOf = async (sql: Sql, table: string): Promise<string[]> =>
  (await sql.unsafe<{ id: number; changes: number }[]>(`SELECT id, changes FROM public.${table}`))
    .map(({ id, changes }) => `${id} ${changes}`)
    .sort();

test(`every PostgreSQL change arrives exactly once despite ${kills} kills`, { timeout: 1_200_000 }, async (context) => {
  const load = new ShopLoad(shop);
  await load.start();
  const readable = {
    "decimal.handling.mode": "string",
    "time.precision.mode": "isostring",
    "column.propagate.source.type": ".*",
  };
  await addConnector("shop", { "connector.class": "postgresql", url: database.url("shop"), ...readable });
  const topics = { "topics.regex": "shop\\.public\\..*", "consumer.override.auto.offset.reset": "earliest" };
  await addConnector("copy", { "connector.class": "postgresql-sink", url: database.url("copy"), ...topics });
  await addConnector("cache", { "connector.class": "redis", url: others.redisUrl, ...topics });
  await addConnector("search", { "connector.class": "opensearch", url: others.searchUrl, ...topics });
  for (let kill = 0; kill < kills; kill++) {
    if (kill % 3 === 0) await load.grow(kill);
    if (kill % 6 === 4) await load.addHugeTransaction(kill);
    await sleep(randomInt(1000, 4000));
    const victim = ["worker", "database", "broker"][kill % 3];
    context.diagnostic(`killing the ${victim}`);
    if (victim === "worker") await worker.restart();
    if (victim === "database") await database.kill().then(() => database.start());
    if (victim === "broker") await cluster.kill(1).then(() => cluster.start(1));
  }
  await load.stop();

  for (const table of load.tables) {
    const expected = await rowsOf(shop, table);
    const copies = {
      copy: () => rowsOf(copy, table),
      cache: () => others.rowsInRedis(table),
      search: () => others.rowsInSearch(table),
    };
    for (const [name, rows] of Object.entries(copies)) {
      await whenTrue(`${table} is in ${name}`, async () => isDeepStrictEqual(await rows(), expected));
    }
    assert.deepEqual(await columnsOf(copy, table), await columnsOf(shop, table), table);
    await load.end(table);
    const history = new ChangeHistory();
    const topic = `shop.public.${table}`;
    const consumer = kafka.consumer({ topics: topic, from: "earliest", isolation: "read_committed" });
    for await (const { value, offset } of consumer) {
      history.add(value as Buffer | null, offset);
      if (history.changesOf(lastRow) === 1) break;
    }
    await consumer.close();
    assert.deepEqual(history.faults(), [], table);
    assert.deepEqual(history.rows(), await rowsOf(shop, table), table);
  }
});
