/** Persistent queries over change events that omit unchanged large values. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import { defaultUnavailablePlaceholder } from "@samsa/values";
import {
  fromBeginningSession,
  querySortedJsonRows,
  startTestNodeFixture,
  waitUntil,
} from "../../../tools/node-fixture.ts";
import { openSqlService } from "../../service/open-service.ts";

const { brokers, kafka, directory } = await startTestNodeFixture();

test("a persistent query reports its table's topic only if that is compacted and has a placeholder", async () => {
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
  await using service = await openSqlService({ brokers, stateDirectory: directory, logger });
  const producer = kafka.producer();
  for (const [name, policy, last] of [
    ["retained", "delete", defaultUnavailablePlaceholder],
    ["complete", "compact", "long"],
    ["compacted", "compact", defaultUnavailablePlaceholder],
  ] as const) {
    await kafka.admin().topics.create([{ name, partitions: 1, configs: { "cleanup.policy": policy } }]);
    for (const [n, body] of ["long", last].entries()) {
      const value = JSON.stringify({ op: "u", source: {}, before: null, after: { id: 1, n, body } });
      await producer.send(name, { key: '{"id":1}', value });
    }
    await service.execute(
      `CREATE TABLE ${name} (id INT PRIMARY KEY, n INT, body VARCHAR) WITH (KAFKA_TOPIC='${name}', FORMAT='JSON', ENVELOPE='DEBEZIUM');
       CREATE TABLE ${name}_copy AS SELECT * FROM ${name};`,
      fromBeginningSession,
    );
    await waitUntil(
      async () => String(await querySortedJsonRows(service, `SELECT * FROM ${name}_copy;`)) === '[1,1,"long"]',
    );
  }
  const reports = () => warnings.filter((warning) => warning.includes("outdated"));
  await waitUntil(async () => reports().length > 0);
  assert.match(reports().join("\n"), /^CTAS_COMPACTED_COPY.*REPLICA IDENTITY FULL.*$/);
});
