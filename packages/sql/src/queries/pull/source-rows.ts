/** The current rows of a stream or table: from the store of the query that writes the table, or else from the topic. */
import { type Kafka, KafkaError } from "@samsa/client";
import { evaluated, type ProcessingLog } from "../../graph/graph-context.ts";
import { rowReader } from "../../graph/row-reader.ts";
import { expressionsOf, type Select } from "../../parser/select.ts";
import { visit } from "../../parser/visit.ts";
import type { PlanContext } from "../../plan/plan-context.ts";
import type { Read } from "../../plan/steps.ts";
import type { Row } from "../../values/sql-value.ts";
import type { RunningQuery } from "../running/running-query.ts";
import { topicRecords } from "../topic-records.ts";
import { type AskForKey, type AskServer, keyAsker, recordPlaces } from "./ask-server.ts";
import { type NamedKey, namedKeys } from "./key-lookup.ts";
import { rowsOfRecords } from "./record-rows.ts";
import type { AtRest, RowBatches } from "./rows-at-rest.ts";
import { storeOf } from "./store-rows.ts";

/** Rows that are returned in one batch. */
const storedBatchMax = 500;

interface TopicRowsOptions {
  readonly kafka: Kafka;
  readonly signal: AbortSignal;
  readonly log: ProcessingLog;
}

export interface SourceRowsOptions extends TopicRowsOptions {
  readonly queries: ReadonlyMap<string, RunningQuery>;
  /** Undefined if other servers are not queried. */
  readonly askServer: AskServer | undefined;
}

/** Returns the function by which a pull query reads its sources. */
export function sourceReader(select: Select, context: PlanContext, options: SourceRowsOptions): AtRest["read"] {
  if (asksForPlaces(select)) return (step) => topicRows(step, options);
  const { queries, askServer, signal } = options;
  const keys = namedKeys(select, context);
  const askForKey = askServer && keyAsker(askServer, signal);
  return (step) => sourceRows(step, { ...options, queries, keys, askForKey });
}

/** Only the topic has the partition and offset of a row. */
function asksForPlaces(select: Select): boolean {
  let isAsked = false;
  for (const expression of expressionsOf(select))
    visit(expression, (part) => {
      if (part.type === "column" && recordPlaces.has(part.name.name)) isAsked = true;
      return undefined;
    });
  return isAsked;
}

interface Wanted extends TopicRowsOptions {
  readonly queries: ReadonlyMap<string, RunningQuery>;
  /** The keys that the query needs; undefined for all. */
  readonly keys: readonly NamedKey[] | undefined;
  readonly askForKey: AskForKey | undefined;
}

async function* sourceRows(step: Read, options: Wanted): RowBatches {
  let hasBegun = false;
  try {
    for await (const rows of storedRows(step, options)) {
      hasBegun = true;
      yield rows;
    }
    return;
  } catch (error) {
    // A rebalance is in progress, or the server that has the task does not respond.
    if (hasBegun || !KafkaError.is(error) || !error.retriable) throw error;
  }
  yield* topicRows(step, options);
}

/** Throws a retriable KafkaError if the rows must be read from the topic. */
async function* storedRows({ source, time }: Read, { queries, keys, askForKey, log }: Wanted): RowBatches {
  const store = storeOf(source, queries);
  const rows = (keys && (await store.ofKeys(keys, askForKey))) ?? store.all();
  const { timeAt } = rowReader(source);
  let batch: Row[] = [];
  for await (const row of rows) {
    const timeMs = time === undefined ? 0 : Number(evaluated(time, row, log) ?? -1);
    // Such a row is also skipped in the topic.
    if (timeMs < 0) continue;
    batch.push(time === undefined ? row : row.with(timeAt, timeMs));
    if (batch.length < storedBatchMax) continue;
    yield batch;
    batch = [];
  }
  yield batch;
}

function topicRows(step: Read, { kafka, signal, log }: TopicRowsOptions): RowBatches {
  const records = topicRecords(kafka, new Map([[step.source.topic, "earliest"]]), { endsWithLast: true, signal });
  return rowsOfRecords(step, records, log);
}
