/** What sources and targets provide for a verification. It is not public. */
import { type SourceConnector, type SourceDefinition, source } from "../connector.ts";
import type { ConnectorContext, Schema, SettingDefinitions, SourceContext, SourceRecord } from "../index.ts";
import type { SourceTable } from "./source-table.ts";

export type OffsetReader = SourceContext<SettingDefinitions>["offsetOf"];

export interface TableRows {
  /** Undefined if the table has no key. */
  readonly keySchema: Schema | undefined;
  /** As the `source` of its envelopes names it. */
  readonly source: SourceTable | undefined;
  /** Yields the current rows as the records of a snapshot. */
  read(): AsyncIterable<readonly SourceRecord[]>;
}

export interface DatabaseTable {
  readonly name: string;
  readonly topic: string;
  open(): Promise<TableRows>;
}

export interface DatabaseTables extends AsyncDisposable {
  readonly tables: readonly DatabaseTable[];
  /** Returns the tables whose snapshot is not complete. */
  unfinished(offsetOf: OffsetReader): readonly string[];
  /** Returns a test of whether the source has committed all changes that the database has now. */
  mark(): Promise<(offsetOf: OffsetReader) => boolean>;
}

export interface ComparableSource<Definitions extends SettingDefinitions = SettingDefinitions> {
  openTables(context: ConnectorContext<Definitions>): Promise<DatabaseTables>;
}

/** A row as its target has it, or should have it. */
export interface TargetRow {
  /** Identifies the row in its target. */
  readonly name: string;
  /** Equal rows have equal texts. */
  readonly content: string;
  /** It has a name like the table's rows, but may belong to another program. So it is never an extra row. */
  readonly mayBeForeign?: boolean;
}

/** A record as a topic has it. */
export interface RecordBytes {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headerList: readonly { readonly key: string; readonly value: Buffer | null }[];
}

export interface TargetTableRows<Input> {
  /** Reads the target's columns. Called before each pass over both sides. */
  refresh?(): Promise<void>;
  /** `stored` can yield a row twice. */
  readonly mayRepeatRows?: boolean;
  /** Returns a row for each input, in the same order. Only the name of a deletion counts. */
  expected(inputs: readonly Input[]): Promise<readonly TargetRow[]> | readonly TargetRow[];
  /** Yields all rows, in any order. */
  stored(): AsyncIterable<readonly TargetRow[]>;
  /** Returns the values of the key of a stored row, as texts. */
  keyOf(name: string): readonly string[];
}

export interface ComparedTable {
  readonly topic: string;
  readonly source: SourceTable | undefined;
  readonly key: readonly string[];
  /** Other columns of the target are not compared. */
  readonly columns: readonly string[];
}

/** `Change` is what a record means for a row. */
export interface SinkTarget<Change = never> extends AsyncDisposable {
  /** Such as the name of a table, or the pattern of keys. */
  nameOf(table: Pick<ComparedTable, "topic" | "source">): string;
  /** Rejects if the target cannot be reached or written. */
  check?(): Promise<unknown>;
  /** Whether rows without a key can be compared. */
  readonly comparesKeylessRows?: boolean;
  open(table: ComparedTable): Promise<TargetTableRows<Change>> | TargetTableRows<Change>;
}

export interface ComparableSink<Definitions extends SettingDefinitions = SettingDefinitions, Change = never> {
  openTarget(context: ConnectorContext<Definitions>): Promise<SinkTarget<Change>> | SinkTarget<Change>;
}

/** The Iceberg table of a topic. */
export interface TopicTable {
  /** Returns the offsets before which the table has all records, by their partitions. */
  offsets(): Promise<ReadonlyMap<number, number>>;
  /** `sample`: a row of the source, unless it is empty. Returns why the table cannot be compared, if it cannot. */
  open(sample: RecordBytes | undefined): Promise<TargetTableRows<RecordBytes> | string>;
}

export type TopicTableOpener = (name: string) => TopicTable;

export function databaseSource<const Definitions extends SettingDefinitions>(
  definition: SourceDefinition<Definitions> & ComparableSource<Definitions>,
): SourceConnector<Definitions> {
  return source(definition);
}
