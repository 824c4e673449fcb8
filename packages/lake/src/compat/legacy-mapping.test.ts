/** A table that the first release wrote continues with the same columns and cells. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";
import { defaultUnavailablePlaceholder } from "@samsa/values";
import { MemoryTable, memoryTableTopic, tableWarningsOf } from "../testing/memory-table.ts";

/** The schemas and values of five records in all formats, and the files that the first release made of them. */
const released: {
  readonly schemas: readonly { readonly schemaType: "AVRO"; readonly schema: string }[];
  readonly values: readonly string[];
  readonly objects: Readonly<Record<string, string>>;
} = JSON.parse(gunzipSync(readFileSync(new URL("testdata/first-release.json.gz", import.meta.url))).toString());

const headers = {
  "samsa.types": JSON.stringify({ topic: memoryTableTopic, envelope: "debezium", value: "struct<id int64>" }),
};
const records = released.values.map((value) => ({ value: Buffer.from(value, "base64"), headers }));

function withSchemas(table: MemoryTable): MemoryTable {
  for (const { schemaType, schema } of released.schemas) table.encoder(schemaType, schema);
  return table;
}

test("an Iceberg table created by the first release keeps its columns and row format, also after a merge and a rebuild", async () => {
  const table = withSchemas(new MemoryTable());
  for (const [key, bytes] of Object.entries(released.objects))
    table.store.objects.set(key, Buffer.from(bytes, "base64"));
  const [columns, rows] = [await table.columns(), await table.rows("kafka_headers")];
  assert.equal(rows[0]?.a_line, '{"price":"/4U=","n":1152921504606846976}');
  await table.send(...records, ...records);
  assert.equal(await table.merge(), 6);
  assert.deepEqual([await table.columns(), await table.rows("kafka_headers")], [columns, [...rows, ...rows]]);
  const rebuilt = withSchemas(new MemoryTable({ mapping: 1 }));
  await rebuilt.send(...records);
  assert.deepEqual([await rebuilt.columns(), await rebuilt.rows("kafka_headers")], [columns, rows]);
});

test("nested JSON that is stored as text keeps the numbers that JavaScript would round", async () => {
  const table = new MemoryTable({ mapping: 1 });
  await table.send('{"a":[1.50, 1234567890123456.78, 1e400]}');
  assert.deepEqual(await table.rows(), [{ a: "[1.5,1234567890123456.78,1e400]" }]);
});

test("Debezium's placeholder for an unchanged value is filled from the previous row, also in an envelope stored as text", async () => {
  const table = new MemoryTable({ mapping: 1, isLatest: true });
  const change = (n: number, text: string) => ({
    key: "k",
    value: JSON.stringify({ after: { n, text }, source: {}, op: "u" }),
  });
  await table.send(change(1, "long"));
  await table.send(change(2, defaultUnavailablePlaceholder), change(3, defaultUnavailablePlaceholder));
  assert.deepEqual(await table.rows(), [{ after: '{"n":3,"text":"long"}', source: "{}", op: "u" }]);
});

test("a null payload of Connect's JsonConverter deletes the row of its key, and stays a row without a key", async () => {
  const table = new MemoryTable({ mapping: 1, isLatest: true });
  const schema = '{"type":"int32","optional":true}';
  const value = (payload: number | null) => `{"schema":${schema},"payload":${payload}}`;
  await table.send({ key: "a", value: value(1) }, { key: "b", value: value(2) });
  await table.send({ key: "a", value: value(null) }, { value: value(null) });
  assert.deepEqual(await table.rows(), [{ schema, payload: 2 }, { schema }]);
});

const unitWarning = /^Records have times for columns of numbers: v\./;

for (const [type, warning] of [
  ["timestamp(6)", unitWarning],
  ["int64", /^$/],
] as const)
  test(`a long column keeps the numbers of a header's ${type}, and warns only of times`, async () => {
    for (const isLatest of [false, true]) {
      const table = new MemoryTable({ mapping: 1, isLatest });
      const types = JSON.stringify({ topic: memoryTableTopic, value: `struct<v ${type}>` });
      await table.send({ key: "a", value: '{"v":1}' });
      await table.send({ key: "b", value: '{"v":1000}', headers: { "samsa.types": types } });
      assert.deepEqual(await table.rows(), [{ v: 1 }, { v: 1000 }]);
      assert.match(tableWarningsOf(await table.metadata()).join(), warning);
    }
  });

for (const [format, property, names, isConverted] of [
  ["AVRO", "logicalType", ["local-timestamp-millis", "local-timestamp-micros"], false],
  ["AVRO", "connect.name", ["io.debezium.time.Timestamp", "io.debezium.time.MicroTimestamp"], false],
  ["JSON", "title", ["io.debezium.time.Timestamp", "io.debezium.time.MicroTimestamp"], false],
  ["AVRO", "logicalType", ["timestamp-millis", "timestamp-micros"], true],
] as const)
  test(`a table ${isConverted ? "converts" : "warns of"} ${names.join(" and ")} in ${format} schemas`, async () => {
    const table = new MemoryTable({ mapping: 1 });
    for (const name of names) {
      const schema =
        format === "AVRO"
          ? { type: "record", name: "R", fields: [{ name: "v", type: { type: "long", [property]: name } }] }
          : { type: "object", properties: { v: { type: "integer", [property]: name } } };
      await table.send({ value: table.encoder(format, schema)({ v: 1 }) });
    }
    assert.deepEqual(await table.rows(), [{ v: isConverted ? 1000 : 1 }, { v: 1 }]);
    assert.match(tableWarningsOf(await table.metadata()).join(), isConverted ? /^$/ : unitWarning);
  });
