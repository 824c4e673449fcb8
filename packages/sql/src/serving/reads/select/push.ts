/** Runs a push query in standard SQL: the current rows of its result first, and then their changes. */

import { foregroundSliceMs, TimeSlice } from "@samsa/env";
import { RowFailures } from "../../../engine/records/row-failures.ts";
import { loadRecordSchemas } from "../../../engine/records/row-reader.ts";
import { readTopicRecords } from "../../../engine/topics/topic-records.ts";
import { createSourceDecoder, scansBySource, withFailures } from "../../../engine/views/source-decoder.ts";
import type { Change } from "../../../storage/stores/change-set.ts";
import { keyOfColumns } from "../../../storage/stores/sort-keys.ts";
import type { PushQueryOptions } from "../push-query.ts";
import type { ResultRow } from "../result-row.ts";
import type { EpochReadOptions } from "../views/common-epoch.ts";
import { LocalCircuit } from "./local-circuit.ts";
import type { PlannedStandardSelect } from "./plan-select.ts";

/** A view's changes, which several queries share. Returns false without any if the query must read the topic itself. */
export type SharedChanges = AsyncGenerator<readonly Change[], boolean, undefined>;

type PushOptions = Omit<PushQueryOptions, "limit"> & Pick<EpochReadOptions, "checkResult">;

export async function* runStandardPush(
  plan: PlannedStandardSelect,
  options: PushOptions,
  shared?: SharedChanges,
): AsyncGenerator<ResultRow, void, undefined> {
  let left = plan.limit ?? Number.POSITIVE_INFINITY;
  if (left === 0) return;
  const slice = new TimeSlice(options.kafka.cluster.world.clock, foregroundSliceMs);
  const key = [...plan.fields.keys()].filter((index) => plan.fields[index]?.isKey);
  for await (const changes of changesOf(plan, options, shared)) {
    if (changes.length > 0) await options.checkResult?.();
    const insertions = changes.filter(({ weight }) => weight > 0);
    // A new row replaces the row with the same key. Without a key, the old row is deleted with all its columns.
    const replaced = new Set(
      key.length === 0 || insertions.length === changes.length
        ? []
        : insertions.map(({ row }) => keyOfColumns(row, key)),
    );
    const deletions = changes.filter(({ row, weight }) => weight < 0 && !replaced.has(keyOfColumns(row, key)));
    for (const { row, weight } of [...deletions, ...insertions])
      for (let copy = 0; copy < Math.abs(weight); copy++) {
        if (weight > 0) yield { columns: row };
        else
          yield {
            columns: row.map((value, index) => (key.length === 0 || key.includes(index) ? value : null)),
            isDeletion: true,
          };
        if (--left === 0) return;
        if (!slice.isOverAfterStep()) continue;
        await slice.pause();
        if (options.signal.aborted) return;
      }
  }
}

async function* changesOf(
  { root, isAppendOnly, sources }: PlannedStandardSelect,
  options: PushOptions,
  shared?: SharedChanges,
): AsyncGenerator<readonly Change[], void, undefined> {
  if (shared !== undefined && (yield* shared)) return;
  const { kafka, from, signal } = options;
  // A later record can replace a row that has failed.
  const failures = new RowFailures(options.log);
  const log = failures.note;
  const local = new LocalCircuit(root, isAppendOnly, { ...options, log, clock: kafka.cluster.world.clock });
  const decoders = Array.from(scansBySource(local.circuit), ([source, scans]) => ({
    source,
    feed: withFailures(
      source,
      createSourceDecoder(source, scans, log, { isStrict: options.log.failsAtErrors }),
      failures,
    ),
  }));
  const takeResults = (): readonly Change[] => {
    failures.report();
    return local.takeResults();
  };
  const hasTable = (topic: string): boolean => sources.some((each) => each.topic === topic && each.kind === "TABLE");
  const starts = new Map(sources.map(({ topic }) => [topic, hasTable(topic) ? "earliest" : from] as const));
  let isCaughtUp = false;
  for await (const batch of readTopicRecords(kafka, starts, { ...options, endsWithLast: false, marksEnd: true })) {
    isCaughtUp ||= batch.length === 0;
    for (const stored of batch) {
      const record = { ...stored, headers: stored.headers?.headers ?? [] };
      for (const { source, feed } of decoders) {
        if (source.topic !== stored.topic || (stored.isOld && source.kind === "STREAM" && from === "latest")) continue;
        const preparing = loadRecordSchemas(source, record);
        if (preparing !== undefined) await preparing;
        feed(record, stored);
      }
    }
    const emits = isCaughtUp || isAppendOnly;
    if (emits || local.circuit.isFull) for await (const _ of local.flush()) if (isAppendOnly) yield takeResults();
    if (emits && !signal.aborted) yield takeResults();
  }
}
