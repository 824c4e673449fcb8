/**
 * `DataSource`, the catalogue's entry for a stream, table or view: its topic, columns, formats and indexes. An entry
 * never changes. ALTER creates a new object, which the comments call a later *version* of the source.
 *
 * A source with an `envelope` is filled by a connector from a table in "its database". A *field* is a column's name in
 * the JSON of records, which a rename does not change. A *scale* is the number of decimal places that a `numeric` was
 * written with.
 */

import type { CompressionName } from "@samsa/client";
import { type ColumnDefinition, orderedKeyOf } from "../../common/parser/columns.ts";
import type { Collation } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import type { ChangeEnvelopeKind, FormerColumns } from "../../storage/formats/database-format.ts";
import type { FormatSettings } from "../../storage/formats/format-settings.ts";
import type { FormatColumn } from "../../storage/formats/row-format.ts";
import type { DatabaseSettings } from "../settings/database-settings.ts";
import type { EnforcedConstraints } from "./constraints.ts";
import type { SourceDeclaration, SourceKind } from "./declaration.ts";

/** The numbers that a serial column gives out, through all versions of its table. */
export interface SerialCounter {
  /** The number of the statement that has begun it. */
  readonly since: number;
  /** That statement was a restart, so the table forgets the numbers of its deleted rows. */
  readonly isReset: boolean;
}

export interface DataSource {
  /** By the fields of the serial columns. */
  readonly counters?: ReadonlyMap<string, SerialCounter>;
  readonly name: string;
  readonly kind: SourceKind;
  /** CREATE SOURCE STREAM or TABLE: SQL cannot write to it. */
  readonly isReadOnly: boolean;
  readonly columns: readonly SourceColumn[];
  readonly topic: string;
  readonly keyFormat: FormatSettings;
  readonly valueFormat: FormatSettings;
  /** Set if the records are changes of a database's table. SQL cannot write to such a topic. */
  readonly envelope?: ChangeEnvelopeKind | undefined;
  /** The columns that its database has renamed or dropped. */
  readonly formerColumns?: FormerColumns | undefined;
  /** The names in OMIT_COLUMNS, in upper case. */
  readonly omittedColumns?: readonly string[];
  /**
   * The topics of the tables that inherit from it in its database, at any depth. A query in PostgreSQL's dialect reads
   * their rows too. Undefined if the table stands for its own rows only, so that a new child makes no result wrong.
   */
  readonly inheritedBy?: readonly string[];
  /** DATABASE_SETTINGS. A view has those of its sources. */
  readonly database?: DatabaseSettings;
  /** By the names of the columns in upper case, the types that the connector has converted, such as `money`. */
  readonly databaseTypes?: ReadonlyMap<string, string>;
  /** By the names of the columns in upper case, the collations that are not that of the database. */
  readonly collations?: ReadonlyMap<string, string>;
  /** By the same names, the labels of MySQL's ENUM columns. */
  readonly labels?: ReadonlyMap<string, readonly string[]>;
  /** By KEEP_SCALES, or by the version that has created it. See `scaledColumnsOf`. */
  readonly keepsScales?: true;
  /** The source has an envelope, or is the result of a query over such a source, directly or not. */
  readonly isOfDatabase?: true;
  /** Its declaration has RETENTION_MS or CLEANUP_POLICY, so rows that expire are intended. */
  readonly hasStatedCleanup?: true;
  /** Set if the keys are windowed. */
  readonly window?: KeyWindow;
  /** The column with the timestamp of a row; by default that of the record. */
  readonly timestamp?: TimestampColumn;
  /** Views close the windows of this column once it has advanced `delayMs` beyond them. */
  readonly watermark?: { readonly column: string; readonly delayMs: number };
  /** Set for a materialized view. `isStored`: its query keeps the rows for lookups. `hasEpochs`: it is one task, and publishes whole steps. */
  readonly view?: {
    readonly isAppendOnly: boolean;
    readonly isStored: boolean;
    readonly hasEpochs: boolean;
    readonly compression?: CompressionName;
    /** The columns by which its stored rows are sorted, as far as it shows them. */
    readonly sortedBy?: readonly string[];
    readonly indexes?: readonly ViewIndex[];
  };
  /** Set for a stored table. */
  readonly stored?: TableCopy | undefined;
  /** Set if it was declared in the dialect `postgresql`. It includes the changes of ALTER. */
  readonly declaration?: SourceDeclaration;
  /** The table was declared without a topic. DROP deletes its rows. */
  readonly ownsTopic?: true;
  /** Undefined if it has none. It is another object whenever one of them changes. */
  readonly constraints?: EnforcedConstraints | undefined;
  /** Set once ALTER TABLE has migrated its rows: the fields of its dropped columns. See `record-fields.ts`. */
  readonly droppedFields?: readonly string[];
  /** By field, the value in JSON of a record without it: the default with which its column was added. */
  readonly missingFields?: ReadonlyMap<string, string> | undefined;
  /** It got its PRIMARY KEY later, so its topic can still have deleted rows with generated keys. */
  readonly hadGeneratedKey?: true;
  /** The fields and types of a dropped PRIMARY KEY. Its deleted records can be unreadable with any other key. */
  readonly formerKey?: string | undefined;
  /** Undefined if it was created without authentication. */
  readonly author?: StatementAuthor;
}

