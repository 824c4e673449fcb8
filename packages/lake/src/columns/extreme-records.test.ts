/** No record stops a table, and none makes a file that cannot be read in parts. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ParquetFile, rowGroupBytes } from "../files/parquet-file.ts";
import { readParquet, readParquetParts } from "../files/read-parquet.ts";
import { newMetadata } from "../table/table-metadata.ts";
import { jsonValue, jsonValues } from "../values/json-values.ts";
import { registryProperties, valuesFor } from "../values/registry-use.ts";
import type { ColumnType } from "./column.ts";
import type { DecodedRecord } from "./decoded-record.ts";
import { columnsMax, firstColumns, grownColumns } from "./grown-columns.ts";
import { tableRows } from "./table-rows.ts";

const origin = { partition: 0, offset: 0, timestampMs: 0, key: null, headers: null };
const ofJson = (text: string): DecodedRecord => ({ ...origin, ...jsonValue(Buffer.from(text)) });
const declared = (type: ColumnType, value: unknown): DecodedRecord => ({
  ...origin,
  fields: { value },
  types: new Map([["value", type]]),
  text: () => "",
});

test("a value that its column cannot store is in kafka_unfit", async () => {
  const records = [
    declared("long", 2n ** 63n),
    declared("timestamptz", (2n ** 63n - 1n) * 1000n),
    declared("time", -1n),
    declared("date", 2 ** 40),
    declared("int", 2 ** 31),
    declared("decimal(4, 2)", 10_000n),
    declared("decimal(38, 0)", -(2n ** 200n)),
    ofJson('{"value":"\\ud800"}'),
    ofJson('{"\\ud800":1}'),
    { ...ofJson("{}"), timestampMs: 2 ** 63 },
  ];
  for (const [index, record] of records.entries()) {
    const { columns, cells, unfitCount } = tableRows(grownColumns(firstColumns, [record]).columns, [record]);
    const file = new ParquetFile(columns);
    file.add(cells);
    assert.deepEqual(await readParquet(file.finish().bytes, columns), cells, `record ${index}`);
    assert.equal(unfitCount, 1, `record ${index}`);
  }
});

test("a burst of generated keys leaves room for later fields", () => {
  const burst = Array.from({ length: 2 * columnsMax }, (_, n) => ofJson(`{"n":1,"user${n}":1}`));
  assert.equal(grownColumns(firstColumns, burst).columns.length, firstColumns.columns.length + 1);
});

test("large rows that compress well are read in parts of limited size", async () => {
  const columns = [{ id: 1, name: "text", required: false, type: "string" }] as const;
  const [rows, rowBytes] = [40, 2 ** 20];
  const file = new ParquetFile(columns);
  file.add([Array.from({ length: rows }, (_, n) => String(n).padEnd(rowBytes))]);
  const parts: number[] = [];
  for await (const [texts = []] of readParquetParts(file.finish().bytes, columns)) parts.push(texts.length);
  assert.deepEqual(parts, [rowGroupBytes / rowBytes, rows - rowGroupBytes / rowBytes]);
});

test("a record with a schema waits for the registry only in a table that has used one", () => {
  const table = { uuid: "u", location: "", topic: "t", topicId: "1", columns: [], lastColumnId: 0, nowMs: 0 };
  const value = Buffer.from([0, 0, 0, 0, 1, 2]);
  const prepareAfter = (record: DecodedRecord) => () => {
    const properties = registryProperties(newMetadata(table), { ...jsonValues, hasRegistry: true }, [record]);
    const raw = {
      offset: 0,
      timestamp: 0,
      timestampType: "create",
      leaderEpoch: 0,
      key: null,
      headers: undefined,
    } as const;
    return valuesFor("t", { ...newMetadata(table), properties }, jsonValues).prepare({ ...raw, value });
  };
  assert.throws(prepareAfter({ ...ofJson("{}"), hasSchema: true }), /waits for its schema registry/);
  assert.doesNotThrow(prepareAfter(ofJson("{}")));
});
