/** What `rowSink()` does for each sink: it reads keys and placeholders, and decides when a truncate record deletes rows. */
import { createProblem, type Problem, type RaiseProblem } from "@samsa/health/problems";
import { placeholderPredicate } from "@samsa/values";
import type { SinkContext, SinkRecord } from "../connector/index.ts";
import {
  hasMergedTables,
  mergedTablesReason,
  type RowChange,
  sinkRecordToRowChange,
} from "../connector/rows/row-change.ts";
import { listTopicPartitions } from "../connector/topics/topic-records.ts";
import { problemReporterOf } from "../problems/problem-reporter.ts";

/** The part of a sink that knows its target. */
export interface RowWriter {
  /** Whether it can delete the rows of single partitions. Otherwise it gets truncate records only from topics with one. */
  readonly truncatesPartitions?: boolean;
  writeRows(changes: readonly RowChange[]): Promise<void>;
  /** Deletes the earlier rows of the topic, or returns why it cannot. */
  truncate(change: RowChange): Promise<string | undefined>;
  keptRowsProblem(change: RowChange, reason: string): Problem;
}

export class SinkRows {
  readonly report: RaiseProblem;
  readonly isPlaceholder: (value: unknown) => boolean;
  readonly #kafka: SinkContext<never>["kafka"];
  readonly #decodesKeys: boolean;
  readonly #format: string;

  constructor(context: Pick<SinkContext<never>, "kafka"> & { readonly config: object }, formatSetting: string) {
    const config = context.config as Readonly<Record<string, unknown>>;
    this.report = (problem) => problemReporterOf(context).raise(problem);
    this.isPlaceholder = placeholderPredicate(String(config["unavailable.value.placeholder"]));
    this.#kafka = context.kafka;
    this.#decodesKeys = config["decode.keys"] === true;
    this.#format = String(config[formatSetting]);
  }

  changesOf(records: readonly SinkRecord[]): RowChange[] {
    return records.flatMap((record) => sinkRecordToRowChange(record, this.#decodesKeys) ?? []);
  }

  /** Applies the records in their order. */
  async write(records: readonly SinkRecord[], writer: RowWriter): Promise<void> {
    const changes = this.changesOf(records);
    let start = 0;
    for (const [index, change] of changes.entries()) {
      if (!change.isTruncate) continue;
      await writer.writeRows(changes.slice(start, index));
      const reason = await this.#truncate(change, writer);
      if (reason !== undefined) this.report(writer.keptRowsProblem(change, reason));
      start = index + 1;
    }
    await writer.writeRows(changes.slice(start));
  }

  async #truncate(change: RowChange, writer: RowWriter): Promise<string | undefined> {
    if (hasMergedTables(change, this.#format)) return mergedTablesReason;
    const { originalTopic } = change.record;
    const isOrdered =
      writer.truncatesPartitions || (await listTopicPartitions(this.#kafka, originalTopic)).length === 1;
    return isOrdered ? writer.truncate(change) : "records of different partitions of the topic are not ordered";
  }
}

/** `outcome`: what the target keeps, why, and what to do. */
export const keptRowsProblem = (subject: string, topic: string, outcome: string): Problem =>
  createProblem("rows-not-deleted", subject, `The table of ${topic} was truncated or is read again, but ${outcome}`);
