/** The topics that queries create. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import { fromBeginningSession, startTestNodeFixture, waitUntil } from "../../../../tools/node-fixture.ts";
import { openTestService, runStatements } from "../../../testing/open-test-service.ts";
import { openSqlService } from "../open-service.ts";
import { fetchQueryStartOffsets } from "./source-topics.ts";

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

test("a declared table's new topic keeps its rows unless it states otherwise, and an existing one that does not is a notice", async () => {
  const options = { brokers, serviceId: "tables", stateDirectory: directory, logger: silentLogger };
  await using service = await openSqlService(options);
  const { configs, topics } = kafka.admin();
  await topics.create([{ name: "existing", partitions: 1 }]);
  for (const [name, more, settings] of [
    ["plain", "", "compact,delete -1"],
    ["existing", "", "delete 604800000"],
    ["limited", ", RETENTION_MS=5000", "delete 5000"],
    ["deleting", ", CLEANUP_POLICY='delete'", "delete 604800000"],
    ["captured", ", ENVELOPE='DEBEZIUM'", "delete -1"],
  ] as const) {
    const text = `CREATE TABLE ${name} (k INT PRIMARY KEY, n INT) WITH (KAFKA_TOPIC='${name}', FORMAT='JSON', PARTITIONS=1${more});`;
    await service.execute(text, fromBeginningSession);
    const keys = ["cleanup.policy", "retention.ms"];
    const [topic] = await configs.describe([{ type: "topic", name }], { keys });
    assert.equal(
      keys.map((key) => topic?.configs?.find((config) => config.name === key)?.value).join(" "),
      settings,
      name,
    );
  }
  const list = async () =>
    (await service.problems.list()).map(({ owner, severity, code }) => `${owner.name} ${severity} ${code}`);
  assert.deepEqual(await list(), ["existing notice rows-expiring"]);
  await configs.alter([{ type: "topic", name: "existing", set: { "cleanup.policy": "compact" } }]);
  await waitUntil(async () => (await list()).length === 0);
});

test("the new topic of a table in ksqlDB's dialect can be emptied, and takes keyless records once it has a stream", async () => {
  await using service = await openSqlService({
    brokers,
    serviceId: "both",
    stateDirectory: directory,
    logger: silentLogger,
  });
  const { configs, records, topics } = kafka.admin();
  const own = { "cleanup.policy": "compact,delete", "retention.ms": "-1" };
  await topics.create([{ name: "own", partitions: 1, configs: own }]);
  for (const [name, dialect, settings] of [
    ["visits", "ksqldb", "delete -1"],
    ["dropped", "ksqldb", "delete -1"],
    ["own", "ksqldb", "compact,delete -1"],
    ["strict", "postgresql", "compact 604800000"],
  ] as const) {
    const properties = `WITH (KAFKA_TOPIC='${name}', FORMAT='JSON', PARTITIONS=1)`;
    const run = (text: string) =>
      service.execute(`SET 'samsa.sql.dialect' = '${dialect}'; ${text}`, {
        properties: new Map(),
        variables: new Map(),
      });
    await run(`CREATE TABLE ${name} (k INT PRIMARY KEY, n INT) ${properties};`);
    const [deleted] = await records.delete([{ topic: name, partition: 0, offset: 0 }]);
    assert.equal(deleted?.error?.code, name === "strict" ? "POLICY_VIOLATION" : undefined);
    if (name === "dropped") await run(`DROP TABLE ${name};`);
    await run(`CREATE STREAM all_${name} (n INT) ${properties};`);
    const keys = Object.keys(own);
    const [topic] = await configs.describe([{ type: "topic", name }], { keys });
    assert.equal(keys.map((key) => topic?.configs?.find((each) => each.name === key)?.value).join(" "), settings);
  }
  await kafka.producer().send("visits", { value: "{}" });
  assert.deepEqual(await service.problems.list(), []);
});

test("a new query warns if its topic would delete the results of a row that is a month old", async () => {
  await using service = await openSqlService({
    brokers,
    serviceId: "aged",
    stateDirectory: directory,
    logger: silentLogger,
  });
  const oldMs = Math.floor(kafka.cluster.world.clock.nowMs()) - 30 * 86_400_000;
  await service.execute(
    `CREATE STREAM dated (k INT KEY, t BIGINT) WITH (KAFKA_TOPIC='dated', FORMAT='JSON', PARTITIONS=2, TIMESTAMP='t');
    CREATE STREAM marked (k INT KEY, t BIGINT, WATERMARK FOR t AS t) WITH (KAFKA_TOPIC='dated', FORMAT='JSON');
    CREATE STREAM stamped (k INT KEY, t BIGINT) WITH (KAFKA_TOPIC='stamped', FORMAT='JSON', PARTITIONS=1, RETENTION_MS='-1');
    INSERT INTO dated VALUES (1, ${oldMs}); INSERT INTO stamped (ROWTIME, k, t) VALUES (${oldMs}, 1, 1);`,
    fromBeginningSession,
  );
  const windowed = (days: number) =>
    `AS SELECT k, COUNT(*) FROM dated WINDOW TUMBLING (SIZE 1 HOUR, RETENTION ${days} DAYS) GROUP BY k;`;
  const final =
    "SELECT window_start, count(*) FROM TUMBLE(marked, t, INTERVAL '1' DAY) GROUP BY window_start EMIT FINAL;";
  for (const [text, warns] of [
    [`CREATE TABLE a ${windowed(7)}`, true],
    [`CREATE TABLE b ${windowed(40)}`, false],
    [`CREATE TABLE c WITH (RETENTION_MS='-1') ${windowed(7)}`, false],
    [`SET 'auto.offset.reset'='latest'; CREATE TABLE d ${windowed(7)}`, false],
    ["CREATE STREAM e AS SELECT * FROM stamped;", true],
    ["INSERT INTO e SELECT * FROM dated;", true],
    ["CREATE STREAM f AS SELECT * FROM marked;", false],
    [`CREATE MATERIALIZED VIEW g WITH (RETENTION_MS=604800000) AS ${final}`, true],
    [`CREATE MATERIALIZED VIEW h AS ${final}`, false],
  ] as const) {
    const results = await service.execute(text, structuredClone(fromBeginningSession));
    const warnings = results.flatMap((result) => result.warnings.map(({ message }) => message));
    assert.match(warnings.join(), warns ? /has rows from 30 d ago.*retention\.ms=-1$/ : /^$/, text);
  }
});

test("a query gets its start offsets also for a topic that is named like a member of every object", async () => {
  for (const topic of ["constructor", "__proto__"]) {
    await kafka.admin().topics.create([{ name: topic, partitions: 2 }]);
    await kafka.producer().send(topic, { value: "{}", partition: 1 });
    const service = openTestService();
    runStatements(
      service,
      `CREATE STREAM s (n INT) WITH (KAFKA_TOPIC='${topic}', FORMAT='JSON'); CREATE STREAM copy AS SELECT * FROM s;`,
    );
    const [query = assert.fail()] = service.catalogue.queries.values();
    const starts = await fetchQueryStartOffsets(kafka, { ...query, properties: new Map() });
    assert.equal(JSON.stringify(starts), `{"${topic}":[0,1]}`);
  }
});
