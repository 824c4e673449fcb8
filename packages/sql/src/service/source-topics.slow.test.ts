/** The topics that queries create. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import { fromBeginningSession, startTestNodeFixture } from "../../tools/node-fixture.ts";
import { openSqlService } from "./open-service.ts";

const { brokers, kafka, directory } = await startTestNodeFixture();

test("a windowed table's topic deletes only with a stated retention, and a daily window without grace warns", async () => {
  await using service = await openSqlService({ brokers, stateDirectory: directory, logger: silentLogger });
  await service.execute(
    "CREATE STREAM v (k INT KEY, n INT) WITH (KAFKA_TOPIC='v', FORMAT='JSON', PARTITIONS=1);",
    fromBeginningSession,
  );
  const kept = "WINDOW TUMBLING (SIZE 1 DAY, RETENTION 2 DAYS, GRACE PERIOD 1 HOUR)";
  const cases = [
    ["", "WINDOW TUMBLING (SIZE 1 HOUR)", "compact 604800000", 0],
    ["", "WINDOW TUMBLING (SIZE 1 DAY)", "compact 604800000", 1],
    ["", kept, "compact,delete 172800000", 0],
    ["WITH (RETENTION_MS=999000000)", kept, "compact,delete 999000000", 0],
    ["WITH (RETENTION_MS='-1')", kept, "compact -1", 0],
    ["WITH (RETENTION_MS=1000)", "", "compact 1000", 0],
  ] as const;
  for (const [index, [properties, window, settings, warnings]] of cases.entries()) {
    const name = `T${index}`;
    const text = `CREATE TABLE ${name} ${properties} AS SELECT k, COUNT(*) FROM v ${window} GROUP BY k;`;
    const [result] = await service.execute(text, fromBeginningSession);
    assert.equal(result?.warnings.length, warnings, text);
    const keys = ["cleanup.policy", "retention.ms"];
    const [topic] = await kafka.admin().configs.describe([{ type: "topic", name }], { keys });
    const values = keys.map((key) => topic?.configs?.find((config) => config.name === key)?.value);
    assert.equal(values.join(" "), settings, text);
  }
});

test("with the compatibility of 0.8, a windowed table's topic keeps all windows", async () => {
  const options = { brokers, serviceId: "old", stateDirectory: directory, logger: silentLogger };
  await using service = await openSqlService(options, "0.8");
  await service.execute(
    `CREATE STREAM v (k INT KEY, n INT) WITH (KAFKA_TOPIC='v', FORMAT='JSON', PARTITIONS=1);
    CREATE TABLE kept AS SELECT k, COUNT(*) FROM v WINDOW TUMBLING (SIZE 1 HOUR, RETENTION 2 DAYS) GROUP BY k;`,
    fromBeginningSession,
  );
  const [topic] = await kafka.admin().configs.describe([{ type: "topic", name: "KEPT" }], { keys: ["cleanup.policy"] });
  assert.equal(topic?.configs?.[0]?.value, "compact");
});
