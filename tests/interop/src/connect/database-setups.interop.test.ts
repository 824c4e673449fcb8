/**
 * Copies a PostgreSQL database with random roles, publications and replica identities into a second one, Redis and
 * OpenSearch. Rows and tables change while the connector runs, is stopped or takes its snapshot. Each copy must end equal
 * to the source. Redis and OpenSearch get the tables with a key.
 *
 * `SAMSA_SEED` chooses other setups, `SAMSA_SETUPS` their number.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { testSeed as seed } from "@samsa/env/seeds";
import * as fc from "fast-check";
import type { Sql } from "postgres";
import { PostgresServer } from "./postgres-server.ts";
import { RedisAndSearchSinks } from "./redis-and-search-sinks.ts";
import { type ConnectWorker, openConnectFixture } from "./workers.ts";

const setupCount = Number(process.env.SAMSA_SETUPS ?? 1);
const timeoutMs = 40_000;
const tables = ["keyed", "keyless", "parted", "late"];
const keyedTables = ["keyed", "parted"];
const large = "(SELECT string_agg(md5(i::text), '') FROM generate_series(1, 300) i)";

/** `step` is unique, so new keys and columns are, too. */
const statements: readonly ((table: string, step: number) => string)[] = [
  (table, step) => `INSERT INTO ${table} (id, code, v, body) VALUES (${1000 + step}, ${1000 + step}, 0, E'a\\tb\\\\')`,
  (table, step) => `UPDATE ${table} SET v = v + 1 WHERE id % 5 = ${step % 5}`,
  (table, step) => `DELETE FROM ${table} WHERE id % 20 = ${step % 20}`,
  (table, step) => `UPDATE ${table} SET id = id + ${10_000 * (step + 1)} WHERE id = ${step % 30}`,
  (table, step) => `ALTER TABLE ${table} ADD added_${step} int DEFAULT ${step}`,
  (table) => `ALTER TABLE ${table} ALTER v TYPE numeric(14,4); UPDATE ${table} SET v = v + 0.0001 WHERE id % 7 = 0`,
];

const setups = fc.record({
  user: fc.constantFrom("postgres", "reader"),
  publication: fc.constantFrom("FOR ALL TABLES", "FOR TABLE keyed, keyless, parted", undefined),
  isViaRoot: fc.boolean(),
  identity: fc.constantFrom("DEFAULT", "FULL", "USING INDEX keyed_pkey"),
  steps: fc.array(
    fc.record({
      table: fc.constantFrom("keyed", "keyless", "parted"),
      statement: fc.constantFrom(...statements),
      action: fc.constantFrom("stop", "resume", "resume", "wait", "wait", "wait"),
    }),
    { minLength: 24, maxLength: 24 },
  ),
});
type Setup = typeof setups extends fc.Arbitrary<infer Value> ? Value : never;

async function createTables(shop: Sql, { publication, isViaRoot, identity }: Setup): Promise<void> {
  const columns =
    "id int, code int NOT NULL, v numeric(10,2), body text, data json DEFAULT 'null', area polygon DEFAULT '((0,0),(1,1),(1,0))'";
  await shop.unsafe(`
    ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO reader;
    CREATE TABLE keyed (${columns}, twice int GENERATED ALWAYS AS (id * 2) STORED, "2024" date DEFAULT '0044-03-15 BC', PRIMARY KEY (id));
    ALTER TABLE keyed REPLICA IDENTITY ${identity === "FULL" ? "DEFAULT" : identity};
    CREATE TABLE keyless (${columns}); ALTER TABLE keyless REPLICA IDENTITY FULL;
    CREATE TABLE parted (${columns}, PRIMARY KEY (id)) PARTITION BY RANGE (id);
    CREATE TABLE parted_all PARTITION OF parted DEFAULT;
    ALTER TABLE parted_all REPLICA IDENTITY ${identity === "FULL" ? identity : "DEFAULT"}`);
  for (const table of tables.slice(0, -1)) {
    await shop.unsafe(
      `INSERT INTO ${table} (id, code, v, body) SELECT g, g, 0, ${large} FROM generate_series(1, 60) g`,
    );
  }
  if (publication === undefined) return;
  await shop.unsafe(`CREATE PUBLICATION given ${publication} WITH (publish_via_partition_root = ${isViaRoot})`);
}

async function rowsOf(sql: Sql, table: string): Promise<string[]> {
  const rows = await sql.unsafe<{ row: string }[]>(
    `SELECT (to_jsonb(t) || jsonb_build_object('v', trim_scale(v), 'body', md5(body), 'data', data::text))::text AS row FROM ${table} t ORDER BY 1`,
  );
  return rows.map(({ row }) => row);
}

type Document = Readonly<Record<string, unknown>>;

