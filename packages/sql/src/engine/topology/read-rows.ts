/**
 * Builds the source node of a query in ksqlDB's language: it decodes the records of a topic into a `streams` stream or
 * table of rows. Keys normally keep their bytes and partitions. But the bytes of a key with a schema id, or from a
 * connector, cannot be reproduced. Such keys are written again as JSON (`hasOwnKeys`), and so need a repartition.
 */

import { keyValueStore, type Stream, type ValueType } from "@samsa/streams";
import type { SqlType } from "../../common/values/sql-type.ts";
import type { Row } from "../../common/values/sql-value.ts";
import type { ReadNode } from "../../language/planning/plan-nodes.ts";
import { columnsWithRole, type DataSource, type KeyWindow } from "../../language/sources/source.ts";
import { rowValueType } from "../../storage/formats/row-bytes.ts";
import { withoutDescribingHeaders } from "../records/describing-headers.ts";
import { type RowStreamOrTable, type SerializedKey, tombstoneRow } from "../records/flow.ts";
import type { TopologyContext } from "../records/graph-context.ts";
import { partitionOfKey } from "../records/partition-samples.ts";
import { createRowReader, rawBytesValueType, serializedKeyType } from "../records/row-reader.ts";
import { isRowDeletedByTruncate, SourceChangeDecoder, type SourceRecord } from "../records/source-changes.ts";
import { hasIrreproducibleKeyBytes, sourceKeyFormatAndColumns } from "../records/source-keys.ts";
import { storedRowType } from "./stored-row-type.ts";

type Records = Stream<SerializedKey, Uint8Array>;
type ChangeOf = SourceChangeDecoder["changeOf"];

const misplacedKeyWarning =
  "Its key is not in the partition of its murmur2 hash, so the join misses it. Join a copy instead (CREATE … AS SELECT), or produce with partitioner=murmur2_random.";

export function readRows(node: ReadNode, context: TopologyContext): RowStreamOrTable {
  const { source, time } = node;
  const { builder, from, log, nameOf } = context;
  const changes = new SourceChangeDecoder({ ...node, salvages: node.needed !== undefined }, log, context.hasRawKeys);
  const timeOf = (record: SourceRecord): number => {
    const timeMs = changes.timeOf(record);
    if (timeMs <= Number.MAX_SAFE_INTEGER) return timeMs;
    const reason = `${time?.text} is too large for a time in milliseconds, so the row is skipped.`;
    log({ doing: `reading the time of a record of ${source.topic}`, reason });
    return -1;
  };
  const records = builder.stream<SerializedKey, Uint8Array>(source.topic, {
    key: serializedKeyType(
      source.window,
      columnsWithRole(source, "key").length === 0 ? undefined : rawBytesValueType(source.keyFormat),
    ),
    value: rawBytesValueType(source.valueFormat),
    from: source.kind === "TABLE" ? "earliest" : from(source.topic),
    ...(time === undefined ? {} : { timestamp: timeOf }),
  });
  const hasOwnKeys = hasIrreproducibleKeyBytes(source);
  const changeOf = checkedChanges(source, changes, context);
  const rowType = storedRowType(node, context);
  const stream = hasOwnKeys
    ? rekeyedRows(records, source, changeOf, rowType, context)
    : rowsOf(records, changeOf, rowType);
  const key = sourceKeyFormatAndColumns(source);
  const keyed = { key, window: source.window, partitionedLike: hasOwnKeys ? undefined : [source.topic] };
  if (source.kind === "STREAM") {
    const reader = createRowReader({ ...source, keyFormat: key.format, envelope: undefined });
    return { kind: "stream", stream, ...keyed, rowOfKey: (recordKey) => reader.read(recordKey, undefined) };
  }
  const partitioned = hasOwnKeys ? repartitionIfWindowed(stream, source.window) : stream;
  const table = partitioned.toTable({ store: nameOf(`table-${source.name}`) });
  return { kind: "table", table, ...keyed, rows: { view: table.view, rowOf: (_key, row) => row, hasOwnKeys } };
}

