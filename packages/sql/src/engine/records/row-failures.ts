/**
 * Counts the rows that have failed, for as long as they exist. Errors are grouped by what was attempted (`doing`), and
 * end in two ways. The error of an expression ends when its row is retracted, which is reported with a negative count.
 * The error of a table's unreadable record ends with the next record of the same key, so each such key is remembered.
 * The errors of a stream never end.
 */

import { hash } from "node:crypto";
import type { FailedRows } from "@samsa/client/internals";
import { messageOf } from "@samsa/env";
import { memoize } from "../../common/memoize.ts";
import { conditionError, conditionNamed, conditionOf } from "../../common/parser/sql-state.ts";
import { escapeControlCharacters, shortened } from "../../common/values/readable-text.ts";
import type { Row } from "../../common/values/sql-value.ts";
import type { DataSource } from "../../language/sources/source.ts";
import type { ProcessingError, ProcessingLog } from "./graph-context.ts";
import { keyWithoutWindow } from "./row-reader.ts";
import type { SourceRecord } from "./source-changes.ts";
import { createKeyNormalizer } from "./source-keys.ts";

interface Failure extends FailedRows {
  readonly rows: number;
  readonly topic?: string | undefined;
}

export interface FailureStore {
  get(name: string): Row | undefined;
  /** Undefined deletes the entry. */
  set(name: string, row: Row | undefined): void;
}

type KeyedRecord = Omit<SourceRecord, "timestamp">;

/** The name of the store's entry with the counts. Each failed key has an entry of its own. */
export const failuresName = "failed rows";
const reasonLengthMax = 500;

export class RowFailures {
  readonly #log: ProcessingLog;
  readonly #nowMs: () => number;
  readonly #store: FailureStore | undefined;
  /** By what was attempted. */
  readonly #failures: Map<string, Failure>;
  /** The entries of failed keys that are not saved yet. Undefined is a deletion. */
  readonly #keys = new Map<string, Row | undefined>();
  readonly #normalizerOf = memoize(createKeyNormalizer);
  #source: DataSource | undefined;
  #record: KeyedRecord | undefined;
  #isSaved = true;

  /** `log` gets all errors too. A log that throws at errors gets only those that remain when `report` is called. */
  constructor(log: ProcessingLog, nowMs: () => number = () => 0, store?: FailureStore) {
    this.#log = log;
    this.#nowMs = nowMs;
    this.#store = store;
    this.#failures = new Map(parseFailures(store?.get(failuresName)).map((each) => [each.doing, each]));
  }

  /** The current failures, or undefined if there are none. */
  get current(): FailedRows[] | undefined {
    if (this.#failures.size === 0) return undefined;
    return Array.from(this.#failures.values(), ({ rows: _, topic: __, ...failed }) => failed);
  }

  readonly note: ProcessingLog = (error) => {
    const { doing, cause, topic, rows = 1 } = error;
    if (cause === undefined || !this.#log.failsAtErrors) this.#log(error);
    if (cause !== undefined && (topic === undefined || this.#markRecord(doing)))
      this.setRows(error, (this.#failures.get(doing)?.rows ?? 0) + rows);
  };

  /** Must be called before each record is decoded. */
  nextRecord(source: DataSource, record: KeyedRecord): void {
    this.#source = source;
    this.#record = record;
    if (this.#failures.size === 0 || source.kind !== "TABLE") return;
    const name = this.#nameOfKey();
    const [doing] = (name && this.#entryOf(name)) || [];
    if (name === undefined || typeof doing !== "string") return;
    this.#keys.set(name, undefined);
    this.setRows({ doing }, (this.#failures.get(doing)?.rows ?? 0) - 1);
  }

  /** A row that failed in an earlier release was not counted, so `rows` can be negative. */
  setRows({ doing, cause, topic }: Omit<ProcessingError, "reason">, rows: number): void {
    const before = this.#failures.get(doing);
    if (Math.max(rows, 0) === (before?.rows ?? 0)) return;
    this.#isSaved = false;
    if (rows <= 0) this.#failures.delete(doing);
    else if (before !== undefined && rows < before.rows) this.#failures.set(doing, { ...before, rows });
    else {
      const reason = escapeControlCharacters(shortened(messageOf(cause), reasonLengthMax));
      const raisedMs = Math.max(Math.floor(this.#nowMs()), (before?.raisedMs ?? 0) + 1);
      const condition = conditionOf(cause) ?? "data_exception";
      this.#failures.set(doing, { doing, reason, condition, raisedMs, rows, topic });
    }
  }

  report(): void {
    if (!this.#log.failsAtErrors) return;
    for (const { doing, reason, condition, topic } of this.#failures.values())
      this.#log({ doing, reason, cause: conditionError(conditionNamed(condition), reason), ...(topic && { topic }) });
  }

  save(): void {
    if (this.#isSaved || this.#store === undefined) return;
    for (const [name, entry] of this.#keys) this.#store.set(name, entry);
    this.#keys.clear();
    const failures = [...this.#failures.values()];
    this.#store.set(failuresName, failures.length === 0 ? undefined : [JSON.stringify(failures)]);
    this.#isSaved = true;
  }

  /**
   * Remembers the current record's key as failed. Returns whether the error counts as a further row. A deletion does
   * not count, because one with an unreadable key has no row to delete.
   */
  #markRecord(doing: string): boolean {
    const name = this.#source?.kind === "TABLE" ? this.#nameOfKey() : undefined;
    if (name === undefined) return true;
    if (this.#record?.value === null || this.#entryOf(name) !== undefined) return false;
    this.#keys.set(name, [doing]);
    return true;
  }

  #entryOf(name: string): Row | undefined {
    return this.#keys.has(name) ? this.#keys.get(name) : this.#store?.get(name);
  }

  /** The entry's name for the current record's key. It is a hash, because the keys of a store must be short. */
  #nameOfKey(): string | undefined {
    const [source, record] = [this.#source, this.#record];
    if (source === undefined || !record?.key) return undefined;
    const key = this.#normalizerOf(source)?.(record.key, record.headers, () => {}) ?? record.key;
    return `failed ${hash("sha256", Buffer.concat([Buffer.from(`${source.name}\0`), keyWithoutWindow(key)]), "base64url")}`;
  }
}

export function parseFailures(entry: Row | undefined): Failure[] {
  return entry === undefined ? [] : JSON.parse(entry[0] as string);
}
