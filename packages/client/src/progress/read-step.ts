/** Reads all partitions of a view up to the end of a step, with the memory of one response. */
import type { Cluster } from "../cluster/cluster.ts";
import { Deadline } from "../cluster/deadline.ts";
import { findEndOfLastOffsetGap } from "../consumer/reading/batches/batch-bounds.ts";
import { fetchOnce } from "../consumer/reading/fetch-once.ts";
import { rawRecordSize } from "../consumer/reading/fetched-record-iterator.ts";
import { ReceivedRecord } from "../consumer/received-record.ts";
import { coversEnds } from "./topic-ends.ts";
import type { ViewSteps } from "./view-steps.ts";

export type StepRecord = ReceivedRecord<Buffer | null, Buffer | null> & { readonly topicId: string | undefined };

interface ReadStepOptions {
  readonly cluster: Cluster;
  readonly steps: ViewSteps;
  readonly signal: AbortSignal;
  /** The limits of a list. */
  readonly recordsMax: number;
  readonly bytesMax: number;
}

const fetchBytesMax = 1024 * 1024;
const fetchTimeoutMs = 30_000;
const pollMs = 5;

/** Yields lists of one partition. It continues to a later step if compaction has removed records of this one. */
export async function* readStep(
  starts: readonly number[],
  firstEnds: readonly number[],
  options: ReadStepOptions,
): AsyncGenerator<StepRecord[]> {
  const takenBefore: number[] = [];
  for (let ends: readonly number[] | undefined = firstEnds; ends !== undefined;) {
    for (const [partition, start] of starts.entries())
      for await (const records of readPartition(
        partition,
        takenBefore[partition] ?? start,
        ends[partition] ?? 0,
        options,
      )) {
        takenBefore[partition] = (records.at(-1)?.offset ?? 0) + 1;
        yield records;
      }
    ends = coversEnds(ends, takenBefore) ? undefined : await options.steps.covering(takenBefore, options.signal);
  }
}

async function* readPartition(
  partition: number,
  start: number,
  stepEnd: number,
  options: ReadStepOptions,
): AsyncGenerator<StepRecord[]> {
  const {
    cluster,
    steps: { topic, topicId },
    signal,
    recordsMax,
    bytesMax,
  } = options;
  const how = { topicId, bytesMax: fetchBytesMax, isReadCommitted: true, isDurable: true };
  let list: StepRecord[] = [];
  let listBytes = 0;
  for (let offset = start, end = stepEnd; offset < end;) {
    const deadline = new Deadline(cluster.world.clock, fetchTimeoutMs, signal);
    const { bytes, records, lastStableOffset } = await fetchOnce(
      cluster,
      { topic, partition, offset },
      { ...how, deadline },
    );
    if (findEndOfLastOffsetGap(bytes, offset) !== undefined) end = Math.max(end, lastStableOffset);
    for (let taken = records.take(); taken.length > 0; taken = records.take())
      for (const raw of taken) {
        if (raw.offset >= end) break;
        list.push(Object.assign(new ReceivedRecord({ ...raw, topic, partition }, raw.headers), { topicId }));
        listBytes += rawRecordSize(raw);
        if (list.length < recordsMax && listBytes < bytesMax) continue;
        yield list;
        [list, listBytes] = [[], 0];
      }
    // The step's marker has not reached this partition yet.
    if (records.nextOffset <= offset) await deadline.sleep(pollMs);
    offset = Math.max(offset, records.nextOffset);
  }
  if (list.length > 0) yield list;
}
