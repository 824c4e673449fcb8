/**
 * The hooks by which a kind of connector adds work to the generic sink and source tasks. A task only moves records
 * between Kafka and its connector. Connectors that copy database rows need more, such as checks of keys and table
 * definitions, which `rows/row-interceptor.ts` adds for sinks and `rows/change-events.ts` for sources.
 *
 *     sink     onAssigned ─▶ transformed, for each record ─▶ beforeBatch ─▶ written ─▶ afterBatch
 *     source   transformed and keyConverted, for each record ─▶ takeNotes ─▶ beforeSend ─▶ the commit
 *
 * In all hooks, `given` is a record before the transforms, and `changed` is the record after them, or undefined if a
 * transform has dropped the record. A *note* is a small value that a task keeps in the worker's storage.
 */

import type { TopicPartition } from "@samsa/client";
import type { StepRecord } from "@samsa/client/internals";
import type { OpenSink, SinkConnector, SinkPartition } from "../connector/connector.ts";
import type { TopicRouting } from "../connector/context.ts";
import type { SourceBatch } from "../connector/index.ts";
import type { SinkRecord, SourceOffset, SourcePartition, SourceRecord } from "../connector/records.ts";
import type { DefinitionReader, TableDefinition } from "../connector/rows/table-definition.ts";
import type { SinkStateStorage } from "../storage/notes.ts";
import type { ConnectRecord } from "../transforms/transform.ts";
import type { RoutedRecord } from "./send-records.ts";
import type { TaskContext } from "./task-context.ts";
import type { NewTopicSettings } from "./topics.ts";

export type ConsumedBytes = StepRecord;

export interface SinkBatch {
  readonly consumed: readonly ConsumedBytes[];
  /** The batch without the records that were dropped or refused. */
  readonly converted: readonly { readonly consumed: ConsumedBytes; readonly record: SinkRecord }[];
  readonly isAssigned: () => boolean;
}

export interface SinkInterceptor {
  onAssigned(partitions: readonly SinkPartition[]): Promise<void>;
  onRevoked(partitions: readonly TopicPartition[]): void;
  /** Returns the record to write. With `isPreview`, the sink only reads ahead, and will get the record again. */
  transformed(
    given: ConnectRecord,
    changed: ConnectRecord | undefined,
    consumed: ConsumedBytes,
    isPreview: boolean,
  ): ConnectRecord | undefined;
  /** Gives the target the definition of the topic's table, unless the target has it. Rejects with TableRefused. */
  define(topic: string): Promise<void>;
  /** Calls `rewind` if the records from an offset on must be written again. Must be called between batches. */
  repairLateWrite(partition: TopicPartition, rewind: (offset: number) => Promise<void>): Promise<void>;
  beforeBatch(batch: SinkBatch): Promise<void>;
  /** Called when the sink has accepted a part of the batch. */
  written(): void;
  /** Called before the batch's offset can be committed, and after a failure. */
  afterBatch(batch: SinkBatch, isComplete: boolean): Promise<void>;
  close(): void;
}

export interface SinkTaskParts {
  readonly sink: OpenSink;
  readonly group: string;
  /** `keys` has the notes that all sinks share, and `own` has the notes of this connector. */
  readonly storage: Readonly<Record<"keys" | "own", SinkStateStorage>> & {
    readonly definitions: DefinitionReader;
    /** The worker's storage topics. */
    readonly topics: readonly string[];
  };
}

export type InterceptedSink = SinkConnector & {
  intercept?(context: TaskContext, parts: SinkTaskParts): SinkInterceptor;
};

export interface SharedNote {
  readonly partition: SourcePartition;
  /** Undefined deletes the note. */
  readonly offset: SourceOffset | undefined;
}

export interface OutgoingRecord extends RoutedRecord {
  /** What the source has yielded; undefined for records of the worker, such as a dead letter. */
  readonly given: (ConnectRecord & Pick<Required<SourceRecord>, "onRefused" | "onStored">) | undefined;
}

/** Commits records in a transaction without offsets. */
export type TransactionSender = (records: readonly RoutedRecord[]) => Promise<void>;

/** Runs the work between two transactions of a source's task. */
export type SourceWriter = (work: (send: TransactionSender) => Promise<void>) => Promise<void>;

export interface TableRepairOptions {
  /** Returns the tables that the source reads, except those that wait for a snapshot. */
  readonly listTables: () => readonly string[];
  readonly request: (table: string) => void;
  readonly signal: AbortSignal;
}

export interface SourceInterceptor {
  readonly topics?: {
    /** The defaults of a topic that is created. */
    defaultsOf(topic: string): Pick<NewTopicSettings, "configs" | "optionalConfigs" | "fallbackConfigs">;
    /** Called when the topic exists, before the task's first record for it. */
    keepChanges(topic: string): Promise<void>;
    /**
     * Called before a table's definition is committed. `create` creates the table's topic. Returns whether a copy of
     * the table needs the rows again.
     */
    define(
      definition: TableDefinition,
      earlier: TableDefinition | undefined,
      create: () => Promise<unknown>,
    ): Promise<boolean>;
    /** Called before the source reads. */
    prepare(): Promise<void>;
    /** Returns the records to commit with the offsets. */
    beforeSend(records: readonly OutgoingRecord[], send: TransactionSender): Promise<OutgoingRecord[]>;
  };
  /** See `RefusedRows`. */
  readonly refusals?: {
    define(definition: TableDefinition): void;
    postpone(record: ConnectRecord, cause: unknown): boolean;
    retry(signal: AbortSignal, commit: (request: SourceBatch) => void): Promise<void>;
    snapshotRequest(table: string): SourceBatch;
  };
  /** Set if the source reads a table again when its topic differs from the table. Resolves when the signal aborts. */
  readonly repair?: (options: TableRepairOptions) => Promise<void>;
  /** See `PublishedEvents`. */
  readonly published?: {
    without(records: readonly OutgoingRecord[]): Promise<OutgoingRecord[]>;
    noteCommitted(records: readonly OutgoingRecord[]): void;
  };
  readonly routing: TopicRouting;
  /** Returns the record to write. */
  transformed(given: ConnectRecord, changed: ConnectRecord | undefined): ConnectRecord | undefined;
  keyConverted(given: ConnectRecord, changed: ConnectRecord, key: Buffer | null): void;
  /** Returns the notes to commit with the records since the last call. */
  takeNotes(): Promise<readonly SharedNote[]>;
}
