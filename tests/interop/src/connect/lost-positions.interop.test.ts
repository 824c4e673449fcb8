/** A copy whose position has expired takes a snapshot by itself. An archive, and a copy of another database, fail. */
import assert from "node:assert/strict";
import { after, describe, test } from "node:test";
import { Deadline, parseSourceProgressTopic, SourceBoundaries } from "@samsa/client/internals";
import { silentLogger } from "@samsa/env";
import type { RowDataPacket } from "mysql2/promise";
import { BinlogServer, flavor } from "./binlog-server.ts";
import { eventuallyEquals } from "./conditions.ts";
import { eventually } from "./copied-database.ts";
import { startCopyingNode } from "./migrations/copying-node.ts";
import { MongodbServer } from "./mongodb/mongodb-server.ts";
import { PostgresServer } from "./postgres-server.ts";
import { readTopicValues } from "./topic-values.ts";

const [postgres, mysql, mongo] = await Promise.all([
  PostgresServer.start(),
  BinlogServer.start(),
  MongodbServer.start({ oplogMegabytes: 1 }),
]);
const connection = await mysql.connect();
const { node, samsa, connector, untilStatus, untilHealthy, inPostgres } = await startCopyingNode(postgres);
await eventually(() => samsa("connect"));
const boundaries = new SourceBoundaries(node.kafka, { logger: silentLogger, changed() {} });
after(async () => {
  boundaries.close();
  await connection.end();
  await node[Symbol.asyncDispose]();
  await Promise.all([postgres.close(), mysql.close(), mongo.close()]);
});

/** Each test has a database and a connector of the same name. The table `items` begins with the ids 1 and 2. */
interface Source {
  readonly type: string;
  create(name: string): Promise<{ url: string; topic: string }>;
  /** Replaces the id 2 by 3, and then removes that change from the log. The connector is stopped. */
  expire(name: string): Promise<void>;
}

/** The problem of the whole source must also end for tables without rows or without a key. */
const tables = `CREATE TABLE items (id int PRIMARY KEY); INSERT INTO items VALUES (1), (2);
  CREATE TABLE unused (id int PRIMARY KEY); CREATE TABLE silent (n int); CREATE TABLE log (n int); INSERT INTO log VALUES (1);`;

const dropSlot = (name: string) =>
  eventually(() => inPostgres(name, `SELECT pg_drop_replication_slot('samsa_${name}')`));

const postgresSource: Source = {
  type: "postgresql",
  async create(name) {
    await inPostgres("postgres", `CREATE DATABASE ${name}`);
    await inPostgres(name, `${tables} ALTER TABLE silent REPLICA IDENTITY FULL; ALTER TABLE log REPLICA IDENTITY FULL`);
    return { url: postgres.url(name), topic: `${name}.public.items` };
  },
  async expire(name) {
    await dropSlot(name);
    await inPostgres(name, "UPDATE items SET id = 3 WHERE id = 2");
  },
};

const binlogSource: Source = {
  type: flavor,
  async create(name) {
    await connection.query(`CREATE DATABASE ${name}; USE ${name}; ${tables}`);
    return { url: mysql.url(name), topic: `${name}.${name}.items` };
  },
  async expire(name) {
    await connection.query(`UPDATE ${name}.items SET id = 3 WHERE id = 2; FLUSH BINARY LOGS`);
    await eventuallyEquals(async () => {
      const [files] = await connection.query<RowDataPacket[]>("SHOW BINARY LOGS");
      await connection.query(`PURGE BINARY LOGS TO '${files.at(-1)?.Log_name}'`);
      return files.length;
    }, 1);
  },
};

const items = (name: string) => mongo.client.db(name).collection<{ _id: number }>("items");

const mongoSource: Source = {
  type: "mongodb",
  async create(name) {
    await items(name).insertMany([{ _id: 1 }, { _id: 2 }]);
    return { url: mongo.url(name), topic: `${name}.${name}.items` };
  },
  async expire(name) {
    await items(name).deleteOne({ _id: 2 });
    await items(name).insertOne({ _id: 3 });
    const oplog = mongo.client.db("local").collection("oplog.rs");
    const filler = mongo.client.db("filler").collection("texts");
    await eventuallyEquals(async () => {
      await filler.insertOne({ text: "x".repeat(2_000_000) });
      // Only a checkpoint lets the server cut its oplog.
      await mongo.client.db("admin").command({ fsync: 1 });
      return await oplog.countDocuments({ ns: `${name}.items` }).catch(String);
    }, 0);
  },
};

