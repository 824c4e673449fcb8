/** Joins over topics whose producer has another partitioner, as librdkafka has by default. */
import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { Kafka } from "@samsa/client";
import { murmur2PartitionForKey } from "@samsa/client/internals";
import { silentLogger } from "@samsa/env";
import { startNode } from "samsa";
import { openSql } from "../serving/program/open-sql.ts";

const node = await startNode({
  properties: { "group.streams.heartbeat.interval.ms": "100", "group.streams.min.heartbeat.interval.ms": "100" },
});
const stateDirectory = await mkdtemp(join(tmpdir(), "samsa-sql-"));
const kafka = new Kafka({ brokers: node.bootstrapServers });
const service = await openSql({
  brokers: node.bootstrapServers,
  stateDirectory,
  logger: silentLogger,
  dialect: "ksqldb",
});
const db = service.with({ properties: { "auto.offset.reset": "earliest" } });
after(async () => {
  await db[Symbol.asyncDispose]();
  await kafka.close();
  await node.stop();
  await rm(stateDirectory, { recursive: true, force: true });
});

const run = (text: string) => db.run([text] as never);

// All records are in one partition. It is that of murmur2 only for the last key.
const partitionOf = (key: string): number => murmur2PartitionForKey(Buffer.from(key), 2);
const partition = partitionOf("last");
const misplaced = [..."abcdefgh"].find((key) => partitionOf(key) !== partition);
for (const [topic, kind, format] of [
  ["t", "TABLE", "KAFKA"],
  ["u", "TABLE", "KAFKA"],
  ["j", "TABLE", "JSON"],
  ["s", "STREAM", "KAFKA"],
] as const) {
  await run(`CREATE ${kind} ${topic} (id VARCHAR ${kind === "TABLE" ? "PRIMARY" : ""} KEY, other VARCHAR)
    WITH (KAFKA_TOPIC='${topic}', PARTITIONS=2, KEY_FORMAT='${format}', VALUE_FORMAT='JSON');`);
  for (const id of [misplaced, "last"]) {
    const key = format === "JSON" ? `"${id}"` : `${id}`;
    await kafka.producer().send(topic, { key, value: `{"other":"${id}"}`, partition });
  }
}

for (const [name, kind, from, topic] of [
  ["by_value", "STREAM", "s a JOIN t b ON a.other = b.id", "t"],
  ["by_foreign_key", "TABLE", "u a JOIN t b ON a.other = b.id", "t"],
  ["across_formats", "TABLE", "u a JOIN j b ON a.id = b.id", "u"],
  ["of_streams", "STREAM", "s a JOIN s b WITHIN 1 HOUR ON a.id = b.other", "s"],
  ["by_key", "TABLE", "u a JOIN t b ON a.id = b.id", undefined],
] as const)
  test(`${from} reports ${topic === undefined ? "nothing for" : `in ${topic}`} a key of another partitioner`, async () => {
    await run(`CREATE ${kind} ${name} AS SELECT * FROM ${from};`);
    for await (const _row of db.query([`SELECT * FROM ${name} WHERE b_other = 'last' EMIT CHANGES;`] as never)) break;
    const [result] = await run(`DESCRIBE ${name};`);
    assert.deepEqual(
      result?.warnings.map(({ message }) => /a record of (\w+).*murmur2/.exec(message)?.[1]),
      topic === undefined ? [] : [topic],
    );
  });

test("windowed sources with several partitions are joined although their key formats differ", async () => {
  const ids = [..."abcdefgh"];
  await run("CREATE STREAM w (id VARCHAR KEY, n INT) WITH (KAFKA_TOPIC='w', PARTITIONS=2, VALUE_FORMAT='JSON');");
  for (const id of ids) await run(`INSERT INTO w (ROWTIME, id, n) VALUES (1, '${id}', 1);`);
  for (const format of ["kafka", "json", "protobuf_nosr"]) {
    const topic = `KAFKA_TOPIC='${format}', KEY_FORMAT='${format}', VALUE_FORMAT='JSON'`;
    await run(`CREATE TABLE t_${format} WITH (${topic}) AS SELECT id, SUM(n) n FROM w WINDOW TUMBLING (SIZE 1 HOUR) GROUP BY id;
      CREATE STREAM s_${format} (id VARCHAR KEY, n INT) WITH (${topic}, WINDOW_TYPE='TUMBLING', WINDOW_SIZE='1 HOUR');`);
  }
  for (const format of ["kafka", "protobuf_nosr"])
    for (const [kind, from] of [
      ["STREAM", `s_json a JOIN s_${format} b WITHIN 1 HOUR`],
      ["TABLE", `t_json a JOIN t_${format} b`],
    ]) {
      await run(`CREATE ${kind} ${kind}_${format} AS SELECT a.id, b.n FROM ${from} ON a.id = b.id;`);
      const query = `SELECT a_id FROM ${kind}_${format} EMIT CHANGES LIMIT ${ids.length};`;
      const rows = db.with({ signal: AbortSignal.timeout(20_000) }).query<{ A_ID: string }>([query] as never);
      const found: string[] = [];
      for await (const { A_ID } of rows) found.push(A_ID);
      assert.deepEqual(found.sort(), ids, String(from));
    }
});

test("a join of three windowed sources does not repartition the result of its first join", async () => {
  for (const format of ["kafka", "json"])
    await run(`CREATE STREAM visits_${format} (id VARCHAR KEY, n INT) WITH (KAFKA_TOPIC='visits_${format}', PARTITIONS=1,
      KEY_FORMAT='${format}', VALUE_FORMAT='JSON', WINDOW_TYPE='SESSION');`);
  const explained =
    await run(`EXPLAIN SELECT a.id, b.n FROM visits_kafka a JOIN visits_json b WITHIN 1 HOUR ON a.id = b.id
    JOIN visits_kafka c WITHIN 1 HOUR ON a.id = c.id EMIT CHANGES;`);
  const topics = new Set(JSON.stringify(explained).match(/KSTREAM[\w-]+-repartition/g));
  assert.equal(topics.size, 1);
});

test("a join that repartitions neither side reports topics with different partitioners", async () => {
  await run(`CREATE TABLE own (id VARCHAR PRIMARY KEY, n INT) WITH (KAFKA_TOPIC='own', PARTITIONS=2, VALUE_FORMAT='JSON');
    INSERT INTO own VALUES ('${misplaced}', 1);
    CREATE TABLE mixed AS SELECT * FROM own a FULL JOIN t b ON a.id = b.id;`);
  for await (const _row of db.query`SELECT * FROM mixed EMIT CHANGES LIMIT 3;`);
  const [result] = await run("DESCRIBE mixed;");
  assert.match(result?.warnings[0]?.message ?? "", /partitioned differently/);
});
