/**
 * Runs a push query. Its graph runs in this process only, with its state in memory, and reads the topics itself. So it
 * starts immediately, and leaves nothing in the cluster.
 */

import { messageOf } from "@samsa/env";
import { Builder, bytes, type ValueType } from "@samsa/streams";
import { TestDriver } from "@samsa/streams/internals";
import { isSameValue } from "../../common/values/comparing.ts";
import { sourcesReadByNode } from "../../engine/catalogue/new-query.ts";
import { processorNameGenerator } from "../../engine/records/graph-context.ts";
import { createKeyReader } from "../../engine/records/key-writer.ts";
import { keyWithoutWindow, loadRecordSchemas } from "../../engine/records/row-reader.ts";
import { createCompactionCheck } from "../../engine/topics/compacted-topics.ts";
import { readTopicRecords, type StartPositions } from "../../engine/topics/topic-records.ts";
import { buildTopologyOfNode } from "../../engine/topology/build-graph.ts";
import type { PlannedQuery } from "../../language/ksqldb/plan/plan-select.ts";
import type { DataSource } from "../../language/sources/source.ts";
import type { TopicRowsOptions } from "./pull/source-rows.ts";
import type { ResultRow } from "./result-row.ts";

export interface PushQueryOptions extends Omit<TopicRowsOptions, "passBytesMax"> {
  readonly from: "earliest" | "latest";
  readonly limit: number | undefined;
}

/** A join needs all rows of a table, and so do the updates of a database's table that lack a large value. */
function startsOf(sources: readonly DataSource[], from: PushQueryOptions["from"]): StartPositions {
  return new Map(
    sources.map(({ topic, kind, envelope }) => {
      const needsAll = kind === "TABLE" && (sources.length > 1 || envelope !== undefined);
      return [topic, needsAll ? "earliest" : from] as const;
    }),
  );
}

const raw = { key: bytes as ValueType<Uint8Array>, value: bytes as ValueType<Uint8Array> };

function isDeletedIn(rows: readonly ResultRow[], { columns, isDeletion }: ResultRow): boolean {
  return isDeletion === true && rows.some((row) => row.isDeletion && isSameValue(row.columns, columns));
}

/** A slow consumer pauses the reading of the topics, so rows do not accumulate. */
export async function* runPushQuery(
  { node, columns }: PlannedQuery,
  { kafka, from, limit = Number.POSITIVE_INFINITY, signal, log, memory }: PushQueryOptions,
): AsyncGenerator<ResultRow, void, undefined> {
  if (limit === 0) return;
  const builder = new Builder();
  // Nothing wakes the query when a partition becomes idle, so the fastest partition releases final results.
  const { topologyBuilder } = builder;
  topologyBuilder.watermarksOfTimedSteps &&= { ...topologyBuilder.watermarksOfTimedSteps, idleMs: 0 };
  const checkCompaction = createCompactionCheck(kafka, log);
  const topicsToCheck: string[] = [];
  const flow = buildTopologyOfNode(node, {
    builder,
    keyFormat: { name: "JSON" },
    from: () => from,
    log,
    onUnchangedValue: (topic) => void topicsToCheck.push(topic),
    nameOf: processorNameGenerator(),
  });
  const results: ResultRow[] = [];
  const stream = flow.kind === "stream" ? flow.stream : flow.table.toStream();
  const keyOf = flow.kind === "table" ? createKeyReader(flow.key) : undefined;
  stream.forEach((row, key) => {
    if (row !== null) results.push({ columns: row });
    else if (keyOf !== undefined)
      try {
        const values = keyOf(keyWithoutWindow(key));
        if ("startMs" in key) values.push(key.startMs, key.endMs);
        const ofKey = columns.map(({ keyIndex }) => (keyIndex === undefined ? null : (values[keyIndex] ?? null)));
        results.push({ columns: ofKey, isDeletion: true });
      } catch (error) {
        log({ doing: "reading the key of a deleted row", reason: messageOf(error) });
      }
  });
  const partitionCountOf = (topic: string): number => kafka.cluster.metadata.topics.get(topic)?.partitions.length ?? 1;
  const driver = new TestDriver(builder.topology, { keepsWritten: false }, partitionCountOf);
  const sources = sourcesReadByNode(node);
  const starts = startsOf(sources, from);
  const envelopeTopics = new Set(sources.filter(({ envelope }) => envelope === "DEBEZIUM").map(({ topic }) => topic));
  let previous: ResultRow[] = [];
  let count = 0;
  let storedBytes = 0;
  try {
    for await (const batch of readTopicRecords(kafka, starts, { endsWithLast: false, signal, log, memory })) {
      for (const { topic, partition, offset, key, value, timestamp, headers, isOld } of batch) {
        const record = { key, value, timestamp, headers: headers?.headers ?? [], origin: { partition, offset } };
        for (const source of sources) {
          const preparing = source.topic === topic ? loadRecordSchemas(source, record) : undefined;
          if (preparing !== undefined) await preparing;
        }
        driver.topic(topic, raw).send(record);
        memory.add(driver.storedBytes - storedBytes);
        storedBytes = driver.storedBytes;
        while (topicsToCheck.length > 0) await checkCompaction(topicsToCheck.pop() as string);
        const emitted = results.splice(0);
        // A database's deletion is a change event and then a tombstone.
        const isRepeated = !value && envelopeTopics.has(topic) && emitted.every((row) => isDeletedIn(previous, row));
        previous = emitted;
        // Old records were only read to build the tables.
        if (isRepeated || (isOld && from === "latest")) continue;
        for (const result of emitted) {
          yield result;
          if (++count >= limit) return;
        }
      }
    }
  } finally {
    await driver.close();
  }
}
