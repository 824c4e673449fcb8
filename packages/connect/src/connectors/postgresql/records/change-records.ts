/** Makes Debezium's records of changes and of the rows of a snapshot. */

import { createProblem, type RaiseProblem } from "@samsa/health/problems";
import { defaultUnavailablePlaceholder, normalizeInteger, placeholderPredicate, setOwnField } from "@samsa/values";
import type { Schema, SourceRecord } from "../../../connector/index.ts";
import { logicalTypeNames } from "../../../connector/values/logical-names.ts";
import { type FlatStruct, shareStruct } from "../../../connector/values/value-bytes.ts";
import { type snapshotFieldValues, storedPlaceholderDifference } from "../../debezium/envelope-schema.ts";
import { formatTableName } from "../catalog/table-catalog.ts";
import type { PgoutputChange, PgoutputTuple } from "../pgoutput.ts";
import { keyNotInReplicaIdentityProblem } from "../table-problems.ts";
import type { MappedColumn, PostgresTableMapping } from "./table-mapping.ts";

export interface PostgresRecordSettings {
  /** The connector's version. */
  readonly version: string;
  readonly prefix: string;
  readonly database: string;
  readonly hasTombstones: boolean;
  /** Stands for large values that PostgreSQL leaves out, since the statement did not change them. */
  readonly placeholder: string;
  /** SQL and tables learn a custom placeholder from that header, unless it is empty. */
  readonly hasTypesHeader: boolean;
  /** Called when copies of a table will differ from it. */
  readonly raise: RaiseProblem;
}

export interface ChangeOrigin {
  readonly snapshot: (typeof snapshotFieldValues)[number];
  /** When the transaction was committed. */
  readonly committedUs: bigint;
  readonly transactionId: number;
  readonly lsn: bigint;
  /** The end of the transaction before; undefined if there was none yet. */
  readonly lastCommitLsn: bigint | undefined;
}

type Row = Record<string, unknown>;
type Operation = "r" | "c" | "u" | "d" | "t";

interface EventMetadata {
  readonly source: FlatStruct;
  readonly nowMs: number;
  readonly nowNs: bigint;
}

export class PostgresRecordBuilder {
  readonly #settings: PostgresRecordSettings;
  readonly #nowMs: () => number;
  readonly #isPlaceholder: (value: unknown) => boolean;
  /** Why a new row has null instead of a value. Its record is a bad record. */
  readonly #errors = new WeakMap<Row, string>();

  constructor(settings: PostgresRecordSettings, nowMs: () => number) {
    this.#settings = settings;
    this.#nowMs = nowMs;
    this.#isPlaceholder = placeholderPredicate(settings.placeholder);
  }

  ofSnapshot(shape: PostgresTableMapping, tuples: readonly PgoutputTuple[], origin: ChangeOrigin): SourceRecord[] {
    const metadata = this.#metadata(shape, origin);
    shareStruct(metadata.source);
    return tuples.map((tuple) => this.#recordWith(shape, "r", null, this.#row(shape, tuple), metadata));
  }

  /** Sinks delete all rows that the topic had before. */
  ofTruncate(shape: PostgresTableMapping, origin: ChangeOrigin): SourceRecord {
    return { ...this.#record(shape, "t", { before: null, after: null }, origin), key: undefined };
  }

  /** One record, or three for an update that changes the key: the old key is deleted, the new one created. */
  ofChange(shape: PostgresTableMapping, change: PgoutputChange, origin: ChangeOrigin): SourceRecord[] {
    if (change.type === "insert") {
      return [this.#record(shape, "c", { before: null, after: this.#row(shape, change.after) }, origin)];
    }
    const before = change.before === undefined ? null : this.#oldRow(shape, change.before);
    const after = change.type === "update" ? this.#row(shape, change.after) : null;
    const losesKey = after === null || isKeyChanged(shape, change);
    // An update could have changed the primary key unnoticed. A key that the user has chosen need not be unique.
    if ((losesKey || !shape.hasCustomKey) && shape.columns.some(({ isKey, isInOldRow }) => isKey && !isInOldRow)) {
      this.#settings.raise(
        createProblem(
          "rows-not-deleted",
          formatTableName(shape),
          `Sinks keep rows that are deleted or get another key: ${keyNotInReplicaIdentityProblem(shape)}`,
        ),
      );
      if (before !== null && after === null) return [this.#deletionWithoutKey(shape, before, origin)];
      return [this.#record(shape, "u", { before: null, after }, origin)];
    }
    if (before !== null && after === null) return this.#deletion(shape, before, origin);
    if (before !== null && after !== null && losesKey) return this.#keyChange(shape, before, after, origin);
    return [this.#record(shape, "u", { before: shape.isOldRowWhole ? before : null, after }, origin)];
  }

  #deletion(shape: PostgresTableMapping, before: Row, origin: ChangeOrigin): SourceRecord[] {
    const deletion = this.#record(shape, "d", { before, after: null }, origin);
    // Without a key, compaction could not use a tombstone.
    if (!this.#settings.hasTombstones || deletion.key === undefined) return [deletion];
    return [deletion, { ...deletion, value: { value: null } }];
  }

  /** A key is never invented: its unknown columns are null in `before`, and the record has none. */
  #deletionWithoutKey(shape: PostgresTableMapping, before: Row, origin: ChangeOrigin): SourceRecord {
    for (const { name, isKey, isInOldRow } of shape.columns) if (isKey && !isInOldRow) setOwnField(before, name, null);
    const record = this.#record(shape, "d", { before, after: null }, origin);
    return { ...record, key: undefined, value: { ...record.value, schema: shape.nullableEnvelope } };
  }

  #keyChange(shape: PostgresTableMapping, before: Row, after: Row, origin: ChangeOrigin): SourceRecord[] {
    const header = (key: string, row: Row) => ({ headers: [{ key, ...keyOf(shape, row) }] });
    const creation = this.#record(shape, "c", { before: null, after }, origin);
    return [
      ...this.#deletion(shape, before, origin).map((record) => ({
        ...record,
        ...header("__debezium.newkey", after),
      })),
      { ...creation, ...header("__debezium.oldkey", before) },
    ];
  }

