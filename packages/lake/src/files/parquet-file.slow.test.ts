/** Another program's reader finds the same values in data files and manifests. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { zstdCompressSync, zstdDecompressSync } from "node:zlib";
import { parseType } from "@samsa/values";
import { arbitraryValue } from "@samsa/values/testing";
import * as fc from "fast-check";
import { parquetMetadata, parquetReadObjects } from "hyparquet";
import { parquetWriteBuffer } from "hyparquet-writer";
import type { Cell, Column } from "../columns/column.ts";
import { NestedSchemaEvolution } from "../columns/nested-evolution.ts";
import { readManifest, writeManifest } from "./manifest.ts";
import { ParquetFileWriter } from "./parquet-file.ts";
import { toParquetSchema } from "./parquet-schema.ts";
import { decodedPartBytesMax, readParquet, readParquetFooter, readParquetInRowChunks } from "./read-parquet.ts";

const types = ["boolean", "int", "long", "double", "string", "binary", "date", "timestamptz", "decimal(9, 2)"] as const;
const columns = types.map((type, index): Column => ({ id: index + 1, name: `c ${type}`, required: false, type }));
const cells: readonly (readonly Cell[])[] = [
  [true, null],
  [-7, null],
  [2n ** 62n, null],
  [0.25, null],
  ["Tromsø", null],
  [Buffer.from([0, 255]), null],
  [20_000, null],
  [1_700_000_000_123_456, null],
  [12345n, null],
];

function written(of: readonly Column[], values: readonly (readonly Cell[])[]) {
  const file = new ParquetFileWriter(of);
  file.add(values);
  return file.finish();
}

test("a Parquet data file stores all column types, with field ids", async () => {
  const { bytes } = written(columns, cells);
  const file = bytes.buffer.slice(bytes.byteOffset, bytes.byteOffset + bytes.length) as ArrayBuffer;
  assert.deepEqual(
    parquetMetadata(file)
      .schema.slice(1)
      .map(({ field_id }) => field_id),
    columns.map(({ id }) => id),
  );
  const rows = await parquetReadObjects({
    file,
    compressors: { ZSTD: (part) => zstdDecompressSync(part) },
    utf8: false,
  });
  assert.deepEqual(Object.values(rows[0] ?? {}).slice(0, 5), [true, -7, 2n ** 62n, 0.25, "Tromsø"]);
  assert.deepEqual(rows[0]?.["c date"], new Date(20_000 * 86_400_000));
  assert.deepEqual(rows[0]?.["c timestamptz"], new Date(1_700_000_000_123));
  assert.equal(rows[0]?.["c decimal(9, 2)"], 123.45);
  assert.deepEqual(
    Object.values(rows[1] ?? {}),
    columns.map(() => null),
  );
});

test("a Parquet data file is read back, also with renamed, added and widened columns", () => {
  const { bytes } = written(columns, cells);
  assert.deepEqual(readParquet(bytes, columns), cells);
  const changed: Column[] = [
    { id: 5, name: "city", required: false, type: "string" },
    { id: 99, name: "new", required: false, type: "long" },
    { id: 2, name: "c int", required: false, type: "long" },
  ];
  assert.deepEqual(readParquet(bytes, changed), [
    ["Tromsø", null],
    [null, null],
    [-7, null],
  ]);
  const large = { id: 1, name: "sum", required: false, type: "decimal(38, 0)" } as const;
  const decimals = [[-(10n ** 30n), 1n, null]];
  assert.deepEqual(readParquet(written([large], decimals).bytes, [large]), decimals);
});

test("a large Parquet file is read in batches with a limited number of rows", () => {
  const column = { id: 1, name: "id", required: false, type: "string" } as const;
  const ids = Array.from({ length: 130_000 }, (_, row) => (row % 500 === 7 ? null : `Tromsø ${row}`));
  const file = new ParquetFileWriter([column]);
  file.add([ids.slice(0, 120_000)]);
  file.add([ids.slice(120_000)]);
  const { bytes } = file.finish();
  const rows: (number | undefined)[] = [];
  for (const [values] of readParquetInRowChunks(bytes, [column])) rows.push(values?.length);
  assert.deepEqual(rows, [100_000, 30_000]);
  assert.deepEqual(readParquet(bytes, [column]), [ids]);
});

test("an Iceberg manifest round-trips its entries, with 63-bit snapshot ids", async () => {
  const entry = {
    ...{ status: 1, snapshot_id: 2n ** 62n + 1n, sequence_number: 3, file_sequence_number: null },
    data_file: {
      ...{ content: 0, file_path: "s3://lake/a.parquet", file_format: "PARQUET", partition: {} },
      ...{ record_count: 2, file_size_in_bytes: 100, ...written(columns, cells).metrics },
    },
  };
  const manifest = writeManifest([entry], { schema: "{}", schemaId: 0, content: 0 });
  const [read] = await readManifest({ read: () => manifest }, { manifest_path: "manifest", manifest_length: 0 });
  assert.equal(read?.snapshot_id, entry.snapshot_id);
  assert.equal(read?.file_sequence_number, null);
  assert.deepEqual({ ...read?.data_file.null_value_counts?.[0] }, { key: 1, value: 1 });
  const long = read?.data_file.lower_bounds?.find(({ key }) => key === 3)?.value;
  assert.equal(long?.readBigInt64LE(), 2n ** 62n);
});

test("a Parquet string column has lower and upper bounds in UTF-8 order, unless its values are long", () => {
  const column = { id: 1, name: "a", required: false, type: "string" } as const;
  // In UTF-16 the order of these two is the opposite.
  assert.equal(written([column], [["😀", "\uffff"]]).metrics.upper_bounds[0]?.value.toString(), "😀");
  assert.deepEqual(written([column], [["a", "x".repeat(100)]]).metrics.upper_bounds, []);
  assert.equal(written([column], [["a", null, "b"]]).metrics.upper_bounds[0]?.value.toString(), "b");
});

const columnOf = (type: string) => new NestedSchemaEvolution([], 0).column("c", parseType(type));

test("nested Parquet values with nulls and empty lists at each level round-trip", async () => {
  const text =
    "struct<a list<struct<b list<float32>,c uuid>>,d map<string,map<int64,boolean>>,e timestamp,f decimal(30,2)>";
  const column = columnOf(text);
  await fc.assert(
    fc.property(fc.array(fc.option(arbitraryValue(parseType(text)))), (values) => {
      assert.deepEqual(readParquet(written([column], [values]).bytes, [column]), [values]);
    }),
    { numRuns: 40 },
  );
});

test("dictionary-encoded nested columns from another Parquet writer are read by field id", () => {
  const column = columnOf("list<struct<dropped string,kept string>>");
  const data = [[{ dropped: "x", kept: "\ufeffa" }, null], [], null, ...Array(50).fill([{ dropped: null, kept: "b" }])];
  const bytes = parquetWriteBuffer({ schema: toParquetSchema([column]).elements, columnData: [{ name: "c", data }] });
  const fields = [
    { id: 9, name: "added", required: false, type: "long" },
    { id: 4, name: "renamed", required: false, type: "string" },
  ] as const;
  const type = {
    type: "list",
    "element-id": 2,
    element: { type: "struct", fields },
    "element-required": false,
  } as const;
  const [values = []] = readParquet(Buffer.from(bytes), [{ ...column, type }]);
  assert.deepEqual(values.slice(0, 4), [[[null, "\ufeffa"], null], [], null, [[null, "b"]]]);
});

test("a row group of large, highly compressed rows is read in batches of limited size", () => {
  const column = columnOf("string");
  const data = Array.from({ length: 20 }, (_, row) => String(row).padEnd(2 ** 20));
  const compressors = { ZSTD: (part: Uint8Array) => zstdCompressSync(part) };
  const schema = toParquetSchema([column]).elements;
  const bytes = parquetWriteBuffer({ schema, codec: "ZSTD", compressors, columnData: [{ name: "c", data }] });
  const rows = Array.from(readParquetInRowChunks(Buffer.from(bytes), [column]), ([values]) => values?.length);
  assert.deepEqual(rows, [decodedPartBytesMax / 2 ** 20, decodedPartBytesMax / 2 ** 20, 4]);
});

test("large Parquet row groups are copied with their column bounds, unless a column's type has changed", () => {
  const of = [columns[2], columns[4], columns[7]] as Column[];
  const rows = Array.from({ length: 30_000 }, (_, row) => row);
  const values = [rows.map((row) => row - 5), rows.map((row) => (row === 7 ? null : `ø${row}`)), rows];
  const { bytes } = written(of, values);
  const file = new ParquetFileWriter(of.map((column) => ({ ...column, name: `new ${column.name}` })));
  const first = [[2n ** 60n], ["a"], [null]];
  file.add(first);
  assert(file.copy(bytes, readParquetFooter(bytes)));
  const all = values.map((column, index) => [...(first[index] ?? []), ...column]);
  const merged = file.finish();
  assert.deepEqual(readParquet(merged.bytes, of), all);
  assert.deepEqual({ ...merged.metrics, column_sizes: [] }, { ...written(of, all).metrics, column_sizes: [] });
  assert.equal(merged.metrics.lower_bounds[0]?.value.readBigInt64LE(), -5n);
  assert(!new ParquetFileWriter(of.slice(1)).copy(bytes, readParquetFooter(bytes)));
});

test("text with invalid UTF-8 keeps its bytes when it is read and written again, and has no bounds", () => {
  const text = columns.filter(({ type }) => type === "string");
  const values = [["a", Buffer.of(0xff, 0x41), "\ufffd"]];
  const { bytes, metrics } = written(text, readParquet(written(text, values).bytes, text));
  assert.deepEqual(readParquet(bytes, text), values);
  assert.deepEqual([metrics.lower_bounds, metrics.upper_bounds], [[], []]);
});

test("the bounds of a column with zero include both of its signs", () => {
  const double = columns.filter(({ type }) => type === "double");
  for (const zero of [0, -0]) {
    const { lower_bounds: lower, upper_bounds: upper } = written(double, [[zero]]).metrics;
    assert.deepEqual([lower[0]?.value.readDoubleLE(), upper[0]?.value.readDoubleLE()], [-0, 0]);
  }
});

test("a map keeps the key -0 and repeated keys when it is read and written again", () => {
  const type = {
    type: "map",
    "key-id": 2,
    key: "double",
    "value-id": 3,
    value: "int",
    "value-required": false,
  } as const;
  const map = [{ id: 1, name: "m", required: false, type }];
  const maps = [[-0], [0, -0], [1, 1], [1, 2]].map((keys) => keys.map((key, at) => [key, at]));
  const { bytes } = written(map, [maps]);
  assert.deepEqual(written(map, readParquet(bytes, map)).bytes, bytes);
});
