/**
 * What the nodes of a query's `streams` topology share while it is built, and the *processing log*, to which queries
 * report the rows and expressions that have failed. The log also gets *losses*: values that were computed, but not
 * exactly. Functions note their losses globally, and `takeValueLosses` returns and clears them.
 */

import { messageOf } from "@samsa/env";
import type { ProblemCode } from "@samsa/health/problems";
import type { Builder } from "@samsa/streams";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { takeValueLosses } from "../../common/values/value-losses.ts";
import { nullOperandError } from "../../language/expressions/compiled.ts";
import type { PlannedExpression } from "../../language/planning/plan-nodes.ts";
import type { DataSource } from "../../language/sources/source.ts";
import type { FormatSettings } from "../../storage/formats/format-settings.ts";
import type { KnownValues } from "./error-scopes.ts";
import type { PartitionSample } from "./partition-samples.ts";

export interface TopologyContext {
  readonly builder: Builder;
  /** The format of keys that the query creates. */
  readonly keyFormat: FormatSettings;
  /** Keys keep their original bytes, as in queries of the first release. */
  readonly hasRawKeys?: boolean;
  /** Where the first start reads a source topic from. Tables are always read from the beginning. */
  readonly from: (topic: string) => "earliest" | "latest" | readonly number[];
  /** The first offset of a stream in each partition, if its topic is read from the beginning for a table. */
  readonly firstOffsets?: ReadonlyMap<string, readonly number[]>;
  /**
   * The topics whose keys a join expects in the partition of their hash, with their partition counts. A push query
   * needs no such check, because it has all partitions in one task.
   */
  readonly hashedTopics?: Map<string, number | undefined>;
  readonly partitionSamples?: ReadonlyMap<string, PartitionSample>;
  /** Called when a table takes an unchanged large value from its previous row. */
  readonly onUnchangedValue?: ((topic: string) => void) | undefined;
  /** The record cache for windows with EMIT FINAL. Push queries have none, because they commit after each row. */
  readonly cacheBytes?: number;
  /** The definitions of the sources that earlier versions of the query have read. Stores can still have their rows. */
  readonly earlierSources?: readonly (readonly DataSource[])[] | undefined;
  readonly log: ProcessingLog;
  /** Returns what is appended to the reason of a late row. */
  readonly lateRowsHint?: () => string;
  /**
   * Returns a name for a store or a topic. It is stable across restarts, and across changes of the query that keep its
   * nodes.
   */
  readonly nameOf: (what: string) => string;
}

/** Called for rows and expressions that could not be read or evaluated. */
export interface ProcessingLog {
  (problem: ProcessingError): void;
  /** Whether the log throws the error of an expression. A SELECT then passes only the errors that its result needs. */
  readonly failsAtErrors?: boolean;
}

export interface ProcessingError {
  /** `row-errors` by default. */
  readonly code?: ProblemCode;
  /** What was attempted. */
  readonly doing: string;
  readonly reason: string;
  /** One by default. Negative if a view has retracted rows with that error. */
  readonly rows?: number;
  /** What an expression in standard SQL has thrown, or why a record cannot be read. A strict read fails with it. */
  readonly cause?: unknown;
  /** Set for the error of a record. */
  readonly topic?: string;
  /** Where that record is, if it comes from the topic. */
  readonly position?: { readonly partition: number; readonly offset: number } | undefined;
  /** What could be read of that record. */
  readonly values?: KnownValues | undefined;
}

export function processorNameGenerator(): TopologyContext["nameOf"] {
  const counts = new Map<string, number>();
  return (what) => {
    const count = (counts.get(what) ?? 0) + 1;
    counts.set(what, count);
    return count === 1 ? what : `${what}-${count}`;
  };
}

/** Evaluates an expression, and logs its losses. An error that does not stop the query is logged, and gives NULL. */
export function evaluateOrLog(expression: PlannedExpression, row: Row, log: ProcessingLog): SqlValue {
  const { evaluate, lossesOf, text } = expression;
  let value: SqlValue = null;
  takeValueLosses();
  try {
    if (lossesOf !== undefined) for (const reason of lossesOf(row)) log({ doing: `evaluating ${text}`, reason });
    value = evaluate(row);
  } catch (error) {
    if (error !== nullOperandError) logOrStop(expression, error, log);
  }
  logValueLosses(text, log);
  return value;
}

/** Stops the query, which must not continue without the row that has failed. */
export class FailedRowError extends Error {}

export function logOrStop(
  { text, stopsQuery }: Pick<PlannedExpression, "text" | "stopsQuery">,
  cause: unknown,
  log: ProcessingLog,
): void {
  const remedy = "Guard it with CASE or WHERE. After CREATE OR REPLACE STREAM, the query continues with this row.";
  if (stopsQuery) throw new FailedRowError(`${text} has failed for a row: ${messageOf(cause)} ${remedy}`, { cause });
  log({ doing: `evaluating ${text}`, reason: messageOf(cause) });
}

/** Logs the losses since the last `takeValueLosses`, as those of the expression `text`. */
export function logValueLosses(text: string, log: ProcessingLog): void {
  const losses = takeValueLosses();
  if (losses.length > 0) for (const reason of losses) log({ doing: `evaluating ${text}`, reason });
}