/** The stored rows of a table. A change of its columns needs a new copy, unless its database renames or adds them. */
export interface TableCopy {
  /** For example `TABLE_ORDERS_5`. */
  readonly id: string;
  /** The number of the statement that has defined the copy. */
  readonly number: number;
  /** Its id, such as `TABLES_DEFAULT_3`, names the group and the topics. */
  readonly set: { readonly name: string; readonly id: string };
  readonly indexes: readonly ViewIndex[];
  /** The table as it was for its earlier copies, the newest first. One of them is read while this one is built. */
  readonly formers: readonly StoredTable[];
  /**
   * By the ids of the formers that only lack added columns, the topic's end offsets before these. Such a copy and the
   * records from there on are the table's rows.
   */
  readonly extendedFormers?: ReadonlyMap<string, readonly number[]>;
  /** The copy's rows have always kept the fields that have no column, so the copy can get columns in place. */
  readonly keepsUnknownFields?: boolean;
  /** The columns that the copy has got in place, with their names at that time. They are the table's last columns. */
  readonly addedColumns?: readonly SourceColumn[];
  /** Set once a column was renamed or added: the table as the copy was defined with it. The copy keeps these names. */
  readonly original?: StoredTable;
  /** The table was in use without a copy in this set, so its topic is read until it has one. */
  readonly isConverted: boolean;
  /** By partition, where the topic began when this copy did. It is empty if all began at 0. */
  readonly startOffsets: readonly number[];
  /** The topic when this copy began. A logged statement can lack these ids. */
  readonly origin: { readonly clusterId?: string | undefined; readonly topicId?: string | undefined };
}

export type StoredTable = DataSource & { readonly stored: TableCopy };

export const isStoredTable = (source: DataSource): source is StoredTable => source.stored !== undefined;

/** The columns that the table's copy has got in place, as this version of the table has them. */
export function addedColumnsOf({ columns, stored }: DataSource): readonly SourceColumn[] {
  return stored?.addedColumns === undefined ? noColumns : columns.slice(-stored.addedColumns.length);
}

const noColumns: readonly SourceColumn[] = [];

/** The table with the names that its copy has for the columns. A rename does not change these names. */
export function asInCopy(table: DataSource): DataSource {
  const { original, addedColumns } = table.stored ?? {};
  if (original === undefined || addedColumns === undefined) return original ?? table;
  return { ...table, columns: [...original.columns, ...addedColumns], stored: { ...original.stored, addedColumns } };
}

/** Undefined unless that copy of the table only lacks added columns. */
export function extensionOffsetsOf(
  { stored }: DataSource,
  copy: DataSource | undefined,
): readonly number[] | undefined {
  return stored?.extendedFormers?.get(copy?.stored?.id ?? "");
}

