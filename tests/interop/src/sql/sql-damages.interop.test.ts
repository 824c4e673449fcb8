/**
 * 100,000 malformed requests to the SQL server: each gets an error message quickly, and memory usage stays constant.
 * Valid requests are parsed and planned, but not executed. `SAMSA_SEED` chooses others.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { testSeed as seed } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { createSqlServer } from "@samsa/servers/sql";
import { PlanOnlyTestEngine, randomFuzzedStatement } from "@samsa/sql/testing";

const requestCount = Number(process.env.SAMSA_REQUESTS ?? 100_000);
/** The maximum CPU time for one request. Most need about a millisecond. */
const responseMsMax = 2_000;
const grownBytesMax = 32 * 1024 * 1024;

const { random } = createSimulation({ seed }).world("requests");
const oneOf = (texts: readonly string[]): string => texts[random.integer(texts.length)] ?? "";

const rows: readonly string[] = [
  '{"id": 9007199254740993, "customer": "a", "price": 1.10, "day": "2024-02-29", "tags": ["a", null]}',
  '{"ID": "1", "prices": {"x": 1}, "address": {"city": "Oslo", "floor": 2}, "__proto__": 5, "raw": "AAE="}',
  '{"id": 1, "rate": 1e400, "paid": "true", "rowtime": -1}',
  '{"id": {"a": []}, "constructor": 1}',
  "[1, 2]",
];
const pieces = [
  '"',
  "\\",
  "{",
  "}",
  "[",
  "]",
  ",",
  ":",
  "\n",
  "\0",
  "null",
  "1e999",
  '"__proto__":{}',
  "\\ud800",
  "[[[",
];

function requestBody(path: string): string {
  if (path === "/inserts-stream") {
    const target = JSON.stringify({ target: oneOf(["orders", "PAYMENTS", "customers", "nothing", "__proto__"]) });
    return [target, ...Array.from({ length: random.integer(4) }, () => oneOf(rows))].join("\n");
  }
  const text = randomFuzzedStatement(random);
  const properties = oneOf(["{}", '{"auto.offset.reset": "earliest"}', '{"a": {}}', "[]", "null", '{"__proto__": 1}']);
  const variables = `{"a": ${JSON.stringify(randomFuzzedStatement(random).slice(0, 20))}}`;
  return `{"${path === "/query-stream" ? "sql" : "ksql"}": ${JSON.stringify(text)}, "streamsProperties": ${properties}, "sessionVariables": ${variables}}`;
}

function damaged(body: string): string {
  if (random.integer(3) > 0) return body;
  const start = random.integer(body.length + 1);
  return body.slice(0, start) + oneOf(pieces) + body.slice(start + random.integer(6));
}

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

function usedBytes(): number {
  collectGarbage();
  return process.memoryUsage().heapUsed;
}

test(`${requestCount} malformed SQL requests each get a response`, async (context) => {
  context.diagnostic(`SAMSA_SEED=${seed}`);
  const server = createSqlServer({ engine: new PlanOnlyTestEngine() });
  const statuses = new Map<number, number>();
  let firstBytes = 0;
  for (let number = 0; number < requestCount; number++) {
    if (number === Math.floor(requestCount / 5)) firstBytes = usedBytes();
    const url = oneOf(["/ksql", "/ksql", "/query", "/query-stream", "/query-stream", "/inserts-stream"]);
    const payload = damaged(requestBody(url));
    const before = process.cpuUsage();
    const { statusCode, body } = await server.inject({ method: "POST", url, payload });
    const { user, system } = process.cpuUsage(before);
    const what = `${url} ${payload}\n${statusCode} ${body}`;
    assert((user + system) / 1000 < responseMsMax, `It takes ${(user + system) / 1000} ms: ${what}`);
    assert(statusCode === 200 || (statusCode >= 400 && statusCode < 500), what);
    if (statusCode !== 200) assert(JSON.parse(body).message.length > 0, what);
    assert(!/TypeError|is not a function|of undefined|of null|Assertion/.test(body), what);
    statuses.set(statusCode, (statuses.get(statusCode) ?? 0) + 1);
  }
  const grownBytes = usedBytes() - firstBytes;
  context.diagnostic(`${JSON.stringify([...statuses])}, ${Math.round(grownBytes / 1024)} KiB more than at first`);
  assert(grownBytes < grownBytesMax, `The memory has grown by ${grownBytes} bytes.`);
  await server.close();
});
