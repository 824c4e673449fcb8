/** What only brokers and running queries know: DESCRIBE EXTENDED, SHOW TOPICS, PRINT and ASSERT TOPIC with a node. */
import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { startNode } from "samsa";
import { Sql } from "../../program/open-sql.ts";
import type { Session } from "../engine.ts";
import type { Entity } from "../entities.ts";
import { openSqlService } from "../open-service.ts";
import type { SqlService } from "../sql-service.ts";

const session: Session = { properties: new Map([["auto.offset.reset", "earliest"]]), variables: new Map() };

async function only(service: SqlService, statement: string): Promise<Entity> {
  const [entity] = await service.execute(statement, session);
  assert(entity !== undefined);
  return entity;
}

async function linesOf(service: SqlService, statement: string): Promise<string[]> {
  const result = await service.query(statement, session, { signal: new AbortController().signal });
  assert(result.type === "lines");
  const lines: string[] = [];
  for await (const line of result.lines) lines.push(line);
  return lines;
}

test("SHOW and DESCRIBE report the topics and queries of a running node", async () => {
  const stateDirectory = await mkdtemp(join(tmpdir(), "samsa-sql-"));
  const node = await startNode({
    properties: {
      "group.streams.initial.rebalance.delay.ms": "0",
      "group.streams.assignment.interval.ms": "0",
      "group.streams.heartbeat.interval.ms": "100",
      "group.streams.min.heartbeat.interval.ms": "100",
    },
  });
  const kafka = new Kafka({ brokers: node.bootstrapServers });
  try {
    await using service = await openSqlService({
      brokers: node.bootstrapServers,
      stateDirectory,
      logger: silentLogger,
    });
    await service.execute(
      `CREATE STREAM orders (id INT KEY, city VARCHAR) WITH (KAFKA_TOPIC = 'orders', VALUE_FORMAT = 'JSON', PARTITIONS = 1);
       CREATE STREAM copies AS SELECT * FROM orders;`,
      session,
    );
    await kafka.producer().send("orders", { key: "\0\0\0\x07", value: "\x1b]0;no JSON\x07", timestamp: 0 });
    await service.execute("INSERT INTO orders (ROWTIME, id, city) VALUES (1, 8, 'Oslo');", session);
    const push = await service.query("SELECT * FROM copies EMIT CHANGES LIMIT 1;", session, {
      signal: new AbortController().signal,
    });
    assert(push.type === "rows");
    // The first row has been processed when the second one arrives.
    for await (const { columns } of push.rows) {
      assert.deepEqual(columns, [8, "Oslo"]);
      const queries = await only(service, "SHOW QUERIES;");
      assert(queries["@type"] === "queries");
      assert.deepEqual(
        queries.queries.map(({ queryType, state }) => [queryType, state]),
        [
          ["PERSISTENT", "RUNNING"],
          ["PUSH", "RUNNING"],
        ],
      );
    }

    const endless = await service.query("SELECT * FROM copies EMIT CHANGES;", session, {
      signal: new AbortController().signal,
    });
    assert(endless.type === "rows");
    for await (const _ of endless.rows) await service.execute(`TERMINATE ${endless.queryId};`, session);

    const described = await only(service, "DESCRIBE orders EXTENDED;");
    assert(described["@type"] === "sourceDescription");
    const { partitions, replication, statistics, errorStats } = described.sourceDescription ?? {};
    assert.deepEqual([partitions, replication], [1, 1]);
    assert.match(
      statistics ?? "",
      /total-messages: 2 +last-message: 1970-01-01T00:00:00.001Z\nlag of CSAS_COPIES_1: \d/,
    );
    assert.match(errorStats ?? "", /^failed-messages: 1 .*\n.*CSAS_COPIES_1, reading a record of orders: /);

    const topics = await only(service, "SHOW TOPICS EXTENDED;");
    assert(topics["@type"] === "kafka_topics_extended");
    assert.deepEqual(topics.topics, [
      { name: "COPIES", replicaInfo: [1], consumerCount: 0, consumerGroupCount: 0 },
      { name: "orders", replicaInfo: [1], consumerCount: 1, consumerGroupCount: 1 },
    ]);

    assert.deepEqual(await linesOf(service, "PRINT orders FROM BEGINNING LIMIT 2;"), [
      "Key format: KAFKA_INT",
      "Value format: KAFKA_STRING",
      "rowtime: 1970/01/01 00:00:00.000 Z, key: 7, value: \\u001b]0;no JSON\\u0007, partition: 0",
      'rowtime: 1970/01/01 00:00:00.001 Z, key: 8, value: {"CITY":"Oslo"}, partition: 0',
    ]);
    const printed: string[] = [];
    for await (const line of new Sql(service, {}).print("orders", { from: "earliest", limit: 1 })) printed.push(line);
    assert.equal(printed.length, 3);
    await assert.rejects(linesOf(service, "PRINT ORDERS;"), /Topic ORDERS does not exist. Did you mean orders\?/);

    const there = await only(service, "ASSERT TOPIC orders WITH (PARTITIONS = 1, REPLICAS = 1);");
    assert.equal(there["@type"], "assert_topic");
    const short = "TIMEOUT 1 MILLISECOND;";
    await assert.rejects(
      only(service, `ASSERT TOPIC orders WITH (PARTITIONS = 2) ${short}`),
      /has 1 partitions, not 2/,
    );
    await assert.rejects(only(service, `ASSERT NOT EXISTS TOPIC orders ${short}`), /Topic orders exists/);
  } finally {
    await kafka.close();
    await node.stop();
    await rm(stateDirectory, { recursive: true, force: true });
  }
});
