/** Confluent's JSON Schema converter declares a decimal as a number, also if it writes base64. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { executeStatements, openTestService } from "./open-test-service.ts";
import { queryRowsAsJson, registerTestSerializer } from "./schema-records.ts";

const decimal = {
  type: "number",
  title: "org.apache.kafka.connect.data.Decimal",
  "connect.parameters": { scale: "2" },
};

for (const [column, rows] of [
  ["DECIMAL(12, 3)", "[1.250],[-26588.240],[1.255],[1.500]"],
  ["DOUBLE", "[1.25],[-26588.24],[1.255],[1.5]"],
  ["BIGINT", "[1],[-26588],[1],[1]"],
  ["BYTES", '["fQ=="],["1234"]'],
])
  test(`${column} reads a decimal in base64 whose JSON Schema declares a number`, async (context) => {
    const service = openTestService();
    context.after(() => service.close());
    const serialize = await registerTestSerializer(service, "t-value", "JSON", { properties: { v: decimal } });
    await executeStatements(
      service,
      `CREATE STREAM t (v ${column}) WITH (KAFKA_TOPIC = 't', PARTITIONS = 1, VALUE_FORMAT = 'JSON_SR');`,
    );
    for (const v of ["fQ==", "1234", 1.255, "1.50"]) {
      const value = Buffer.concat([serialize({}).subarray(0, -2), Buffer.from(JSON.stringify({ v }))]);
      service.write("t", { key: null, value, timestamp: 0 });
    }
    assert.equal((await queryRowsAsJson(service, "SELECT v FROM t;")).join(), rows);
  });

for (const type of ["number", "string"])
  test(`a ${type} decimal whose precision exceeds that of SQL is inferred as DECIMAL`, async (context) => {
    const service = openTestService();
    context.after(() => service.close());
    const v = { ...decimal, type, "connect.parameters": { scale: "2", "connect.decimal.precision": "131089" } };
    const serialize = await registerTestSerializer(service, "t-value", "JSON", { properties: { v } });
    await registerTestSerializer(service, "t-key", "JSON", { properties: { v } });
    await executeStatements(service, "CREATE STREAM t WITH (KAFKA_TOPIC = 't', PARTITIONS = 1, FORMAT = 'JSON_SR');");
    const value = Buffer.concat([serialize({}).subarray(0, -2), Buffer.from('{"v":"1234"}')]);
    service.write("t", { key: value, value, timestamp: 0 });
    assert.deepEqual(await queryRowsAsJson(service, "SELECT ROWKEY->v AS k, v FROM t;"), ["[-26588.24,-26588.24]"]);
  });
