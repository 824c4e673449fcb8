/** What sources and targets provide for a verification. It is not public. */

import type { SourceRepairs } from "@samsa/health/verification";
import { type SourceConnector, type SourceDefinition, source } from "../connector.ts";
import type {
  ConnectorContext,
  Schema,
  SchemaField,
  SettingDefinitions,
  SourceContext,
  SourceRecord,
} from "../index.ts";
import type { RemovableRows, RemovalSubject } from "./removable-rows.ts";
import type { SlotSource } from "./slot-source.ts";
import type { SourceTable } from "./source-table.ts";

export type OffsetReader = SourceContext<SettingDefinitions>["offsetOf"];

export interface TableRows {
  /** Undefined if the table has no key. */
  readonly keySchema: Schema | undefined;
  /** Of a row. */
  readonly fields: readonly SchemaField[];
  /** As in `source.columns`. */
  readonly columnTypes: string | undefined;
  /** A sentence for each column that the records lack, or whose values `read` has changed. */
  readonly losses?: ReadonlySet<string>;
  /** As the `source` of its envelopes names it. */
  readonly source: SourceTable | undefined;
  /** Yields the current rows as the records of a snapshot. */
  read(): AsyncIterable<readonly SourceRecord[]>;
}

export interface DatabaseTable {
  readonly name: string;
  readonly topic: string;
  /** It changes when the table is dropped and created again. Only PostgreSQL has one. */
  readonly id?: number;
  /** Why the connector may not read it. */
  readonly unread?: string | undefined;
  /** What the database must run before the connector gets all its rows and changes. The connector's role may not. */
  readonly neededStatements?: readonly string[];
  readonly hasRowSecurity?: boolean;
  /** The statement that gives it a key, if it has none and one is evident. */
  readonly keyStatement?: string | undefined;
  /** The tables whose rows it has by inheritance, also those that the connector does not read. */
  readonly descendants?: readonly Descendant[] | undefined;
  open(): Promise<TableRows>;
  /** Returns the columns of each unique constraint besides the primary key. */
  listUniqueKeys?(): Promise<readonly (readonly string[])[]>;
  /** Returns the columns of each B-tree or hash index without an expression or a condition, also of the primary key. */
  listIndexes?(): Promise<readonly (readonly IndexedColumn[])[]>;
  listOtherIndexes?(): Promise<readonly OtherIndex[]>;
  /** Returns those that are not the database's, by their columns. */
  listCollations?(): Promise<Readonly<Record<string, string>>>;
}

export interface Descendant {
  readonly table: string;
  readonly topic: string;
}

/** What a query can read like a table, but has no changes. */
export interface OtherRelation {
  readonly name: string;
  readonly kind: "view" | "materialized view" | "foreign table" | "unlogged table";
}

/** An index that `listIndexes` leaves out. */
export interface OtherIndex {
  readonly name: string;
  readonly method: string;
  /** Each column or expression, with its operator class. */
  readonly items: readonly string[];
  readonly is_partial: boolean;
}

export interface IndexedColumn {
  readonly name: string;
  readonly descending: boolean;
  readonly nulls_first: boolean;
}

export interface DatabaseLocale {
  readonly time_zone: string;
  /** As COLLATE names it. Null for the order of code points. */
  readonly collation: string | null;
  /** The other settings that change results, by PostgreSQL's names in lower case. */
  readonly settings?: Readonly<Record<string, string>>;
}

export interface DatabaseTables extends AsyncDisposable {
  readonly tables: readonly DatabaseTable[];
  /** How many of them may be described at the same time; one by default. */
  readonly concurrency?: number;
  /** Returns the tables whose snapshot is not complete. It needs no connection. */
  unfinished(offsetOf: OffsetReader): readonly string[];
  /** The tables that the task has not found yet, if `unfinished` lacks them. It never finds one that it may not read. */
  unseen?(offsetOf: OffsetReader): readonly string[];
  /** Changes nothing. The position can seem lost if the source commits a later one meanwhile. */
  findRepairs?(offsetOf: OffsetReader): Promise<SourceRepairs>;
  /** The age of the oldest row of the outbox after this position. Null if there is none. */
  readOutboxWaitingMs?(position: string): Promise<number | null>;
  listOtherRelations?(): Promise<readonly OtherRelation[]>;
  readLocale?(): Promise<DatabaseLocale>;
  /** Returns a test of whether the source has committed all changes that the database has now. */
  mark(): Promise<(offsetOf: OffsetReader) => boolean>;
}