/** Whether its rows can be read by ranges, at an epoch. */
export function hasStore({ view, stored }: DataSource): boolean {
  return stored !== undefined || (view?.hasEpochs === true && view.isStored);
}

export function indexesOf({ view, stored }: DataSource): readonly ViewIndex[] {
  return (stored ?? view)?.indexes ?? [];
}

/** The names of the columns by which its stored rows are sorted. */
export function sortedKeyOf(source: DataSource): readonly string[] {
  return source.stored ? declaredKeyOf(source) : (source.view?.sortedBy ?? []);
}

/** The names of the key's columns, in the order of a stored table's PRIMARY KEY. Records have them as the columns are. */
export function declaredKeyOf(source: DataSource): readonly string[] {
  const ordered = orderedKeyOf(source.declaration?.columns ?? []);
  return ordered?.map(({ name }) => name.name) ?? columnsWithRole(source, "key").map(({ name }) => name);
}

export const hasJsonFields = ({ keyFormat, valueFormat }: DataSource): boolean =>
  keyFormat.name === "JSON" && valueFormat.name === "JSON" && valueFormat.isWrapped !== false;

/** For messages. */
export function kindInWords({ kind, stored, view }: DataSource): "table" | "view" | "stream" {
  if (view !== undefined && stored === undefined) return "view";
  return kind === "STREAM" ? "stream" : "table";
}

export interface SourceColumn extends FormatColumn {
  readonly role: SourceColumnRole;
  readonly isNotNull?: boolean;
  /** The decimal places of the `missingValue` of a database's `numeric` column. */
  readonly missingScale?: number | null;
  /** The lowest number that a serial column gives out, unless that is 1. */
  readonly firstNumber?: number;
  readonly default?: ColumnDefinition["default"];
  readonly isAlways?: ColumnDefinition["isAlways"];
  /** Set for the role `computed`. The row is laid out as in `ReadNode`. */
  readonly compute?: (row: Row) => SqlValue;
  /** The fields of its earlier types, which older records have instead of its own. */
  readonly formerFields?: readonly FormerField[] | undefined;
}

export interface FormerField extends FormatColumn {
  /** Gives a value the column's current type. */
  readonly convert: (value: SqlValue) => SqlValue;
}

/** `headers` has all of them; an object the last header with that name. */
export type SourceColumnRole = "key" | "value" | "headers" | "computed" | { readonly header: string };

export type KeyWindow =
  { readonly type: "TUMBLING" | "HOPPING"; readonly sizeMs: number } | { readonly type: "SESSION" };

export interface TimestampColumn {
  readonly column: string;
  /** A java.time pattern, if the column is text. */
  readonly format?: string;
}

export function columnsWithRole({ columns }: Pick<DataSource, "columns">, role: "key" | "value"): SourceColumn[] {
  return columns.filter((column) => column.role === role);
}

/** The positions of the scales in the rows of a view's dataflow, in the order of `scaledColumnsOf`. They follow its fields. */
export function scalePositionsOf(view: DataSource): number[] {
  const fieldCount = view.columns.filter(({ name }) => !isGeneratedKey(view, name)).length;
  return scaledColumnsOf(view).map((_, at) => fieldCount + at);
}

/** The `numeric` columns without a precision whose scales a source keeps. These follow each row that a SELECT or a write reads. */
export function scaledColumnsOf({ keepsScales, columns }: DataSource): SourceColumn[] {
  return keepsScales ? columns.filter(({ type, role }) => type.variant === "numeric" && role !== "computed") : [];
}

/** The last column of a view whose own columns are no unique key. */
export const generatedKeyName = "_KEY";

/** A table without a PRIMARY KEY has such a column too. It is not part of `*`. */
export function isGeneratedKey({ view, ownsTopic }: DataSource, name: string): boolean {
  return name === generatedKeyName && (view ?? ownsTopic) !== undefined;
}

/** Whether these are the bytes of a key that SQL has generated for a row of a table without a PRIMARY KEY. */
export const isGeneratedKeyText = (key: Uint8Array): boolean => /^"[\da-f-]{36}"$/.test(Buffer.from(key).toString());