/** The sorted ids of the topic's records, with a minus for a tombstone. */
async function idsOf(topic: string): Promise<string> {
  if ((await node.kafka.admin().topics.describe([topic]))[0]?.error !== undefined) return "";
  const ids: string[] = [];
  await using consumer = node.kafka.consumer({ topics: topic, from: "earliest", until: "end" });
  for await (const { key, value } of consumer) ids.push(`${value ? "" : "-"}${/\d+(?=\D*$)/.exec(String(key))}`);
  return ids.sort().join(" ");
}

async function progressOf(name: string): Promise<string> {
  const topics = await node.kafka.admin().topics.list();
  const own = topics.find((each) => parseSourceProgressTopic(each.name)?.topicPrefix === name);
  return readTopicValues(node.kafka, own?.name ?? "");
}

/** Returns the topic of `items`. */
async function copyAndStop(source: Source, name: string, settings = {}): Promise<string> {
  const { url, topic } = await source.create(name);
  await connector("PUT", `${name}/config`, { "connector.class": source.type, url, ...settings });
  await eventuallyEquals(() => idsOf(topic), "1 2");
  await boundaries.fresh([topic], new Deadline(node.kafka.cluster.world.clock, 60_000));
  await connector("PUT", `${name}/stop`);
  await untilStatus(name, /STOPPED.*"tasks":\[\]/);
  return topic;
}

async function assertFails(name: string, topic: string, reason: RegExp): Promise<void> {
  await connector("PUT", `${name}/resume`);
  await untilStatus(name, new RegExp(`FAILED.*${reason.source}`));
  assert.equal(await idsOf(topic), "1 2");
  await connector("DELETE", name);
}

describe("a lost position", { concurrency: true }, () => {
  for (const source of [postgresSource, binlogSource, mongoSource])
    describe(source.type, { concurrency: false }, () => {
      test("a copy takes one snapshot, and its readers have a fault until that has ended", async () => {
        const name = `${source.type}_copy`;
        const topic = await copyAndStop(source, name);
        await source.expire(name);
        await connector("PUT", `${name}/resume`);
        await eventuallyEquals(() => idsOf(topic), "-2 1 1 2 3");
        await untilHealthy(name);
        assert.match(await progressOf(name), /changes-missing[^"]*again by itself/);
        await eventuallyEquals(
          async () => (await boundaries.latest(new Map([[topic, []]]))).get(topic)?.fault,
          undefined,
        );
        assert.equal(await idsOf(topic), "-2 1 1 2 3");
        await connector("DELETE", name);
      });

      test("an archive fails, also with the profile copy", async () => {
        const name = `${source.type}_archive`;
        const topic = await copyAndStop(source, name, { profile: "copy", "skipped.operations": "d" });
        await source.expire(name);
        await assertFails(name, topic, /(?:no longer has|was dropped)/);
      });
    });

  test("a copy of PostgreSQL fails if its database was created again", async () => {
    const topic = await copyAndStop(postgresSource, "recreated");
    await dropSlot("recreated");
    await inPostgres("postgres", "DROP DATABASE recreated WITH (FORCE)");
    await postgresSource.create("recreated");
    await assertFails("recreated", topic, /another server or database/);
  });

  test("a copy of PostgreSQL fails if its publication is gone too, which may have had column lists", async () => {
    const topic = await copyAndStop(postgresSource, "unpublished");
    await dropSlot("unpublished");
    await inPostgres("unpublished", "DROP PUBLICATION samsa_unpublished");
    await assertFails("unpublished", topic, /was dropped/);
  });

  test("a copy of PostgreSQL fails with another slot.name, because its earlier slot would stay", async () => {
    const topic = await copyAndStop(postgresSource, "renamed");
    const config = JSON.parse(await connector("GET", "renamed/config"));
    await connector("PUT", "renamed/config", { ...config, "slot.name": "other" });
    await assertFails("renamed", topic, /slot other was dropped/);
  });
});
