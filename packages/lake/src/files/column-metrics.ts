/** The counts and bounds of a data file's columns, by which engines skip files and row groups. */
import { isUtf8, toBufferView } from "@samsa/values";
import type { ColumnMetaData, RowGroup } from "hyparquet";
import { unconvertMinMax } from "hyparquet-writer/src/unconvert.js";
import type { ColumnType } from "../columns/column.ts";
import type { ParquetSchemaNode } from "./parquet-schema.ts";

/** Avro's form of a map with numbers as keys. */
export type EntriesByFieldId<Value> = readonly { readonly key: number; readonly value: Value }[];

export interface ColumnMetrics {
  /** The bytes in the file. */
  readonly column_sizes: EntriesByFieldId<number>;
  readonly value_counts: EntriesByFieldId<number>;
  readonly null_value_counts: EntriesByFieldId<number>;
  readonly lower_bounds: EntriesByFieldId<Buffer>;
  readonly upper_bounds: EntriesByFieldId<Buffer>;
}

/** Text is in UTF-8. */
type Bound = number | bigint | Uint8Array;
/** `none`: there are only nulls. `unknown`: the values have no valid bounds. */
export type ColumnBounds = readonly [lowest: Bound, highest: Bound] | "none" | "unknown";

/** An upper bound must not be truncated downwards, so longer text has none. */
export const columnBoundBytesMax = 32;

/** `values`: a page in the encoding PLAIN, at the start of its memory. */
export function columnBoundsOfPage(type: ColumnType, values: Buffer): ColumnBounds {
  if (values.length === 0) return "none";
  const { buffer, length } = values;
  switch (type) {
    case "int":
    case "date":
      return boundsOfNumbers(new Int32Array(buffer, 0, length / 4));
    case "float":
      return boundsOfNumbers(new Float32Array(buffer, 0, length / 4));
    case "double":
      return boundsOfNumbers(new Float64Array(buffer, 0, length / 8));
    case "long":
    case "time":
    case "timestamp":
    case "timestamptz":
      return boundsOfLongs(values);
    case "string":
      return boundsOfText(values);
    default:
      return "unknown";
  }
}

function boundsOfNumbers(numbers: Int32Array | Float32Array | Float64Array): ColumnBounds {
  let [lowest, highest] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
  for (let index = 0; index < numbers.length; index++) {
    lowest = Math.min(lowest, numbers[index] as number);
    highest = Math.max(highest, numbers[index] as number);
  }
  // Engines skip files as if -0 were below 0, and compare rows as if the two were equal.
  return Number.isNaN(lowest) ? "unknown" : [lowest === 0 ? -0 : lowest, highest === 0 ? 0 : highest];
}

function boundsOfLongs(values: Buffer): ColumnBounds {
  const halves = new Int32Array(values.buffer, 0, values.length / 4);
  const isBelow = (one: number, other: number): boolean =>
    halves[one + 1] === halves[other + 1]
      ? (halves[one] as number) >>> 0 < (halves[other] as number) >>> 0
      : (halves[one + 1] as number) < (halves[other + 1] as number);
  let [lowest, highest] = [0, 0];
  for (let index = 2; index < halves.length; index += 2) {
    if (isBelow(highest, index)) highest = index;
    else if (isBelow(index, lowest)) lowest = index;
  }
  return [values.readBigInt64LE(4 * lowest), values.readBigInt64LE(4 * highest)];
}

function boundsOfText(values: Buffer): ColumnBounds {
  const isBelow = (one: number, other: number): boolean => {
    const length = values[one] as number;
    const otherLength = values[other] as number;
    for (let at = 4, end = 4 + Math.min(length, otherLength); at < end; at++) {
      const difference = (values[one + at] as number) - (values[other + at] as number);
      if (difference !== 0) return difference < 0;
    }
    return length < otherLength;
  };
  let [lowest, highest] = [0, 0];
  for (let at = 0; at < values.length; at += 4 + (values[at] as number)) {
    if (values.readUInt32LE(at) > columnBoundBytesMax) return "unknown";
    if (isBelow(highest, at)) highest = at;
    else if (isBelow(at, lowest)) lowest = at;
  }
  const copy = (at: number) => new Uint8Array(values.subarray(at + 4, at + 4 + (values[at] as number)));
  const bounds = [copy(lowest), copy(highest)] as const;
  // Engines decode the bounds, and merged files of Spark can have any bytes.
  return bounds.every((bound) => isUtf8(toBufferView(bound))) ? bounds : "unknown";
}

export function mergeColumnBounds(one: ColumnBounds, other: ColumnBounds): ColumnBounds {
  if (one === "none" || other === "unknown") return other;
  if (other === "none" || one === "unknown") return one;
  return [isLess(other[0], one[0]) ? other[0] : one[0], isLess(one[1], other[1]) ? other[1] : one[1]];
}

function isLess(one: Bound, other: Bound): boolean {
  if (typeof one === "object") return Buffer.compare(one, other as Uint8Array) < 0;
  return one < (other as number) || (Object.is(one, -0) && Object.is(other, 0));
}

/** `leaves`: in the order of the row groups' columns. Parts of nested columns have only their sizes. */
export function columnMetricsOf(leaves: readonly ParquetSchemaNode[], groups: readonly RowGroup[]): ColumnMetrics {
  const all = leaves.map((leaf, index) => ({
    ...leaf,
    chunks: groups.flatMap(({ columns }) => columns[index]?.meta_data ?? []),
  }));
  const flat = all.filter(({ path }) => path.length === 1);
  const sums = (of: typeof all, count: (chunk: ColumnMetaData) => bigint | undefined) =>
    of.map(({ column, chunks }) => ({
      key: column.id,
      value: chunks.reduce((sum, chunk) => sum + Number(count(chunk) ?? 0), 0),
    }));
  const bounds = (side: 0 | 1) =>
    flat.flatMap(({ column, element, chunks }) => {
      const joined = chunks.map(boundsOfChunk).reduce(mergeColumnBounds, "none");
      // For these types, Iceberg encodes a bound as Parquet does.
      const bytes =
        typeof joined === "string" ? undefined : unconvertMinMax(joined[side], element, false, columnBoundBytesMax);
      return bytes === undefined ? [] : [{ key: column.id, value: Buffer.from(bytes) }];
    });
  return {
    column_sizes: sums(all, (chunk) => chunk.total_compressed_size),
    value_counts: sums(flat, (chunk) => chunk.num_values),
    null_value_counts: sums(flat, (chunk) => chunk.statistics?.null_count),
    lower_bounds: bounds(0),
    upper_bounds: bounds(1),
  };
}

function boundsOfChunk({ num_values: values, statistics }: ColumnMetaData): ColumnBounds {
  const { min_value: lowest, max_value: highest, null_count: nulls } = statistics ?? {};
  if (lowest !== undefined && highest !== undefined) return [lowest as Bound, highest as Bound];
  return nulls === values ? "none" : "unknown";
}