/** Documents have decimals as text and years in ISO 8601, and lack columns that were added as null. */
function comparable(documents: readonly Document[]): string[] {
  const textOf = ({ v, 2024: day, ...others }: Document): string => {
    const fields = { ...others, v: Number(v), day: day === "0044-03-15 BC" ? "-0043-03-15" : day };
    return JSON.stringify(
      Object.entries(fields)
        .filter(([, value]) => value !== null)
        .toSorted(),
    );
  };
  return documents.map(textOf).toSorted();
}

interface Services {
  readonly server: PostgresServer;
  readonly others: RedisAndSearchSinks;
  readonly worker: ConnectWorker;
}

async function copy({ server, others, worker }: Services, name: string, setup: Setup): Promise<void> {
  const [shop, target] = [server.connect(name), server.connect(`${name}_copy`)];
  try {
    await createTables(shop, setup);
    const user = setup.publication === undefined ? "postgres" : setup.user;
    await worker.call("PUT", `/connectors/${name}/config`, {
      "connector.class": "postgresql",
      url: `${server.url(name)}?user=${user}`,
      "publication.name": "given",
      "snapshot.fetch.size": "1",
    });
    for (const [step, { table, statement, action }] of setup.steps.entries()) {
      await shop.unsafe(statement(table, step));
      if (action !== "wait") await worker.call("PUT", `/connectors/${name}/${action}`);
      // Spreads the steps over the phases of the connector.
      await sleep(150);
    }
    await shop.unsafe("CREATE TABLE late AS TABLE keyless; ALTER TABLE late REPLICA IDENTITY FULL");
    if (setup.publication?.startsWith("FOR TABLE")) await shop.unsafe("ALTER PUBLICATION given ADD TABLE late");
    await worker.call("PUT", `/connectors/${name}/resume`);
    await worker.call("PUT", `/connectors/${name}-copy/config`, {
      "connector.class": "postgresql-sink",
      url: server.url(`${name}_copy`),
      topics: tables.map((table) => `${name}.public.${table}`).join(),
    });
    const topics = keyedTables.map((table) => `${name}.public.${table}`).join();
    for (const [kind, settings] of Object.entries({
      redis: { url: others.redisUrl, "key.format": `${name}_\${table}:\${key}` },
      opensearch: { url: others.searchUrl, "index.format": `${name}_\${table}` },
    }))
      await worker.call("PUT", `/connectors/${name}-${kind}/config`, { "connector.class": kind, topics, ...settings });
    const endMs = Date.now() + timeoutMs;
    const untilEqual = async (copy: string, copied: () => Promise<string[]>, expected: string[]): Promise<void> => {
      while (Date.now() < endMs && !isDeepStrictEqual(await copied(), expected)) await sleep(200);
      const found = await copied();
      const status = JSON.stringify(await worker.call("GET", "/connectors?expand=status"));
      const difference = [found.find((row) => !expected.includes(row)), expected.find((row) => !found.includes(row))];
      assert(
        isDeepStrictEqual(found, expected),
        `${copy} has ${found.length} of ${expected.length} rows: ${difference.join().replace(/\w{100,}/g, "…")}\n${status}`,
      );
    };
    for (const table of tables) {
      const copied = (): Promise<string[]> => rowsOf(target, table).catch((error: Error) => [error.message]);
      await untilEqual(table, copied, await rowsOf(shop, table));
    }
    for (const table of keyedTables) {
      const rows = await shop.unsafe<{ row: Document }[]>(`SELECT to_jsonb(t) AS row FROM ${table} t`);
      const [expected, own] = [comparable(rows.map(({ row }) => row)), `${name}_${table}`];
      await untilEqual(`${table} in Redis`, async () => comparable(await others.documentsInRedis(own)), expected);
      await untilEqual(`${table} in OpenSearch`, async () => comparable(await others.documentsInSearch(own)), expected);
    }
    for (const suffix of ["", "-copy", "-redis", "-opensearch"])
      await worker.call("DELETE", `/connectors/${name}${suffix}`);
  } finally {
    await Promise.all([shop.end({ timeout: 0 }), target.end({ timeout: 0 })]);
  }
}

test("sinks keep an exact copy of a PostgreSQL database under random connector setups and DDL", {
  timeout: setupCount * 300_000,
}, async (context) => {
  context.diagnostic(`SAMSA_SEED=${seed}`);
  const [server, others] = await Promise.all([PostgresServer.start(), RedisAndSearchSinks.start()]);
  context.after(() => others.close());
  const admin = server.connect("postgres");
  context.after(() => admin.end({ timeout: 0 }).then(() => server.close()));
  await admin.unsafe("CREATE ROLE reader LOGIN REPLICATION");
  const worker = await (await openConnectFixture(context)).startSamsa();
  for (const [index, setup] of (await fc.sample(setups, { seed, numRuns: setupCount })).entries()) {
    context.diagnostic(JSON.stringify({ ...setup, steps: undefined }));
    for (const name of [`shop${index}`, `shop${index}_copy`]) await admin.unsafe(`CREATE DATABASE ${name}`);
    await copy({ server, others, worker }, `shop${index}`, setup);
  }
});
