/** Which tombstones the sources with `profile=copy` write after a reset of their offsets. All copies follow these. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { BinlogServer } from "./binlog-server.ts";
import { eventually } from "./copied-database.ts";
import { startCopyingNode } from "./migrations/copying-node.ts";
import { MongodbServer } from "./mongodb/mongodb-server.ts";
import { PostgresServer } from "./postgres-server.ts";

const [postgres, mysql, mongo] = await Promise.all([
  PostgresServer.start(),
  BinlogServer.start(),
  MongodbServer.start(),
]);
const connection = await mysql.connect();
const { node, samsa, connector, untilStatus, untilHealthy, inPostgres } = await startCopyingNode(postgres);
await eventually(() => samsa("connect"));
after(async () => {
  await connection.end();
  await node[Symbol.asyncDispose]();
  await Promise.all([postgres.close(), mysql.close(), mongo.close()]);
});

/** Each test has a database and a connector of the same name. The table `items` has the ids from 1. */
interface Source {
  readonly type: string;
  create(name: string, ids: readonly number[]): Promise<{ url: string; topic: string }>;
  /** The connector is stopped. */
  removeUnseen(name: string, id: number): Promise<unknown>;
}

const items = (name: string) => mongo.client.db(name).collection<{ _id: number }>("items");
const table = (ids: readonly number[]): string =>
  `CREATE TABLE items (id int PRIMARY KEY, note text); INSERT INTO items (id) VALUES (${ids.join("), (")})`;

const postgresSource: Source = {
  type: "postgresql",
  async create(name, ids) {
    await inPostgres("postgres", `CREATE DATABASE ${name}`);
    await inPostgres(name, table(ids));
    return { url: postgres.url(name), topic: `${name}.public.items` };
  },
  async removeUnseen(name, id) {
    await eventually(() => inPostgres(name, `SELECT pg_drop_replication_slot('samsa_${name}')`));
    await inPostgres(name, `DELETE FROM items WHERE id = ${id}`);
  },
};

const sources: readonly Source[] = [
  postgresSource,
  {
    type: "mysql",
    async create(name, ids) {
      await connection.query(`CREATE DATABASE ${name}; USE ${name}; ${table(ids)}`);
      return { url: mysql.url(name), topic: `${name}.${name}.items` };
    },
    removeUnseen: (name, id) => connection.query(`DELETE FROM ${name}.items WHERE id = ${id}`),
  },
  {
    type: "mongodb",
    async create(name, ids) {
      await items(name).insertMany(ids.map((_id) => ({ _id })));
      return { url: mongo.url(name), topic: `${name}.${name}.items` };
    },
    removeUnseen: (name, _id) => items(name).deleteOne({ _id }),
  },
];

async function contentOf(topic: string): Promise<{ rows: number; deleted: number[] }> {
  const content = { rows: 0, deleted: [] as number[] };
  await using consumer = node.kafka.consumer({
    topics: topic,
    from: "earliest",
    until: "end",
    isolation: "read_committed",
  });
  for await (const batch of consumer.batches())
    for (const { key, value } of batch)
      if (value === null) content.deleted.push(Number(/\d+(?=\D*$)/.exec(String(key))?.[0]));
      else content.rows++;
  return content;
}

async function stop(name: string): Promise<void> {
  await connector("PUT", `${name}/stop`);
  await untilStatus(name, /STOPPED.*"tasks":\[\]/);
}

const untilFinished = (name: string) =>
  eventually(async () =>
    assert.doesNotMatch(await connector("GET", `${name}/offsets`), /snapshot_completed|last_key|isUnfinished/),
  );

const untilContent = (topic: string, rows: number, deleted: number[]) =>
  eventually(async () => assert.deepEqual(await contentOf(topic), { rows, deleted }));

/** Copies the rows, deletes the second one unseen, and resets the offsets. Returns the topic. */
async function copyAndReset(source: Source, name: string, rows: number, settings = {}, route = ""): Promise<string> {
  const created = await source.create(
    name,
    Array.from({ length: rows }, (_, at) => at + 1),
  );
  const topic = route || created.topic;
  await connector("PUT", `${name}/config`, {
    "connector.class": source.type,
    url: created.url,
    profile: "copy",
    ...settings,
  });
  await eventually(async () => assert((await node.kafka.admin().topics.describe([topic]))[0]?.error === undefined));
  await untilContent(topic, rows, []);
  await untilFinished(name);
  await stop(name);
  await source.removeUnseen(name, 2);
  await connector("DELETE", `${name}/offsets`);
  return topic;
}

for (const source of sources) {
  test(`a reset of ${source.type} deletes only the missing key, after a snapshot that was interrupted`, async () => {
    const [name, rows] = [`${source.type}_large`, 40_000];
    const topic = await copyAndReset(source, name, rows);
    await connector("PUT", `${name}/resume`);
    await eventually(async () => assert.match(await connector("GET", `${name}/offsets`), /samsa_last_key/));
    await stop(name);
    const interrupted = await contentOf(topic);
    assert(interrupted.rows < 2 * rows - 1);
    assert.deepEqual(interrupted.deleted, []);
    await connector("PUT", `${name}/resume`);
    await untilFinished(name);
    await eventually(async () => assert.deepEqual((await contentOf(topic)).deleted, [2]));
    await untilHealthy(name);
    await connector("DELETE", name);
  });

  for (const skipped of ["d", "t"])
    test(`a reset of ${source.type} with skipped.operations=${skipped} deletes nothing, and says so`, async () => {
      const name = `${source.type}_${skipped}`;
      const topic = await copyAndReset(source, name, 3, { "skipped.operations": skipped });
      await connector("PUT", `${name}/resume`);
      await untilContent(topic, 5, []);
      await untilFinished(name);
      await untilStatus(name, /copies (?:can|may) keep/);
      assert.deepEqual((await contentOf(topic)).deleted, []);
      await connector("DELETE", name);
    });
}

test("a reset deletes the missing key in the topic to which a transform routes the table", async () => {
  const route = {
    transforms: "route",
    "transforms.route.type": "org.apache.kafka.connect.transforms.RegexRouter",
    "transforms.route.regex": ".*",
    "transforms.route.replacement": "moved",
  };
  await copyAndReset(postgresSource, "routed", 3, route, "moved");
  await connector("PUT", "routed/resume");
  await untilContent("moved", 5, [2]);
});

test("a reset deletes nothing if the topic refuses a row of the snapshot, and says so", async () => {
  const topic = await copyAndReset(postgresSource, "refused", 3, {
    "topic.creation.default.max.message.bytes": "9000",
  });
  await inPostgres("refused", "UPDATE items SET note = repeat('x', 20000) WHERE id = 1");
  await connector("PUT", "refused/resume");
  await untilStatus("refused", /keep deleted rows of public.items .* were refused/);
  assert.deepEqual((await contentOf(topic)).deleted, []);
});
