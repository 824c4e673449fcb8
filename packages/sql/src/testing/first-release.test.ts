/** Queries of the first release keep working with their state and topics, including its bugs. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openTestService, runStatements } from "./open-test-service.ts";
import type { TestService } from "./test-service.ts";

const create = `
  CREATE STREAM orders (city VARCHAR KEY, cents INT) WITH (KAFKA_TOPIC = 'orders', FORMAT = 'JSON');
  CREATE TABLE turnover AS SELECT city, SUM(cents) AS cents FROM orders GROUP BY city;`;

function write(service: TestService, key: string, cents: number): void {
  service.write("orders", { key: Buffer.from(key), value: Buffer.from(`{"cents":${cents}}`), timestamp: 0 });
}

function written(service: TestService, topic: string): string[] {
  return service.records(topic).map(({ key, value }) => `${key && Buffer.from(key)} ${value && Buffer.from(value)}`);
}

test("a query stored by the first release keeps the original key bytes, also after CREATE OR REPLACE", async () => {
  const service = openTestService();
  service.version = 1;
  runStatements(service, create);
  write(service, '"caf\\u00e9"', 1);
  service.version = 3;
  runStatements(
    service,
    "CREATE OR REPLACE TABLE turnover AS SELECT city, SUM(cents) AS cents FROM orders WHERE cents > 0 GROUP BY city;",
  );
  write(service, '"caf\\u00e9"', 2);
  assert.deepEqual(written(service, "TURNOVER"), ['"caf\\u00e9" {"CENTS":1}', '"caf\\u00e9" {"CENTS":3}']);
  await service.close();
});

test("a new SQL query treats different JSON serializations of a key as the same key", async () => {
  const service = openTestService();
  runStatements(service, create);
  write(service, '"caf\\u00e9"', 1);
  write(service, '"café"', 2);
  assert.deepEqual(written(service, "TURNOVER"), ['"café" {"CENTS":1}', '"café" {"CENTS":3}']);
  await service.close();
});