export type TablesContext<Definitions extends SettingDefinitions> = ConnectorContext<Definitions> & {
  readonly offsetOf: OffsetReader;
};

export interface ComparableSource<Definitions extends SettingDefinitions = SettingDefinitions> {
  openTables(context: TablesContext<Definitions>): Promise<DatabaseTables>;
}

/** A row as a reader of the copy gets it. */
export interface StoredRow {
  /** In the order of the source's columns. */
  readonly values: readonly unknown[];
  /** For a copy with `names`. */
  readonly name?: string;
  /** The values of the key, if the copy has them apart from the columns. */
  readonly key?: readonly unknown[];
  /** The key in the copy's own notation. */
  readonly keyTexts?: readonly string[] | undefined;
  /** It has a value outside its columns. */
  readonly isUnfit?: boolean;
  /** It has a name like the table's rows, but may belong to another program. So it is never an extra row. */
  readonly mayBeForeign?: boolean | undefined;
}

/** A record as a topic has it. */
export interface RecordBytes {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headerList: readonly { readonly key: string; readonly value: Buffer | null }[];
}

/** `column`: any value can be a text. `document`: values have JSON's types. `hash`: a document's values as texts. */
export type ValueForm = "column" | "document" | "hash";

export interface CopiedColumn {
  readonly type: string;
  /** What it is meant for: `number`, `date`, or the kinds of other types. Undefined if only its values can show that. */
  readonly categories: readonly string[] | undefined;
}

export interface CopiedRows {
  readonly form: ValueForm;
  /** Its timestamps have only milliseconds. */
  readonly cutsTimes?: boolean;
  /** `stored` can yield a row twice. */
  readonly mayRepeatRows?: boolean;
  /** For a copy that stores a row under the text of its key. */
  readonly names?: { of(keyText: string): string; keyOf(name: string): readonly string[] };
  /** Returns the counterparts of the source's columns, none for documents, or undefined if the table is missing. */
  columns?(): Promise<readonly (CopiedColumn | undefined)[] | undefined>;
  /** Returns the values of a source's row in another notation, which loses nothing. */
  rewriteSource?(values: readonly unknown[]): readonly unknown[];
  /** Yields all rows, in any order. */
  stored(): AsyncIterable<readonly StoredRow[]>;
}

export interface ComparedColumn {
  readonly name: string;
  /** Its name in Avro and Protobuf. */
  readonly alias: string;
  readonly schema: Schema;
  readonly sqlType: string | undefined;
}

export interface ComparedTable {
  readonly topic: string;
  readonly source: SourceTable | undefined;
  readonly key: readonly ComparedColumn[];
  /** Other columns of the target are not compared. */
  readonly columns: readonly ComparedColumn[];
  /** The same object for all tables of a verification. */
  readonly verification: { readonly topics: readonly string[] };
}

export interface SinkTarget extends AsyncDisposable {
  /** Such as the name of a table, or the pattern of keys. */
  nameOf(table: Pick<ComparedTable, "topic" | "source">): string;
  /** Rejects if the target cannot be reached or written. */
  check?(): Promise<unknown>;
  /** Whether rows without a key can be compared. */
  readonly comparesKeylessRows?: boolean;
  open(table: ComparedTable): CopiedRows;
  /** Rejects with RemovalRefused. */
  openRemovable(view: RemovalSubject): Promise<RemovableRows>;
}

export interface ComparableSink<Definitions extends SettingDefinitions = SettingDefinitions> {
  openTarget(context: ConnectorContext<Definitions>): Promise<SinkTarget> | SinkTarget;
}

/** The Iceberg table of a topic. */
export interface TopicTable {
  /** Returns the offsets before which the table has all records, by their partitions. */
  offsets(): Promise<ReadonlyMap<number, number>>;
  /** Returns why the table cannot be compared, if it cannot. */
  open(table: ComparedTable): Promise<CopiedRows | string>;
}

export type TopicTableOpener = (name: string) => TopicTable;

export const rowFieldsOf = (envelope: Schema): readonly SchemaField[] =>
  envelope.fields?.find(({ field }) => field === "after")?.fields ?? [];

export function databaseSource<const Definitions extends SettingDefinitions>(
  definition: SourceDefinition<Definitions> & ComparableSource<Definitions> & Partial<SlotSource<Definitions>>,
): SourceConnector<Definitions> {
  return source(definition);
}
