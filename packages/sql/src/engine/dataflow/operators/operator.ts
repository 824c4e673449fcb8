/**
 * The interface of the operators that run a query. An operator turns changes of its inputs into changes of its result.
 * A change is a row with a weight: 1 inserts the row, and -1 retracts it, so an update is two changes. An operator with
 * state buffers its changes until `flush`. The watermark is the event time before which no more rows are accepted.
 *
 * Invariant: a row is never retracted before it was inserted, because both changes take the same path. But two rows
 * with the same unique key can exist for a while, because the two changes of an update may take different paths.
 */

import { newRow } from "../../../common/values/new-row.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import type { Backlog } from "../../../storage/stores/backlog.ts";
import type { OperatorStore } from "../../../storage/stores/operator-store.ts";
import type { FailedRow } from "../../records/error-scopes.ts";

export type Emit = (row: Row, weight: number) => void;

/** Never throws: an error is reported, and its value is NULL. */
export type Evaluate = (row: Row, weight: number) => SqlValue;

/** Long work yields, so that its results can be passed on and the event loop can run. */
export type Work = Generator<void, void, undefined>;

/**
 * Yields after each item. The operators of a SELECT that runs once must not have a generator function of their own: V8
 * gives each such function a hidden class, which keeps all rows of the SELECT until the next full collection. The
 * operators that only views, temporary views and push queries create may have one, because they live long anyway.
 */
export function* forEachIncrementally<Item>(items: readonly Item[], work: (item: Item) => void): Work {
  for (let at = 0; at < items.length; at++) yield work(items[at] as Item);
}

export interface ChangeOperator {
  /** One function for each input. */
  readonly inputs: readonly Emit[];
  /** Set if the operator reads `now()`: the times for which its results hold. */
  readonly validity?: readonly [fromMs: number, untilMs: number];
  /** Processes the changes that it has buffered. It need not store what `expire` releases at this watermark. */
  flush?(watermarkMs?: number): Work;
  /** Releases the state that no change after the watermark can need. It follows a flush. */
  expire?(watermarkMs: number): Work;
}

/**
 * The timestamp of the one record that the emitted row comes from, or else -1. The sender sets the timestamp before
 * `emit` and resets it afterwards, so an operator that buffers the row must remember the timestamp.
 */
export interface RowOrigin {
  timestamp: number;
}

/** `newestMs` is the time of the task's newest input, which is not ahead of the clock. */
export function timestampOfRow({ timestamp }: RowOrigin, newestMs: number): number {
  return timestamp < 0 ? newestMs : Math.min(timestamp, newestMs);
}

export interface ChangeContext {
  readonly emit: Emit;
  readonly origin: RowOrigin;
  /** Only for nodes that keep something. */
  readonly store: OperatorStore;
  /** Counts memory that is kept until the next flush. */
  readonly buffer: (bytes: number) => void;
  /** Set in a SELECT. Throws unless the SELECT may use this much more memory for a moment. */
  readonly requireMemory?: ((bytes: number) => void) | undefined;
  /**
   * Opens the stored queue of work that an operator with many results leaves to the next transaction. Returns undefined
   * where a flush cannot be continued later.
   */
  readonly openBacklog: () => Backlog | undefined;
  /** The same for an operator that stores its deferred work itself. Undefined unless the view shares its task. */
  readonly openSharedBacklog: () => Backlog | undefined;
  /** Reports an error in a row. The row's retraction has the same error with a negative weight, which withdraws it. */
  readonly report: (doing: string, reason: string, weight: number, cause?: unknown, failed?: FailedRow) => void;
}

/** A column whose values follow the watermark: no row changes once the watermark is above its value plus `lagMs`. */
export interface TimeIndex {
  readonly index: number;
  readonly lagMs: number;
}

/** Returns the watermark above which the row is final. A row without a time never is. */
export function finalAfterMs(row: Row, { index, lagMs }: TimeIndex): number {
  return Number(row[index] ?? Number.POSITIVE_INFINITY) + lagMs;
}

/** Returns how often a row exists after a change. Throws if a row was retracted that the state does not have. */
export function requireWeight(weight: number): number {
  if (weight >= 0) return weight;
  throw new Error(
    "The query's state lacks a row that a change retracts. Either the state is damaged, or a function has returned different results for the same arguments. REFRESH MATERIALIZED VIEW computes a view again.",
  );
}

/** Every row passes these functions. Their loops take a third of the time of `map`, `concat` and spreading. */
export function pickColumns(row: Row, indexes: readonly number[]): SqlValue[] {
  const picked = newRow(indexes.length);
  for (let at = 0; at < indexes.length; at++) picked[at] = row[indexes[at] as number] ?? null;
  return picked;
}

export function concatRows(first: Row, second: Row): SqlValue[] {
  const row = newRow(first.length + second.length);
  for (let at = 0; at < first.length; at++) row[at] = first[at] as SqlValue;
  for (let at = 0; at < second.length; at++) row[first.length + at] = second[at] as SqlValue;
  return row;
}
