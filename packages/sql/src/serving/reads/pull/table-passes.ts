/** Scans a table without a store in limited memory: its topic is read once for each range of the keys' hashes. */
import { conditionError } from "../../../common/parser/sql-state.ts";
import { createCompactionCheck } from "../../../engine/topics/compacted-topics.ts";
import {
  partitionRangesOf,
  readTopicRecords,
  type StoredRecord,
  type TopicRecord,
} from "../../../engine/topics/topic-records.ts";
import type { ReadNode } from "../../../language/planning/plan-nodes.ts";
import type { RowBatches } from "./execute-node.ts";
import { HashRange } from "./hash-range.ts";
import { decodeRecordsToRows } from "./record-rows.ts";
import type { TopicRowsOptions } from "./source-rows.ts";

export async function* readTableInPasses(node: ReadNode, options: TopicRowsOptions, bytesMax: number): RowBatches {
  const { kafka, signal, log, memory } = options;
  const { topic } = node.source;
  const whole = new Map([[topic, "earliest" as const]]);
  const first = await partitionRangesOf(kafka, whole);
  const ranges = new Map(first.map(({ partition, endOffset }) => [partition, { start: 0, end: endOffset }]));
  const positions = new Map([[topic, { last: Number.POSITIVE_INFINITY, ranges }]]);
  let firstCount: number | undefined;
  async function* records(): AsyncGenerator<readonly TopicRecord[]> {
    let count = 0;
    for await (const batch of readTopicRecords(kafka, positions, { endsWithLast: true, signal, log, memory })) {
      count += batch.length;
      yield batch;
    }
    signal.throwIfAborted();
    firstCount ??= count;
    if (count === firstCount) return;
    // Compaction only removes a row of the ranges if a later record has replaced it.
    const now = await partitionRangesOf(kafka, whole);
    if (now.some(({ partition, endOffset }) => endOffset !== ranges.get(partition)?.end))
      throw conditionError("serialization_failure", `The topic ${topic} was compacted while it was read. Try again.`);
  }
  yield* decodeInPasses(node, records, options, bytesMax);
}

/** Each call of `records` must yield the same records. */
export async function* decodeInPasses(
  node: ReadNode,
  records: () => AsyncIterable<readonly StoredRecord[]>,
  { kafka, log, memory }: TopicRowsOptions,
  bytesMax: number,
): RowBatches {
  const share = new HashRange(bytesMax);
  const checkCompaction = createCompactionCheck(kafka, log);
  do yield* decodeRecordsToRows(node, records(), { log, memory, share, checkCompaction });
  while (share.advance());
}
