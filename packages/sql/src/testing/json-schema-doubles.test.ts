/** The text of a DOUBLE is the key of queries that read it as VARCHAR, so it must not differ between releases. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { executeStatements, openTestService } from "./open-test-service.ts";

test("JSON_SR writes a DOUBLE with the same text as JSON, also in nested columns", async (context) => {
  const service = openTestService();
  context.after(() => service.close());
  await executeStatements(
    service,
    `CREATE STREAM t (d DOUBLE, a ARRAY<DOUBLE>, m MAP<VARCHAR, STRUCT<d DOUBLE, n BIGINT>>)
      WITH (KAFKA_TOPIC = 't', PARTITIONS = 1, VALUE_FORMAT = 'JSON');
    CREATE STREAM copy WITH (VALUE_FORMAT = 'JSON_SR') AS SELECT * FROM t;`,
  );
  const text = '{"D":1.0,"A":[0.5,-0.0,1.0E21,1.0E-4,null],"M":{"a":{"D":2.0,"N":2},"b":null}}';
  service.write("t", { key: null, value: Buffer.from(text), timestamp: 0 });
  const prefixLength = 5;
  assert.equal(String(service.records("COPY")[0]?.value).slice(prefixLength), text);
});
