/** Another program's reader finds the same values in data files and manifests. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { zstdDecompressSync } from "node:zlib";
import { parquetMetadata, parquetReadObjects } from "hyparquet";
import type { Cell, Column } from "../columns/column.ts";
import { readManifest, writeManifest } from "./manifest.ts";
import { ParquetFile } from "./parquet-file.ts";
import { readParquet, readParquetParts } from "./read-parquet.ts";

const types = ["boolean", "int", "long", "double", "string", "binary", "date", "timestamptz", "decimal(9, 2)"] as const;
const columns = types.map((type, index): Column => ({ id: index + 1, name: `c ${type}`, required: false, type }));
const cells: readonly (readonly Cell[])[] = [
  [true, null],
  [-7, null],
  [2n ** 62n, null],
  [0.25, null],
  ["Tromsø", null],
  [new Uint8Array([0, 255]), null],
  [20_000, null],
  [1_700_000_000_123_456n, null],
  [12345n, null],
];

function written(of: readonly Column[], values: readonly (readonly Cell[])[]) {
  const file = new ParquetFile(of);
  file.add(values);
  return file.finish();
}

test("a data file has all types, with field ids", async () => {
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

test("a data file can be read back, also with renamed, new and wider columns", async () => {
  const { bytes } = written(columns, cells);
  assert.deepEqual(await readParquet(bytes, columns), cells);
  const changed: Column[] = [
    { id: 5, name: "city", required: false, type: "string" },
    { id: 99, name: "new", required: false, type: "long" },
    { id: 2, name: "c int", required: false, type: "long" },
  ];
  assert.deepEqual(await readParquet(bytes, changed), [
    ["Tromsø", null],
    [null, null],
    [-7n, null],
  ]);
  const large = { id: 1, name: "sum", required: false, type: "decimal(38, 0)" } as const;
  const decimals = [[-(10n ** 30n), 1n, null]];
  assert.deepEqual(await readParquet(written([large], decimals).bytes, [large]), decimals);
});

test("a large file is read in parts, and small row groups together", async () => {
  const column = { id: 1, name: "id", required: false, type: "string" } as const;
  const ids = Array.from({ length: 130_000 }, (_, row) => (row % 500 === 7 ? null : `Tromsø ${row}`));
  const file = new ParquetFile([column]);
  file.add([ids.slice(0, 120_000)]);
  file.add([ids.slice(120_000)]);
  const { bytes } = file.finish();
  const rows: (number | undefined)[] = [];
  for await (const [values] of readParquetParts(bytes, [column])) rows.push(values?.length);
  assert.deepEqual(rows, [100_000, 30_000]);
  assert.deepEqual(await readParquet(bytes, [column]), [ids]);
});

test("a manifest returns its entries, with snapshot ids of 63 bits", async () => {
  const entry = {
    ...{ status: 1, snapshot_id: 2n ** 62n + 1n, sequence_number: 3, file_sequence_number: null },
    data_file: {
      ...{ content: 0, file_path: "s3://lake/a.parquet", file_format: "PARQUET", partition: {} },
      ...{ record_count: 2, file_size_in_bytes: 100, ...written(columns, cells).metrics },
    },
  };
  const [read] = await readManifest(await writeManifest([entry], { schema: "{}", schemaId: 0, content: 0 }));
  assert.equal(read?.snapshot_id, entry.snapshot_id);
  assert.equal(read?.file_sequence_number, null);
  assert.deepEqual({ ...read?.data_file.null_value_counts?.[0] }, { key: 1, value: 1 });
  const long = read?.data_file.lower_bounds?.find(({ key }) => key === 3)?.value;
  assert.equal(long?.readBigInt64LE(), 2n ** 62n);
});

test("texts without safe bounds have none", () => {
  const column = { id: 1, name: "a", required: false, type: "string" } as const;
  assert.deepEqual(written([column], [["a", "ø"]]).metrics.upper_bounds, []);
  assert.deepEqual(written([column], [["a", "x".repeat(100)]]).metrics.upper_bounds, []);
  assert.equal(written([column], [["a", null, "b"]]).metrics.upper_bounds[0]?.value.toString(), "b");
});
