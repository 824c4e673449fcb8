/** The property COMPRESSION of a view. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { testSeed } from "@samsa/env/seeds";
import { readWholeTopic } from "../streams/read-whole.ts";
import { WritingServers } from "./writing-servers.ts";

const rows = 500;
const query = "SELECT id, n, 'a text that all rows repeat' AS note FROM accounts";

async function bytesOf(servers: WritingServers, topic: string): Promise<number> {
  const [broker] = await servers.client().admin().logDirs.describe();
  const replicas = broker?.directories?.flatMap((directory) => directory.replicas ?? []) ?? [];
  return replicas.reduce((sum, replica) => sum + (replica.topic === topic ? replica.sizeInBytes : 0), 0);
}

for (const stored of [false, true])
  test(`a view with COMPRESSION writes the same records in half the bytes, also after a replacement (STORED = ${stored})`, () => {
    const servers = new WritingServers(testSeed);
    return servers.play(async () => {
      const codecs = ["lz4", "gzip", "snappy", "zstd"];
      await servers.define(
        `CREATE TABLE accounts (id int PRIMARY KEY, n int) WITH (STORED = ${stored})`,
        `CREATE MATERIALIZED VIEW plain AS ${query}`,
        ...codecs.map((codec) => `CREATE MATERIALIZED VIEW ${codec} WITH (COMPRESSION = '${codec}') AS ${query}`),
      );
      const sql = servers.connect("one");
      const views = ["plain", ...codecs];
      /** Returns the views that have appended less than half of the most. */
      async function compressedViewsOf(statement: string): Promise<string[]> {
        const measure = (): Promise<number[]> => Promise.all(views.map((view) => bytesOf(servers, view)));
        const before = await measure();
        await sql(statement);
        for (const view of views) await sql(`SELECT count(*) FROM ${view}`);
        const appended = (await measure()).map((bytes, index) => bytes - (before[index] ?? 0));
        return views.filter((_, index) => 2 * (appended[index] ?? 0) < Math.max(...appended));
      }
      assert.deepEqual(
        await compressedViewsOf(`INSERT INTO accounts SELECT i, 1 FROM generate_series(1, ${rows}) i`),
        codecs,
      );
      const valuesIn = async (topic: string): Promise<string[]> =>
        (await readWholeTopic(servers.client(), topic)).map(({ value }) => `${value}`).sort();
      assert.equal((await valuesIn("plain")).length, rows);
      for (const codec of codecs) assert.deepEqual(await valuesIn(codec), await valuesIn("plain"));

      await servers.define(
        `CREATE OR REPLACE MATERIALIZED VIEW plain WITH (COMPRESSION = ' LZ4') AS ${query}`,
        `CREATE OR REPLACE MATERIALIZED VIEW lz4 WITH (COMPRESSION = 'none') AS ${query}`,
        `CREATE OR REPLACE MATERIALIZED VIEW gzip AS ${query} WHERE n > 0`,
        "REFRESH MATERIALIZED VIEW snappy",
      );
      assert.deepEqual(await compressedViewsOf("UPDATE accounts SET n = 2"), ["plain", "gzip", "snappy", "zstd"]);
      await assert.rejects(
        servers.define(`CREATE MATERIALIZED VIEW other WITH (COMPRESSION = 'brotli') AS ${query}`),
        /COMPRESSION must be 'LZ4' or 'ZSTD' or 'GZIP' or 'SNAPPY' or 'NONE'/,
      );
    });
  });
