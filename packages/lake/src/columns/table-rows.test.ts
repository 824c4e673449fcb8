/** Records become rows: types of columns, what does not fit, and that nothing of a record is lost. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseJson, printJson } from "@samsa/values";
import * as fc from "fast-check";
import { decodeJsonValue } from "../values/json-values.ts";
import type { DecodedRecord } from "./decoded-record.ts";
import { type EvolvedColumns, evolveColumns, initialColumns, tableColumnsMax } from "./schema-evolution.ts";
import { toTableRows } from "./table-rows.ts";

function recordsOf(values: readonly (string | Buffer | null)[]): DecodedRecord[] {
  return values.map((value, offset) => ({
    ...{ partition: 0, offset, timestampMs: 1000 + offset, key: null, headers: null },
    ...decodeJsonValue(value === null ? null : Buffer.from(value)),
  }));
}

function written(values: readonly (string | Buffer | null)[], before: EvolvedColumns = initialColumns) {
  const records = recordsOf(values);
  const grown = evolveColumns(before, records);
  const rows = [...toTableRows(grown.columns, records).rows];
  const cells = grown.columns.map((_, index) => rows.map((row) => row.cells[index]));
  return { grown, rows: { columns: grown.columns, cells, unfitCount: rows.filter(({ isUnfit }) => isUnfit).length } };
}

function valuesIn(
  { columns, cells }: ReturnType<typeof written>["rows"],
  name: string,
): readonly unknown[] | undefined {
  return cells[columns.findIndex((column) => column.name === name)];
}

test("column types are inferred from the first records, and a fraction among integers makes the column a double", () => {
  const { rows } = written([
    '{"city":"Oslo","cents":1,"paid":true,"rate":1}',
    '{"rate":0.5,"items":[{"a":1}],"x":null}',
  ]);
  assert.deepEqual(rows.columns.map(({ name, type }) => `${name} ${type}`).slice(0, 5), [
    "city string",
    "cents long",
    "paid boolean",
    "rate double",
    "items string",
  ]);
  assert.deepEqual(valuesIn(rows, "cents"), [1, null]);
  assert.deepEqual(valuesIn(rows, "rate"), [1, 0.5]);
  assert.deepEqual(valuesIn(rows, "items"), [null, '[{"a":1}]']);
  assert.equal(rows.unfitCount, 0);
});

test("a value that does not match its column's type is stored in kafka_unfit", () => {
  const before = written(['{"cents":1}']).grown;
  const values = ['{"cents":"many","city":"Oslo"}', "not json", "[1]", null, Buffer.from([0xff, 0]), '{"cents":0.5}'];
  const { rows } = written(values, before);
  assert.deepEqual(valuesIn(rows, "kafka_unfit"), [
    '{"cents":"many"}',
    '"not json"',
    '"[1]"',
    null,
    '{"base64":"/wA="}',
    '{"cents":0.5}',
  ]);
  assert.deepEqual(valuesIn(rows, "city"), ["Oslo", null, null, null, null, null]);
  assert.equal(rows.unfitCount, 5);
});

test("large numbers keep all their digits in a table", () => {
  const { rows } = written(['{"id":9007199254740993,"huge":123456789012345678901234567890}']);
  assert.deepEqual(valuesIn(rows, "id"), [9007199254740993n]);
  assert.deepEqual(valuesIn(rows, "kafka_unfit"), ['{"huge":123456789012345678901234567890}']);
});

test("in an Iceberg table, numbers are never rounded, and JSON objects and arrays are stored as their original text", () => {
  const nested = '{ "a": 1.50, "b": [1e400, 1234567890123456.78], "a": "\\u00f8" }';
  const { rows } = written([`{"x":1234567890123456.78,"y":${nested}}`, '{"x":1e400}', '{"x":0.10000000000000001}']);
  assert.deepEqual(valuesIn(rows, "x"), [null, null, 0.1]);
  assert.deepEqual(valuesIn(rows, "y"), [nested, null, null]);
  assert.deepEqual(valuesIn(rows, "kafka_unfit"), ['{"x":1234567890123456.78}', '{"x":1e400}', null]);
});

test("fields with conflicting or reserved names, or beyond the column limit, get no Iceberg column", () => {
  const { rows } = written(['{"city":"Oslo","City":"Bergen","kafka_offset":7,"":1,"__proto__":2}']);
  assert.deepEqual(valuesIn(rows, "city"), ["Oslo"]);
  assert.deepEqual(valuesIn(rows, "kafka_offset"), [0]);
  assert.deepEqual(valuesIn(rows, "__proto__"), [2]);
  assert.deepEqual(valuesIn(rows, "kafka_unfit"), ['{"City":"Bergen","kafka_offset":7,"":1}']);
  const many = JSON.stringify(
    Object.fromEntries(Array.from({ length: 2 * tableColumnsMax }, (_, index) => [`k${index}`, 1])),
  );
  const { rows: wide } = written([many]);
  assert.equal(wide.columns.length, tableColumnsMax);
  assert.equal(Object.keys(JSON.parse(String(valuesIn(wide, "kafka_unfit")?.[0]))).length, tableColumnsMax + 6);
});

test("a value that is nested too deeply to serialize is stored as text in the Iceberg table", () => {
  const depth = 100_000;
  const value = `{"a":${"[".repeat(depth)}${"]".repeat(depth)}}`;
  const { rows } = written([value, '{"b":1}']);
  assert.equal(JSON.parse(String(valuesIn(rows, "kafka_unfit")?.[0])), value);
  assert.deepEqual(valuesIn(rows, "b"), [null, 1]);
});

test("a record can be reconstructed from its table row", async () => {
  const name = fc.oneof(fc.constantFrom("a", "A", "b", "kafka_key", "__proto__"), fc.string({ maxLength: 3 }));
  const record = fc.dictionary(name, fc.jsonValue({ maxDepth: 2 }), { maxKeys: 5 });
  await fc.assert(
    fc.property(fc.array(record, { minLength: 1, maxLength: 8 }), (records) => {
      const { rows } = written(records.map((value) => JSON.stringify(value)));
      for (const [row, value] of records.entries()) {
        const restored = new Map(
          Object.entries((parseJson(String(valuesIn(rows, "kafka_unfit")?.[row])) ?? {}) as object),
        );
        for (const [index, column] of rows.columns.entries()) {
          const cell = rows.cells[index]?.[row];
          if (cell === null || column.name.startsWith("kafka_")) continue;
          restored.set(column.name, cell);
        }
        for (const [field, original] of Object.entries(value)) {
          const found = restored.get(field);
          restored.delete(field);
          if (original === null) assert.equal(found, undefined);
          // Objects and lists are JSON text.
          else
            assert.equal(
              typeof original === "object" && typeof found === "string" ? found : printJson(found),
              printJson(parseJson(JSON.stringify(original))),
            );
        }
        assert.equal(restored.size, 0);
      }
    }),
    { numRuns: 300 },
  );
});
