/**
 * Counts the rows that have failed, for as long as they exist. Errors are grouped by what was attempted (`doing`), and
 * end in two ways. The error of an expression ends when its row is retracted, which is reported with a negative count.
 * The error of a table's unreadable record ends with the next record of the same key, so each such key is remembered.
 * The errors of a stream never end.
 *
 * The count of a failure decides whether it exists. Its *parts* say which rows of the result it affects
 * (`failure-parts.ts`). A failure without parts, as from 0.13, affects all rows until it ends.
 */

import { hash } from "node:crypto";
import type { ErrorScope, FailedRows } from "@samsa/client/internals";
import { messageOf } from "@samsa/env";
import { memoize } from "../../common/memoize.ts";
import { conditionError, conditionNamed, conditionOf } from "../../common/parser/sql-state.ts";
import { escapeControlCharacters, shortened } from "../../common/values/readable-text.ts";
import type { Row } from "../../common/values/sql-value.ts";
import type { DataSource } from "../../language/sources/source.ts";
import type { ErrorScopes, FailedRow } from "./error-scopes.ts";
import { FailureParts, type PartDetails, type StoredParts } from "./failure-parts.ts";
import type { ProcessingError, ProcessingLog } from "./graph-context.ts";
import { keyWithoutWindow } from "./row-reader.ts";
import type { SourceRecord } from "./source-changes.ts";
import { createKeyNormalizer } from "./source-keys.ts";

interface Failure extends Pick<FailedRows, "doing" | "reason" | "condition" | "raisedMs">, Partial<StoredParts> {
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
  /** By what was attempted. The parts of a new failure can come before its count. */
  readonly #parts = new Map<string, FailureParts>();
  readonly #scopes: ErrorScopes | undefined;
  /** The entries of failed keys that are not saved yet. Undefined is a deletion. */
  readonly #keys = new Map<string, Row | undefined>();
  readonly #normalizerOf = memoize(createKeyNormalizer);
  #source: DataSource | undefined;
  #record: KeyedRecord | undefined;
  #isSaved = true;

