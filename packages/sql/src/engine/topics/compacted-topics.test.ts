/** Queries over change events that omit unchanged large values. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Kafka, KafkaError } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { defaultUnavailablePlaceholder } from "@samsa/values";
import {
  fromBeginningSession,
  querySortedJsonRows,
  startTestNodeFixture,
  waitUntil,
} from "../../../tools/node-fixture.ts";
import { openSqlService } from "../../serving/service/open-service.ts";
import { createCompactionCheck } from "./compacted-topics.ts";

const { brokers, kafka, directory } = await startTestNodeFixture();

test("persistent, pull and push queries report their table's compacted topic once that has a placeholder", async () => {
  const warnings: string[] = [];
  const reports = () => warnings.filter((warning) => warning.includes("outdated"));
  const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
  await using service = await openSqlService({ brokers, stateDirectory: directory, logger });
  await kafka.admin().topics.create([{ name: "posts", partitions: 1, configs: { "cleanup.policy": "compact" } }]);
  await service.execute(
    `CREATE TABLE posts (id INT PRIMARY KEY, n INT, body VARCHAR) WITH (KAFKA_TOPIC='posts', FORMAT='JSON', ENVELOPE='DEBEZIUM');
     CREATE TABLE copied AS SELECT * FROM posts;`,
    fromBeginningSession,
  );
  const producer = kafka.producer();
  for (const [n, body] of ["long", "long", defaultUnavailablePlaceholder].entries()) {
    assert.deepEqual(reports(), []);
    const value = JSON.stringify({ op: "u", source: {}, before: null, after: { id: 1, n, body } });
    await producer.send("posts", { key: '{"id":1}', value });
    await waitUntil(
      async () => String(await querySortedJsonRows(service, "SELECT * FROM copied;")) === `[1,${n},"long"]`,
    );
  }
  await waitUntil(async () => reports().length > 0);
  assert.match(reports().join("\n"), /^CTAS_COPIED.*REPLICA IDENTITY FULL.*$/);
  for (const text of ["SELECT * FROM posts;", "SELECT * FROM posts EMIT CHANGES LIMIT 3;"]) {
    warnings.length = 0;
    await querySortedJsonRows(service, text);
    assert.equal(reports().length, 1, text);
  }
});

test("the compaction check reports a topic only if its cleanup.policy has compact", async () => {
  for (const value of ["delete", "compact,delete"]) {
    const admin = () => ({ configs: { describe: async () => [{ configs: [{ value }] }] } });
    const reports: unknown[] = [];
    await createCompactionCheck(
      { admin, cluster: kafka.cluster } as unknown as Kafka,
      (each) => void reports.push(each),
    )("posts");
    assert.equal(reports.length, value === "delete" ? 0 : 1, value);
  }
});

test("the compaction check reports a failed lookup of the settings unless it lacks the permission", async () => {
  for (const code of ["REQUEST_TIMED_OUT", "TOPIC_AUTHORIZATION_FAILED"] as const) {
    const error = new KafkaError(code, "failed");
    for (const describe of [async () => [{ error }], () => Promise.reject(error)]) {
      const failing = { admin: () => ({ configs: { describe } }), cluster: kafka.cluster } as unknown as Kafka;
      const reports: unknown[] = [];
      await createCompactionCheck(failing, (each) => void reports.push(each))("posts");
      assert.equal(reports.length, code === "REQUEST_TIMED_OUT" ? 1 : 0, code);
    }
  }
});
