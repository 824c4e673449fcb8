/** Scanning a record's bytes gives the same row as decoding it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { MemoryTable, type SentRecord } from "../testing/memory-table.ts";

/** `¿` stands for a byte that is not UTF-8. */
const texts = ['"a"', '""', '"Tromsø 😀"', '"a\\"\\n\\u00f8"', '"\\ud800"', '"¿"', '"\ufffd"', `"${"x".repeat(200)}"`];
const nested = ['{"a": [1.50, "ø"] }', "[]", '["¿"]', '{"city":"Oslo"}', '{"city":"Oslo","zip":1}'];
const valuesByName: Readonly<Record<string, readonly string[]>> = {
  '"text"': [...texts, ...nested],
  '"t\\u0065xt"': texts,
  '"long"': ["0", "-0", "-12", "1e3", "2.0", "9007199254740993", "-9223372036854775808", "9223372036854775808"],
  '"double"': ["0.5", "-0.0", "7", "1.50", "1e-7", "1e400", "1234567890123456.78"],
  '"flag"': ["true", "false"],
  '"at"': ['"2026-02-28T10:00:00.123456+01:00"', '"soon"', "5"],
  '"address"': nested,
  '"op"': ['"c"'],
  '"source"': ["{}", '"web"'],
  '"after"': ['{"a":"__debezium_unavailable_value"}'],
};
const first = '{"text":"","long":0,"double":0.5,"flag":true,"at":null,"op":"","source":"","after":""}';

const space = fc.constantFrom("", "", "", " ", "\n");
const ordinary = fc
  .constantFrom(...Object.entries(valuesByName))
  .chain(([name, values]) => fc.tuple(fc.constant(name), fc.constantFrom("null", ...values)));
const odd = fc.tuple(
  fc.constantFrom('"text"', '"long"', '"Text"', '"new"', '"kafka_key"', '"¿"'),
  fc.constantFrom("null", "0.5", '"a"', "01", "tru", "[1,]"),
);
const member = fc
  .tuple(space, fc.oneof({ weight: 12, arbitrary: ordinary }, { weight: 1, arbitrary: odd }), space)
  .map(([before, [name, value], after]) => `${before}${name}${after}:${before}${value}${after}`);
const bytesOf = (text: string) => Buffer.from(Buffer.from(text).toString("latin1").replaceAll("Â¿", "\xff"), "latin1");
const record: fc.Arbitrary<SentRecord> = fc.record({
  key: fc.constantFrom(null, "k", "", "ø", bytesOf("¿")),
  value: fc
    .tuple(fc.array(member, { maxLength: 5 }), fc.constantFrom(...Array(12).fill("}"), "} ", "}x", ""))
    .map(([members, end]) => bytesOf(`{${members.join()}${end}`)),
  timestamp: fc.constantFrom(-1, 0, 1_700_000_000_000, 2 ** 50, 2 ** 62),
  headers: fc.constantFrom({}, {}, { trace: "1" }, { "samsa.types": '{"topic":"orders","value":"struct<day date>"}' }),
});

test("the Iceberg writer's fast path for JSON gives the same rows and columns as its general decoder", async () => {
  const seen = { scanned: 0, all: 0 };
  const options = fc.constantFrom(
    {},
    { mapping: 1 as const },
    { listedColumns: "at timestamptz, address struct<city string>" },
  );
  await fc.assert(
    fc.property(options, fc.array(record, { minLength: 100, maxLength: 100 }), async (settings, records) => {
      const results = [];
      for (const scans of [true, false]) {
        const table = new MemoryTable({ ...settings, scans });
        await table.send(first);
        await table.send(...records);
        const rows = await table.rows("kafka_offset", "kafka_timestamp", "kafka_key", "kafka_headers");
        results.push({ rows, columns: await table.columns(), properties: (await table.metadata()).properties });
        seen.scanned += table.scanned;
      }
      seen.all += records.length;
      assert.deepEqual(results[0], results[1]);
    }),
    { numRuns: 20, endOnFailure: true },
  );
  assert(seen.scanned > seen.all / 5 && seen.scanned < seen.all * 0.8, JSON.stringify(seen));
});

test("--columns sets the types of JSON fields, and values that do not match are in kafka_unfit", async () => {
  const listedColumns = "placed timestamptz, seen timestamptz(3), price decimal(10,2), address struct<city string>";
  const table = new MemoryTable({ listedColumns });
  await table.send(
    '{"placed":"1970-01-01T01:00:01+01:00","seen":5,"price":12.30,"address":{"city":"Oslo"},"day":"2026-02-28"}',
    '{"placed":"soon","price":0.001,"address":{"city":"Oslo","zip":1.0}}',
  );
  const types = { placed: "timestamptz", seen: "timestamptz", price: "decimal(10, 2)", address: "struct<city string>" };
  assert.deepEqual(await table.columns(), { ...types, day: "string" });
  assert.deepEqual(await table.rows(), [
    { placed: 1e6, seen: 5000, price: 1230n, address: ["Oslo"], day: "2026-02-28" },
    { address: ["Oslo"], kafka_unfit: '{"placed":"soon","price":0.001,"address":{"zip":1.0}}' },
  ]);
});

test("a repeated name in a JSON record has its last value, as in Connect's JsonConverter, and JSON text keeps all", async () => {
  for (const scans of [true, false]) {
    const table = new MemoryTable({ scans, listedColumns: "n long, gone long, tags map<string,int>, text string" });
    await table.send("{}");
    await table.send('{"n":1,"n":2,"gone":1,"gone":null,"tags":{"a":1,"a":2},"text":{"a":1,"a":2}}');
    assert.deepEqual(await table.rows(), [{}, { n: 2, tags: new Map([["a", 2]]), text: '{"a":1,"a":2}' }]);
  }
});