  /** `log` gets all errors too. A log that throws at errors gets only those that remain when `report` is called. */
  constructor(log: ProcessingLog, nowMs: () => number = () => 0, store?: FailureStore, scopes?: ErrorScopes) {
    this.#log = log;
    this.#nowMs = nowMs;
    this.#store = store;
    this.#scopes = scopes;
    this.#failures = new Map(storedFailuresOf(store?.get(failuresName)).map((each) => [each.doing, each]));
    for (const { doing, forgotten, parts } of this.#failures.values())
      if (forgotten && parts) this.#parts.set(doing, new FailureParts({ forgotten, parts }));
  }

  /** The current failures, or undefined if there are none. */
  get current(): FailedRows[] | undefined {
    if (this.#failures.size === 0) return undefined;
    return this.#settle().flatMap(failedRowsOf);
  }

  has(doing: string): boolean {
    return this.#failures.has(doing);
  }

  readonly note: ProcessingLog = (error) => {
    const { doing, cause, topic, rows = 1 } = error;
    if (cause === undefined || !this.#log.failsAtErrors) this.#log(error);
    if (cause !== undefined && (topic === undefined || this.#countRecord(error)))
      this.setRows(error, (this.#failures.get(doing)?.rows ?? 0) + rows);
  };

  /** Must get each error of an expression whose sum `note` gets later. */
  readonly countRow = (doing: string, weight: number, cause: unknown, failed: FailedRow | undefined): void => {
    const row = failed && this.#scopes?.describe(failed);
    this.#count(doing, failed && this.#scopes?.ofRow(failed), weight, () => detailsOf(cause, row));
  };

  /** Counts a source's row that the view lacks. The caller gives the number of such rows to `setRows`. */
  countSourceRow(source: DataSource, { doing, cause, values, rows = 1 }: Omit<ProcessingError, "reason">): void {
    this.#count(doing, values && this.#scopes?.ofRecord(source, values), rows, () => detailsOf(cause));
  }

  /** Must be called before each record is decoded. */
  nextRecord(source: DataSource, record: KeyedRecord): void {
    this.#source = source;
    this.#record = record;
    if (this.#failures.size === 0 || source.kind !== "TABLE") return;
    const name = this.#nameOfKey();
    const [doing, scope = "null"] = (name && this.#entryOf(name)) || [];
    if (name === undefined || typeof doing !== "string") return;
    this.#keys.set(name, undefined);
    this.#count(doing, JSON.parse(scope as string) ?? undefined, -1);
    this.setRows({ doing }, (this.#failures.get(doing)?.rows ?? 0) - 1);
  }

  /** A row that failed in an earlier release was not counted, so `rows` can be negative. */
  setRows({ doing, cause, topic }: Omit<ProcessingError, "reason">, rows: number): void {
    const before = this.#failures.get(doing);
    if (Math.max(rows, 0) === (before?.rows ?? 0)) return;
    this.#isSaved = false;
    if (rows <= 0) {
      this.#failures.delete(doing);
      this.#parts.delete(doing);
    } else if (before !== undefined && rows < before.rows) this.#failures.set(doing, { ...before, rows });
    else {
      if (before === undefined) this.#partsOf(doing);
      const raisedMs = Math.max(Math.floor(this.#nowMs()), (before?.raisedMs ?? 0) + 1);
      this.#failures.set(doing, { doing, ...detailsOf(cause), raisedMs, rows, topic });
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
    const failures = this.#settle();
    this.#store.set(failuresName, failures.length === 0 ? undefined : [JSON.stringify(failures)]);
    this.#isSaved = true;
  }

  #settle(): Failure[] {
    for (const doing of this.#parts.keys()) if (!this.#failures.has(doing)) this.#parts.delete(doing);
    return Array.from(this.#failures.values(), (each) => ({
      ...each,
      ...this.#parts.get(each.doing)?.settle(Math.max(each.raisedMs, Math.floor(this.#nowMs()))),
    }));
  }

  #count(doing: string, scope: ErrorScope | undefined, rows: number, details?: () => PartDetails): void {
    if (rows === 0 || (this.#failures.has(doing) && !this.#parts.has(doing))) return;
    this.#isSaved = false;
    this.#partsOf(doing).count(scope, rows, details?.());
  }

  #partsOf(doing: string): FailureParts {
    const parts = this.#parts.getOrInsertComputed(doing, () => new FailureParts());
    return parts;
  }

  /**
   * Counts the current record, and remembers a table's key as failed. Returns whether the error counts as a further row. A deletion does
   * not count, because one with an unreadable key has no row to delete.
   */
  #countRecord({ doing, cause, values, position }: ProcessingError): boolean {
    const source = this.#source;
    const name = source?.kind === "TABLE" ? this.#nameOfKey() : undefined;
    if (name !== undefined && (this.#record?.value === null || this.#entryOf(name) !== undefined)) return false;
    const scope = source && values && this.#scopes?.ofRecord(source, values);
    if (name !== undefined) this.#keys.set(name, [doing, JSON.stringify(scope ?? null)]);
    const events =
      source?.kind === "STREAM" && position
        ? { topic: source.topic, offsets: { [position.partition]: position.offset } }
        : undefined;
    const former = this.#failures.get(doing);
    // No event is ever retracted, so the events that 0.13 has counted can become one part.
    if (events && former && !this.#parts.has(doing)) {
      this.#partsOf(doing).count(undefined, former.rows, { reason: former.reason, condition: former.condition });
      this.#partsOf(doing).settle(former.raisedMs);
    }
    this.#count(doing, scope, 1, () => ({ ...detailsOf(cause), events }));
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

export function parseFailures(entry: Row | undefined): FailedRows[] {
  return storedFailuresOf(entry).flatMap(failedRowsOf);
}

function failedRowsOf({ doing, reason, condition, raisedMs, parts = [] }: Failure): FailedRows[] {
  if (parts.length === 0) return [{ doing, reason, condition, raisedMs }];
  return parts.map(({ rows: _, settledRows: __, ...part }) => ({ doing, ...part }));
}

/** `row` names the row that has failed. */
function detailsOf(cause: unknown, row = ""): PartDetails {
  const message = shortened(messageOf(cause), reasonLengthMax);
  const reason = row === "" ? message : `${message.replace(/\.$/, "")}, in the row with ${row}`;
  return { reason: escapeControlCharacters(reason), condition: conditionOf(cause) ?? "data_exception" };
}

function storedFailuresOf(entry: Row | undefined): Failure[] {
  return entry === undefined ? [] : JSON.parse(entry[0] as string);
}
