/** No record stops a table. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseType } from "@samsa/values";
import { ParquetFileWriter } from "../files/parquet-file.ts";
import { readParquet } from "../files/read-parquet.ts";
import { createTableMetadata } from "../table/table-metadata.ts";
import { decodeJsonValue } from "../values/json-values.ts";
import { registryUseProperties, valueReaderForTable } from "../values/registry-use.ts";
import { jsonOnlyValueReader } from "../values/value-reader.ts";
import type { DecodedRecord } from "./decoded-record.ts";
import { evolveColumns, initialColumns, tableColumnsMax } from "./schema-evolution.ts";
import { toTableRows } from "./table-rows.ts";

const origin = { partition: 0, offset: 0, timestampMs: 0, key: null, headers: null };
const ofJson = (text: string): DecodedRecord => ({ ...origin, ...decodeJsonValue(Buffer.from(text)) });
const declared = (type: string, value: unknown): DecodedRecord => ({
  ...origin,
  fields: new Map([["value", value]]),
  types: new Map([["value", parseType(type)]]),
  text: () => "",
});

test("a value that its Iceberg column cannot store goes to the column kafka_unfit", () => {
  const records = [
    declared("int64", 2n ** 63n),
    declared("timestamptz(3)", 2n ** 63n - 1n),
    declared("timestamptz as text", 5),
    declared("time", -1n),
    declared("date", 2 ** 40),
    declared("int32", 2 ** 31),
    declared("decimal(4,2)", "100.00"),
    declared("decimal(38,0)", -(2n ** 200n)),
    declared("list<string>", ["\ud800"]),
    declared("map<string,int32> as entries", [{ key: null, value: 1 }]),
    declared("list<struct<a int32>>", [{ a: 1, b: 2 }]),
    ofJson('{"value":"\\ud800"}'),
    ofJson('{"\\ud800":1}'),
    { ...ofJson("{}"), timestampMs: 2 ** 63 },
  ];
  for (const [index, record] of records.entries()) {
    const { columns, rows } = toTableRows(evolveColumns(initialColumns, [record]).columns, [record]);
    const [row] = rows;
    const cells = row?.cells.map((cell) => [cell]) ?? [];
    const file = new ParquetFileWriter(columns);
    file.add(cells);
    assert.deepEqual(readParquet(file.finish().bytes, columns), cells, `record ${index}`);
    assert.equal(row?.isUnfit, true, `record ${index}`);
  }
});

test("a record with many generated field names does not use up the table's column limit", () => {
  const burst = Array.from({ length: 2 * tableColumnsMax }, (_, n) => ofJson(`{"n":1,"user${n}":1}`));
  assert.equal(evolveColumns(initialColumns, burst).columns.length, initialColumns.columns.length + 1);
});

test("the table writer waits for a missing schema registry only if earlier records of the table had a schema", () => {
  const table = { uuid: "u", location: "", topic: "t", topicId: "1", columns: [], lastColumnId: 0, nowMs: 0 };
  const prepareAfter = (record: DecodedRecord) => () => {
    const properties = registryUseProperties(
      createTableMetadata(table),
      { ...jsonOnlyValueReader, hasRegistry: true },
      [record],
    );
    return valueReaderForTable("t", { ...createTableMetadata(table), properties }, jsonOnlyValueReader).load({
      key: 1,
      rest: Buffer.of(2),
      data: undefined,
    });
  };
  assert.throws(prepareAfter({ ...ofJson("{}"), hasSchema: true }), /waits for its schema registry/);
  assert.doesNotThrow(prepareAfter(ofJson("{}")));
});
