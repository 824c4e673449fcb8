/** Queries on a node with more data than their memory, and while their table is being restored. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, test } from "node:test";
import { silentLogger } from "@samsa/env";
import {
  querySortedJsonRows,
  fromBeginningSession as session,
  startTestNodeFixture,
  waitUntil,
} from "../../../tools/node-fixture.ts";
import { openSqlService } from "../service/open-service.ts";
import type { SqlService } from "../service/sql-service.ts";
import type { ResultRow } from "./result-row.ts";

const { brokers, kafka, directory } = await startTestNodeFixture();
const common = { brokers, logger: silentLogger, metadataAgeMsMax: 200 };
const service = await openSqlService({ ...common, stateDirectory: join(directory, "sql"), queryBytesMax: 6_000_000 });
after(() => service[Symbol.asyncDispose]());

const rowCount = 30_000;
const note = "n".repeat(200);
const columns = "note VARCHAR) WITH (KAFKA_TOPIC='rows', PARTITIONS=1, VALUE_FORMAT='JSON');";
await service.execute(
  `CREATE TABLE t (id VARCHAR PRIMARY KEY, ${columns} CREATE STREAM s (id VARCHAR KEY, ${columns}`,
  session,
);
const producer = kafka.producer();
for (let id = 0; id < rowCount; id++) producer.send("rows", { key: `${id}`, value: JSON.stringify({ note }) });
await producer.flush();

async function rowsOf(text: string, server = service, properties = session.properties) {
  const result = await server.query(text, { ...session, properties }, { signal: new AbortController().signal });
  assert(result.type === "rows");
  return result.rows[Symbol.asyncIterator]() as AsyncIterator<ResultRow, undefined>;
}

test("a query that needs more than the server's memory fails, and frees it", async () => {
  for (const query of [
    "SELECT * FROM t;",
    "SELECT id, LATEST_BY_OFFSET(note) FROM s GROUP BY id;",
    "SELECT * FROM s ORDER BY id;",
    "SELECT * FROM s a JOIN t b ON a.id = b.id;",
    "SELECT id, LATEST_BY_OFFSET(note) FROM s GROUP BY id HAVING COUNT(*) > 1 EMIT CHANGES;",
  ])
    await assert.rejects(querySortedJsonRows(service, query), { retriable: false, message: /limit of 6 MiB/ }, query);
  assert.deepEqual(await querySortedJsonRows(service, "SELECT COUNT(*) FROM s;"), [`[${rowCount}]`]);
});

test("a lookup in a table without a store needs memory only for its keys", async () => {
  const rows = await querySortedJsonRows(service, "SELECT id FROM t WHERE id IN ('5', '29999', 'none');");
  assert.deepEqual(rows, ['["29999"]', '["5"]']);
});

test("all queries share the memory, so one can fail with a retriable error while another runs", async () => {
  const query = "SELECT * FROM s WHERE ROWOFFSET < 8000 ORDER BY id;";
  const first = await rowsOf(query);
  await first.next();
  await assert.rejects(querySortedJsonRows(service, query), { retriable: true, message: /Try again later/ });
  await first.return?.();
  assert.equal((await querySortedJsonRows(service, query)).length, 8000);
});

test("a push query reads an added partition from its start", async () => {
  const create = "CREATE STREAM growing (n INT) WITH (KAFKA_TOPIC='growing', PARTITIONS=1, VALUE_FORMAT='JSON');";
  await service.execute(`${create} INSERT INTO growing VALUES (1);`, session);
  const rows = await rowsOf("SELECT * FROM growing EMIT CHANGES;");
  assert.deepEqual((await rows.next()).value?.columns, [1]);
  await kafka.admin().topics.addPartitions([{ name: "growing", partitions: 2 }]);
  await producer.send("growing", { value: '{"n":2}', partition: 1 });
  assert.deepEqual((await rows.next()).value?.columns, [2]);
  await rows.return?.();
});

test("an inserted row can be as large as its topic allows", async () => {
  const configs = { "max.message.bytes": "3000000" };
  await kafka.admin().topics.create([{ name: "documents", partitions: 1, configs }]);
  await service.execute("CREATE STREAM d (body VARCHAR) WITH (KAFKA_TOPIC='documents', VALUE_FORMAT='JSON');", session);
  const inserter = await service.inserter("d");
  await inserter.insert({ body: "x".repeat(2_000_000) });
  await assert.rejects(inserter.insert({ body: "x".repeat(4_000_000) }), { code: "MESSAGE_TOO_LARGE" });
  assert.deepEqual(await querySortedJsonRows(service, "SELECT LEN(body) FROM d;"), ["[2000000]"]);
});

test("a lookup waits while its table is being restored, and a forwarded one fails with the progress", async () => {
  const open = (name: string): Promise<SqlService> =>
    openSqlService({ ...common, serviceId: "restoring", stateDirectory: join(directory, name) });
  const lookup = "SELECT id FROM copy WHERE id = '5';";
  {
    await using first = await open("first");
    await first.execute(`CREATE SOURCE TABLE copy (id VARCHAR PRIMARY KEY, ${columns}`, session);
    await waitUntil(
      async () => [...first.runningQueries.values()][0]?.application?.taskPositions[0]?.position === rowCount,
    );
  }
  // From now on only the store has this row.
  await kafka.admin().configs.alter([{ type: "topic", name: "rows", set: { "cleanup.policy": "delete" } }]);
  await kafka.admin().records.delete([{ topic: "rows", partition: 0, offset: 10 }]);
  const changelog = (await kafka.admin().topics.list()).find(({ name }) => name.endsWith("-changelog"))?.name ?? "";
  // A restore waits for open transactions.
  const [isOpen, mayEnd] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const writing = kafka.producer({ transactionalId: "writer" }).transaction(async (transaction) => {
    await transaction.send(changelog, { key: "none", value: null });
    isOpen.resolve();
    await mayEnd.promise;
  });
  await isOpen.promise;
  await using second = await open("second");
  const waitingRows = querySortedJsonRows(second, lookup);
  const forwarded = new Map([["request.ksql.query.pull.skip.forwarding", "true"]]);
  await waitUntil(async () => {
    const error = await (await rowsOf(lookup, second, forwarded)).next().catch((failure) => failure);
    assert.equal(error.retriable, true);
    return /^The table COPY is not available yet: 30000 of 3000\d records are restored/.test(error.message);
  });
  mayEnd.resolve();
  await writing;
  assert.deepEqual(await waitingRows, ['["5"]']);
});
