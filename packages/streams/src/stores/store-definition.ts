/** Defines what a store contains and how it is opened. Each task opens its own stores. */

import type { HeaderToWrite } from "@samsa/protocol/records";
import type { RecordTypes } from "../records/stream-record.ts";
import type { KeyPrefixLengthFunction, StoreRows } from "./rows.ts";

/** Writes a change to the changelog, from which the store is restored. It throws if the task is closed, so it comes first. */
export type ChangelogWriter = (
  key: Buffer,
  value: Buffer | null,
  timestamp: number,
  headers?: readonly HeaderToWrite[],
) => void;

export interface StoreContext {
  readonly name: string;
  readonly rows: StoreRows;
  readonly writeChange: ChangelogWriter;
  /**
   * Throws if the changelog would refuse a change of this size and time.
   * @internal
   */
  readonly checkChange?: ((bytes: number, timestamp: number) => void) | undefined;
}

/** A record of the changelog. */
export interface ChangelogRecord {
  readonly key: Buffer;
  readonly value: Buffer | null;
  readonly timestamp: number;
  readonly headers: readonly HeaderToWrite[];
}

/**
 * The cleanup of a changelog. With `compact` the latest row of each key is kept forever, and older versions as long as
 * the history; `delete` drops rows when their retention time has passed.
 */
export type ChangelogCleanup =
  | { readonly cleanup: "compact"; readonly historyMs?: number }
  | { readonly cleanup: "compact,delete" | "delete"; readonly retentionMs: number };

export type ChangelogConfig = ChangelogCleanup & {
  /** The application's settings of the topic. They override the defaults. */
  readonly settings?: Readonly<Record<string, string>>;
};

/** The types of the key and value are those in the changelog. */
export interface StoreDefinition<Key = unknown, Value = unknown, Store = unknown> extends RecordTypes<Key, Value> {
  /** False if there is no changelog, so that the rows are lost with the disk. */
  readonly changelog: ChangelogConfig | false;
  /** Where the rows are stored; `disk` by default, if the application has a state directory. */
  readonly kind?: "disk" | "memory";
  /** Whether the rows are ordered by their times, which must not be negative. */
  readonly isOrderedByTime?: true;
  /**
   * Whether the store stays consistent if `writeChange` throws, so that a record that its changelog refuses is left out.
   * @internal
   */
  readonly isWriteRefusable?: boolean;
  /**
   * Set if the records of the changelog are plain keys and values, which tools can read.
   * @internal
   */
  readonly layout?: "rows" | "versions";
  /**
   * For a store whose rows expire: returns the earliest event time that a row of the open store can still have.
   * @internal
   */
  readonly neededFromMs?: (store: never) => number;
  readonly groupBytes: KeyPrefixLengthFunction;
  readonly open: (context: StoreContext) => Store;
  /**
   * Restores a record that the store has written to the changelog. If undefined, the records of the changelog are the
   * rows.
   */
  readonly restore?: (rows: StoreRows, record: ChangelogRecord) => void;
}

export function restoreRowFromChangelog(rows: StoreRows, { key, value, timestamp }: ChangelogRecord): void {
  rows.set(key, value === null ? null : { value, timestamp });
}
