/** The rows of SELECT while its topics change, on a node. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, test } from "node:test";
import { bytes, nullable } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import {
  querySortedJsonRows,
  fromBeginningSession as session,
  startTestNodeFixture,
} from "../../../../tools/node-fixture.ts";
import type { ResultRow } from "../../reads/result-row.ts";
import { openSqlService } from "../open-service.ts";

const { brokers, kafka, directory } = await startTestNodeFixture();
const service = await openSqlService({ brokers, stateDirectory: join(directory, "sql"), logger: silentLogger });
const producer = kafka.producer({ key: bytes, value: nullable(bytes) });
after(async () => {
  await producer.close();
  await service[Symbol.asyncDispose]();
});

function write(topic: string, id: number, value: string | null): Promise<unknown> {
  return producer.send(topic, { key: Buffer.from([0, 0, 0, id]), value: value === null ? null : Buffer.from(value) });
}

async function changes(query: string): Promise<ResultRow[]> {
  const result = await service.query(query, session, { signal: new AbortController().signal });
  assert(result.type === "rows");
  const found: ResultRow[] = [];
  for await (const row of result.rows) found.push(row);
  return found;
}

async function recreate(topic: string): Promise<void> {
  const { topics } = kafka.admin();
  await topics.delete([topic]);
  await topics.create([{ name: topic, partitions: 1, replicationFactor: 1 }]);
}

test("a SELECT continues after its topic is deleted and recreated", async () => {
  const create = "CREATE STREAM s (id INT KEY, v INT) WITH (KAFKA_TOPIC='s', PARTITIONS=1, VALUE_FORMAT='JSON');";
  await service.execute(`${create} INSERT INTO s VALUES (1, 1);`, session);
  const pushed = await service.query("SELECT * FROM s EMIT CHANGES;", session, {
    signal: new AbortController().signal,
  });
  assert(pushed.type === "rows");
  const rows = pushed.rows[Symbol.asyncIterator]();
  assert.deepEqual((await rows.next()).value, { columns: [1, 1] });
  for (const id of [2, 3, 4]) {
    await recreate("s");
    await write("s", id, '{"v":2}');
    assert.deepEqual(await querySortedJsonRows(service, "SELECT * FROM s;"), [`[${id},2]`]);
    assert.deepEqual((await rows.next()).value, { columns: [id, 2] });
  }
  await rows.return?.();
});

test("COUNT without GROUP BY counts all rows, including those without a key", async () => {
  await service.execute(
    `CREATE STREAM keyless (v INT) WITH (KAFKA_TOPIC='keyless', PARTITIONS=1, VALUE_FORMAT='JSON');
     INSERT INTO keyless VALUES (5); INSERT INTO keyless VALUES (6);`,
    session,
  );
  assert.deepEqual(await changes("SELECT v FROM keyless EMIT CHANGES LIMIT 2;"), [{ columns: [5] }, { columns: [6] }]);
  const counted = [{ columns: [1, 5] }, { columns: [2, 11] }];
  assert.deepEqual(await changes("SELECT COUNT(*), SUM(v) FROM keyless EMIT CHANGES LIMIT 2;"), counted);
});

test("a query returns a table's tombstone with its key and window", async () => {
  await service.execute(
    `CREATE TABLE t (id INT PRIMARY KEY, v INT) WITH (KAFKA_TOPIC='t', PARTITIONS=1, VALUE_FORMAT='JSON');
     CREATE STREAM sums (id INT KEY, v INT) WITH (KAFKA_TOPIC='sums', PARTITIONS=1, VALUE_FORMAT='JSON');
     INSERT INTO sums (ROWTIME, id, v) VALUES (5, 7, 1); INSERT INTO sums (ROWTIME, id, v) VALUES (6, 7, -1);`,
    session,
  );
  await write("t", 1, '{"v":5}');
  await write("t", 1, null);
  assert.deepEqual(await changes("SELECT v, id, id + 1 FROM t EMIT CHANGES LIMIT 2;"), [
    { columns: [5, 1, 2] },
    { columns: [null, 1, null], isDeletion: true },
  ]);
  const sums =
    "SELECT id, WINDOWSTART, SUM(v) FROM sums WINDOW TUMBLING (SIZE 4 MILLISECONDS) GROUP BY id HAVING SUM(v) > 0 EMIT CHANGES LIMIT 2;";
  assert.deepEqual(await changes(sums), [{ columns: [7, 4, 1] }, { columns: [7, 4, null], isDeletion: true }]);
});

test("a window of a push query counts the rows of a partition that is behind the others", async () => {
  await service.execute(
    "CREATE STREAM tills (id INT KEY, ms BIGINT) WITH (KAFKA_TOPIC='tills', PARTITIONS=2, VALUE_FORMAT='JSON', TIMESTAMP='ms');",
    session,
  );
  const sales = [
    [0, 1],
    [0, 25],
    [0, 3],
    [1, 2],
  ] as const;
  for (const [timestamp, [partition, ms]] of sales.entries())
    await producer.send("tills", { key: Buffer.alloc(4), value: Buffer.from(`{"ms":${ms}}`), partition, timestamp });
  const counts = await changes(
    "SELECT WINDOWSTART, COUNT(*) FROM tills WINDOW TUMBLING (SIZE 10 MILLISECONDS, GRACE PERIOD 0 SECONDS) GROUP BY id EMIT CHANGES LIMIT 3;",
  );
  assert.deepEqual(
    counts.map(({ columns }) => columns.join()),
    ["0,1", "20,1", "0,2"],
  );
});

test("a push query over change events returns each deletion once, with or without its tombstone", async () => {
  await service.execute(
    "CREATE TABLE db (id INT PRIMARY KEY, v INT) WITH (KAFKA_TOPIC='db', PARTITIONS=1, FORMAT='JSON', ENVELOPE='DEBEZIUM');",
    session,
  );
  const send = (id: number, op?: string) => {
    const event = { op, source: {}, before: null, after: op === "c" ? { id, v: 5 } : null };
    const value = op === undefined ? null : Buffer.from(JSON.stringify(event));
    return producer.send("db", { key: Buffer.from(JSON.stringify({ id })), value });
  };
  await Promise.all([send(1, "c"), send(2, "c"), send(1, "d"), send(1), send(2), send(3, "c")]);
  assert.deepEqual((await changes("SELECT * FROM db EMIT CHANGES LIMIT 5;")).slice(2), [
    { columns: [1, null], isDeletion: true },
    { columns: [2, null], isDeletion: true },
    { columns: [3, 5] },
  ]);
});