  #record(
    shape: PostgresTableMapping,
    op: Operation,
    { before, after }: { readonly before: Row | null; readonly after: Row | null },
    origin: ChangeOrigin,
  ): SourceRecord {
    return this.#recordWith(shape, op, before, after, this.#metadata(shape, origin));
  }

  #metadata(shape: PostgresTableMapping, origin: ChangeOrigin): EventMetadata {
    const nowMs = this.#nowMs();
    return { source: this.#source(shape, origin), nowMs, nowNs: BigInt(nowMs) * 1_000_000n };
  }

  #recordWith(
    shape: PostgresTableMapping,
    op: Operation,
    before: Row | null,
    after: Row | null,
    { source, nowMs, nowNs }: EventMetadata,
  ): SourceRecord {
    const value = { before, after, source, transaction: null, op, ts_ms: nowMs, ts_us: nowMs * 1000, ts_ns: nowNs };
    const isValid = !shape.columns.some(
      ({ name, isRequired, isInOldRow }) =>
        isRequired && (after?.[name] === null || (isInOldRow && before?.[name] === null)),
    );
    return {
      topic: shape.topic,
      isOrdered: true,
      refused: after === null ? undefined : this.#errors.get(after),
      key: shape.keySchema && keyOf(shape, after ?? before ?? {}),
      value: { schema: isValid ? shape.envelope : shape.nullableEnvelope, value },
    };
  }

  #source(
    shape: PostgresTableMapping,
    { snapshot, committedUs, transactionId, lsn, lastCommitLsn }: ChangeOrigin,
  ): FlatStruct {
    const { version, prefix, database } = this.#settings;
    return {
      version,
      connector: "postgresql",
      name: prefix,
      ts_ms: Number(committedUs / 1000n),
      snapshot,
      db: database,
      sequence: `[${lastCommitLsn === undefined ? "null" : `"${lastCommitLsn}"`},"${lsn}"]`,
      ts_us: normalizeInteger(committedUs),
      ts_ns: committedUs * 1000n,
      schema: shape.schema,
      table: shape.table,
      txId: transactionId,
      lsn: normalizeInteger(lsn),
      xmin: null,
      origin: null,
      origin_lsn: null,
      ...(shape.columnTypes === undefined ? {} : { columns: shape.columnTypes }),
    };
  }

  #row(shape: PostgresTableMapping, tuple: PgoutputTuple): Row {
    const row: Row = {};
    for (const [index, column] of shape.columns.entries()) {
      if (column.codec === undefined) continue;
      const text = tuple[index];
      const value = this.#value(shape, column, text);
      setOwnField(row, column.name, value);
      const error = text && (value === null || Array.isArray(value)) ? column.codec.errorOf?.(text) : undefined;
      if (error !== undefined)
        this.#errors.set(row, `The column ${formatTableName(shape)}.${column.name} has ${error}.`);
    }
    return row;
  }

  /** With REPLICA IDENTITY FULL the whole row is there; otherwise only the columns that identify it. */
  #oldRow(shape: PostgresTableMapping, tuple: PgoutputTuple): Row {
    const row: Row = {};
    for (const [index, column] of shape.columns.entries()) {
      if (column.codec === undefined) continue;
      setOwnField(
        row,
        column.name,
        column.isInOldRow ? this.#value(shape, column, tuple[index]) : column.valueWhenUnknown,
      );
    }
    return row;
  }

  #value(
    shape: PostgresTableMapping,
    { name, codec, isReselected }: MappedColumn,
    text: string | null | undefined,
  ): unknown {
    // The row is gone, so a later change deletes it.
    if (text === undefined && isReselected) return null;
    if (text === undefined) return codec && this.#placeholderOf(codec.schema, shape, name);
    if (text === null) return null;
    const value = codec?.read(text);
    const loss = this.#isPlaceholder(value) ? `${storedPlaceholderDifference}.` : codec?.lossOf?.(text);
    if (loss !== undefined)
      this.#settings.raise(
        createProblem("values-changed", formatTableName(shape), `Values of ${formatTableName(shape)}.${name} ${loss}`),
      );
    return value;
  }

  #placeholderOf(schema: PostgresTableMapping["envelope"], shape: PostgresTableMapping, column: string): unknown {
    const { placeholder, hasTypesHeader } = this.#settings;
    if (!fitsPlaceholder(schema)) {
      this.#settings.raise(
        createProblem(
          "rows-outdated",
          formatTableName(shape),
          `An update has left a large value in ${formatTableName(shape)}.${column} unchanged, and it could not be queried. The record has null instead. REPLICA IDENTITY FULL avoids that.`,
        ),
      );
      return null;
    }
    if (placeholder !== defaultUnavailablePlaceholder && (!hasTypesHeader || placeholder === ""))
      this.#settings.raise(
        createProblem(
          "risky-setting",
          formatTableName(shape),
          `An update has left a large value in ${formatTableName(shape)}.${column} unchanged, and SQL and tables take its placeholder for the value. Remove unavailable.value.placeholder, or use one that is not empty with types.header=true.`,
        ),
      );
    if (schema.type === "bytes") return Buffer.from(placeholder);
    if (schema.type === "map") return { [placeholder]: placeholder };
    if (schema.type !== "array") return placeholder;
    const isText = schema.items?.type === "string";
    // Converters encode each byte as a decimal or a time, and readers recognize only the default placeholder then.
    if (!isText && schema.items?.name !== undefined && placeholder !== defaultUnavailablePlaceholder)
      this.#settings.raise(
        createProblem(
          "risky-setting",
          formatTableName(shape),
          `An update has left a large list in ${formatTableName(shape)}.${column} unchanged, and readers can take its placeholder for the list. Remove unavailable.value.placeholder, or set REPLICA IDENTITY FULL.`,
        ),
      );
    // Debezium's form for arrays of numbers: the bytes of the text.
    return isText ? [placeholder] : [...Buffer.from(placeholder)];
  }
}

/** The placeholder is a text or its bytes. In a list, each byte is a number with up to three digits. */
export function fitsPlaceholder({ type, name, items }: Schema): boolean {
  if (items === undefined) return /^(?:string|bytes|map)$/.test(type) && name !== logicalTypeNames.decimal;
  if (items.name !== logicalTypeNames.decimal) return /^(?:string|int\d+|float|double)$/.test(items.type);
  const { scale = 0, "connect.decimal.precision": precision = Infinity } = items.parameters ?? {};
  return Number(scale) >= 0 && Number(precision) - Number(scale) >= 3;
}

export function isKeyChanged({ columns }: PostgresTableMapping, change: PgoutputChange): boolean {
  if (change.type !== "update" || change.before === undefined) return false;
  const { before, after } = change;
  return columns.some(
    ({ isKey, isInOldRow }, index) =>
      isKey && isInOldRow && after[index] !== undefined && before[index] !== after[index],
  );
}

function keyOf(shape: PostgresTableMapping, row: Row): { schema: PostgresTableMapping["keySchema"]; value: unknown } {
  const value: Row = {};
  for (const { field } of shape.keySchema?.fields ?? []) setOwnField(value, field, row[field]);
  return { schema: shape.keySchema, value };
}