/**
 * Whether the topic can have this row under other bytes than `key`. A server that dies while it drops the PRIMARY KEY
 * leaves the former keys: the record with the key `7` is then the row whose `_KEY` SQL writes as `"7"`.
 */
export function mayHaveFormerKey(source: DataSource, key: Uint8Array | null): boolean {
  const isKeyless = source.columns.some(({ name }) => isGeneratedKey(source, name));
  return source.formerKey !== undefined && isKeyless && key !== null && !isGeneratedKeyText(key);
}

/** Each way of SQL into such a table checks its rows as PostgreSQL does. In any other, a row replaces that of its key. */
export const checksWrites = ({ kind, declaration }: DataSource): boolean =>
  kind === "TABLE" && declaration !== undefined;

/** Whether a new row with the key of an existing one is refused. */
export function enforcesKey(source: DataSource): boolean {
  return checksWrites(source) && !source.columns.some(({ name }) => isGeneratedKey(source, name));
}

/** The column with a row's time in standard SQL; undefined if that is the record's timestamp. */
export function eventTimeColumnOf({ timestamp, watermark }: DataSource): TimestampColumn | undefined {
  return timestamp ?? (watermark?.column === "ROWTIME" ? undefined : watermark);
}

/** Why a source with `isReadOnly` cannot be changed, as the end of a sentence. */
export function readOnlyReason({ view }: Pick<DataSource, "view">): string {
  return view === undefined ? "it was created with CREATE SOURCE" : "it is a materialized view";
}

/** For a source with an envelope, such as an imported table. */
export function changeEventsReadOnlyMessage({ name }: Pick<DataSource, "name">): string {
  return `${name} is read-only, because its rows are copied from a database. Write to that database instead.`;
}

export interface ViewIndex {
  /** It comes from the number of its statement, so that an index with a reused name is built again. */
  readonly id: number;
  readonly name: string;
  readonly columns: readonly IndexColumn[];
  /** It exists only to check a unique constraint, and ends with that. */
  readonly isOfConstraint?: true;
  /**
   * Set if that constraint compares expressions, or values that are equal in several forms. It is then a search index
   * without documents, in which a row has at most one term.
   */
  readonly term?: {
    /** The id of the `RowKey`. */
    readonly keyId: string;
    /** Takes the values of `columns`. */
    readonly of: (values: Row) => string | undefined;
  };
  /** Set for a search index. It has no order, and `columns` are those that these read. */
  readonly search?: readonly SearchDocument[] | undefined;
}

/** An expression whose terms a search index has, in the normal form of `text-search/documents.ts`. */
export interface SearchDocument<Column = number> {
  readonly kind: "lexemes" | "trigrams";
  readonly shape: string;
  /** By default their positions in the index. */
  readonly columns: readonly Column[];
  readonly constants: readonly string[];
  /** The table's settings when the index was created. A query with other settings computes other terms. */
  readonly settings?: DatabaseSettings | undefined;
}

export interface IndexColumn {
  readonly name: string;
  readonly isDescending: boolean;
  readonly areNullsFirst: boolean;
  /** The column's collation when the index was created, with the version of that collation. */
  readonly collation?: Collation | undefined;
}

/** The topic of such a view has each key once, so its records need not be collected. */
export function isLogOfRows({ view }: DataSource): boolean {
  return view?.isAppendOnly === true && !view.isStored;
}

/** The creator of a stream, a table or a query. The user may no longer exist. */
export interface StatementAuthor {
  readonly principal: string;
  /**
   * Why the brokers allow operations without an ACL: the user is in `super.users`, or everybody is allowed what has no
   * ACL.
   */
  readonly beyondRules?: "super user" | "no rule";
  /** The author had SCRAM credentials, so the query stops when these are removed. */
  readonly isScramUser?: true;
  /**
   * The group whose ACLs allow the query. It must allow everything by itself, because the author may have left it: the
   * query must not copy the group's records to a topic that only the author has.
   */
  readonly group?: string;
  /** The groups of the login that created the query. A DENY for one of them stops it, but their ALLOW does not count. */
  readonly groups?: readonly string[];
}
