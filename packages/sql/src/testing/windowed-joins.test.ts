/** Joins of sources whose keys have windows. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { executeStatements, openTestService } from "./open-test-service.ts";
import { queryRowsAsJson } from "./schema-records.ts";

const windows = [
  ["TUMBLING (SIZE 1 SECOND)", "WINDOW_TYPE = 'TUMBLING', WINDOW_SIZE = '1 SECOND'", 1000],
  ["SESSION (1 SECOND)", "WINDOW_TYPE = 'SESSION'", 1500],
] as const;

const joins = [
  ["STREAM", "s_kafka a JOIN s_json b WITHIN 1 SECOND"],
  ["STREAM", "s_json a JOIN t_kafka b"],
  ["STREAM", "s_avro a JOIN t_kafka b"],
  ["TABLE", "t_avro a JOIN t_kafka b"],
];

for (const [window, properties, startMs] of windows)
  test(`sources with the window ${window} are joined although their key formats differ`, async (context) => {
    const service = openTestService();
    context.after(() => service.close());
    const run = (text: string) => executeStatements(service, text);
    await run("CREATE STREAM s (id VARCHAR KEY, v INT) WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON');");
    for (const format of ["kafka", "json", "avro"]) {
      const topic = `KAFKA_TOPIC = '${format}', KEY_FORMAT = '${format}', VALUE_FORMAT = 'JSON'`;
      await run(`CREATE TABLE t_${format} WITH (${topic}) AS SELECT id, SUM(v) n FROM s WINDOW ${window} GROUP BY id;
        CREATE STREAM s_${format} (id VARCHAR KEY, n INT) WITH (${topic}, ${properties});`);
    }
    for (const [index, [kind, join]] of joins.entries())
      await run(`CREATE ${kind} o${index} AS SELECT a.id, a.n + b.n n FROM ${join} ON a.id = b.id;`);
    await run("INSERT INTO s (ROWTIME, id, v) VALUES (1500, 'k', 2);");
    for (const index of joins.keys())
      assert.deepEqual(await queryRowsAsJson(service, `SELECT a_id, WINDOWSTART, n FROM o${index};`), [
        `["k",${startMs},4]`,
      ]);
    assert.deepEqual(service.problems, []);
  });