/** Adds the checks that depend on the position of a record. */
function checkedChanges(source: DataSource, changes: SourceChangeDecoder, context: TopologyContext): ChangeOf {
  const { log } = context;
  const hasOwnKeys = hasIrreproducibleKeyBytes(source);
  const firstOffsets = source.kind === "STREAM" ? context.firstOffsets : undefined;
  const sample = context.partitionSamples?.get(source.topic);
  return (record, origin, previous) => {
    const partition = origin?.partition ?? 0;
    const offset = origin?.offset ?? 0;
    if (offset < (firstOffsets?.get(source.topic)?.[partition] ?? 0)) return undefined;
    if (record.timestamp < 0)
      log({ doing: `reading a record of ${source.topic}`, reason: "The record has no timestamp, so its time is 0." });
    const change = changes.changeOf(record, origin, previous);
    if (hasOwnKeys || typeof change !== "object" || change.key === null) return change;
    const count = context.hashedTopics?.get(source.topic);
    if (count !== undefined && partitionOfKey(change.key, count) !== partition)
      log({ doing: `joining a record of ${source.topic}`, reason: misplacedKeyWarning });
    const reason = sample?.add(change.key, record.key ?? change.key, partition);
    if (reason !== undefined) log({ doing: `joining ${source.topic}`, reason });
    return change;
  };
}

/** Topics have all windows of a key in one partition, but automatic repartitioning would hash the window too. */
export function repartitionIfWindowed<Value>(
  stream: Stream<SerializedKey, Value>,
  window: KeyWindow | undefined,
): Stream<SerializedKey, Value> {
  if (window === undefined) return stream;
  // Outer joins keep records without a key, although the type does not show it.
  return stream.repartition({ partitioner: (_row, key, count) => (key === null ? 0 : partitionOfKey(key, count)) });
}

function rowsOf(records: Records, changeOf: ChangeOf, rowType: ValueType<Row>): Stream<SerializedKey, Row> {
  return records.processValues<Row>(
    () => ({
      process(record, { forward, origin }) {
        const change = changeOf(record, origin);
        if (typeof change !== "object") return;
        // A normalized key is equal to the given one, so the row needs no other partition.
        const result = {
          key: change.key as never,
          value: change.row ?? tombstoneRow,
          headers: withoutDescribingHeaders(record.headers),
        };
        forward(record.timestamp < 0 ? { ...result, timestamp: 0 } : result);
      },
    }),
    { value: rowType },
  );
}

/** Values of these types have a fixed size, so a database sends them with each change. */
const smallKinds: readonly SqlType["kind"][] = ["BOOLEAN", "INT", "BIGINT", "DOUBLE", "DATE", "TIME", "TIMESTAMP"];

/**
 * Decodes rows whose keys are written again, so they are repartitioned before a node that needs equal keys together.
 * Before that, a database's table stores each key with its partition and its large values. An update can omit those
 * values, and a TRUNCATE must find the keys.
 */
function rekeyedRows(
  records: Records,
  source: DataSource,
  changeOf: ChangeOf,
  rowType: ValueType<Row>,
  { builder, nameOf, log, onUnchangedValue }: TopologyContext,
): Stream<SerializedKey, Row> {
  const types = { key: serializedKeyType(source.window), value: rowValueType };
  const isStored = source.envelope !== undefined && source.kind === "TABLE";
  const handle = isStored ? builder.store(nameOf(`previous-${source.name}`), keyValueStore(types)) : undefined;
  const areLarge = columnsWithRole(source, "value").map(({ type }) => !smallKinds.includes(type.kind));
  return records.process<SerializedKey, Row>(
    () => ({
      process(record, context) {
        const store = handle && context.store(handle);
        const change = changeOf(record, context.origin, (key) => {
          const previous = store?.get(key)?.value.slice(1);
          if (previous !== undefined) onUnchangedValue?.(source.topic);
          return previous;
        });
        const position = { partition: context.origin?.partition ?? context.partition, timestamp: record.timestamp };
        const headers = withoutDescribingHeaders(record.headers);
        const emit = (key: SerializedKey, row: Row | null): void => {
          store?.put(
            key,
            row && [position.partition, ...areLarge.map((isLarge, index) => (isLarge ? (row[index] ?? null) : null))],
            record.timestamp,
          );
          context.forward({ key, value: row ?? tombstoneRow, headers, timestamp: Math.max(record.timestamp, 0) });
        };
        // The key is null for records without one, although the type does not show it.
        if (typeof change === "object") emit(change.key as SerializedKey, change.row);
        if (change !== "truncate" || store === undefined) return;
        // The store of a push query has the rows of all partitions.
        for (const [key, { value, timestamp }] of Array.from(store.range()))
          if (isRowDeletedByTruncate({ partition: Number(value[0]), timestamp }, position)) emit(key, null);
        const reason = `The table was truncated. If the topic has other partitions than ${position.partition}, their rows may remain.`;
        log({ doing: `reading a record of ${source.topic}`, reason });
      },
    }),
    { ...types, value: rowType, stores: handle === undefined ? [] : [handle] },
  );
}
