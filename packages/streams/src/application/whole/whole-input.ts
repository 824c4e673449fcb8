/** One partition that a whole task reads, with its event time. */

import {
  eventTimeEntries,
  type OffsetWithTopicId,
  type PartitionReader,
  type RawRecord,
  StepCursor,
} from "@samsa/client/internals";
import { encodeOffsetMetadata } from "../../formats/offset-metadata.ts";
import type { TopicRecord } from "../../records/topic-record.ts";
import { withOriginalTime } from "../../runtime/copied-times.ts";
import type { LateCount } from "../../runtime/late-records.ts";
import { PartitionTime, type PartitionTimeLimits } from "../../runtime/partition-time.ts";
import type { ExtractedRecord } from "../../runtime/record-timestamp-extractor.ts";
import type { StartOffset } from "../start-offsets.ts";
import { PendingWatermarks } from "../time/pending-watermarks.ts";

export interface WholeSource {
  readonly topic: string;
  /** Returns a promise if the record needs something before it can be read, such as its schema. */
  readonly prepare: ((record: TopicRecord) => Promise<unknown> | undefined) | undefined;
  /** Undefined if the watermark does not depend on this source. */
  readonly timeOf: ((record: ExtractedRecord, partitionTimeMs: number) => number) | undefined;
  readonly process: (record: TopicRecord) => void;
}

/** It is stored with the task's state, which outlives the group's offsets. */
export type StoredInput = readonly [
  topicId: string,
  position: number,
  takenBefore: number,
  compactedBefore: number,
  timeMs: number,
  raisedMs: number,
  ...unconfirmed: [] | [jumpMs: number, highestMs: number, writers: string | null],
];

export class WholeInput extends StepCursor {
  readonly source: WholeSource;
  readonly time: PartitionTime;
  /** The watermark that it got while it was idle, or from its writers. */
  raisedMs: number;
  readonly pendingWatermarks: PendingWatermarks = new PendingWatermarks();
  /** By the monotonic clock. */
  quietSinceMs = 0;
  isPreparing = false;
  /** The head, if the source has prepared it. */
  prepared: RawRecord | undefined;
  #positionTopicId: string;

  constructor(
    source: WholeSource,
    reader: Pick<PartitionReader, "add" | "wake">,
    start: StartOffset,
    stored: StoredInput | undefined,
    limits: PartitionTimeLimits,
  ) {
    const [topicId, position = 0, takenBefore = 0, compactedBefore = 0, timeMs = -1, raisedMs = -1] = stored ?? [];
    // In a restored copy of the topic, only the group's offset is valid.
    const isSameTopic = topicId === start.topicId;
    const offset = isSameTopic ? position : start.offset;
    super(reader.add({ ...start, offset }), () => reader.wake());
    this.source = source;
    const [, , , , , , jumpMs, highestMs = -1, writers] = stored ?? [];
    const unconfirmed = jumpMs === undefined ? undefined : { jumpMs, highestMs, writers: writers ?? undefined };
    this.time = new PartitionTime(limits, timeMs, unconfirmed);
    this.raisedMs = raisedMs;
    this.state.topicId = start.topicId;
    this.#positionTopicId = start.topicId;
    this.state.isMerged = true;
    if (offset === start.offset) this.state.fetchEpoch = start.leaderEpoch ?? -1;
    if (!isSameTopic) return;
    this.takenBefore = takenBefore;
    this.state.compactedBefore = compactedBefore;
  }

  get watermarkMs(): number {
    return Math.max(this.time.timeMs, this.raisedMs);
  }

  /** That of the position. The reader has the id of a recreated topic before it has moved there. */
  get #topicId(): string {
    if (this.state.fetchOffset !== undefined) this.#positionTopicId = this.state.topicId ?? "";
    return this.#positionTopicId;
  }

  get stored(): StoredInput {
    const { position, takenBefore, raisedMs, state } = this;
    const { timeMs, unconfirmed } = this.time;
    const stored = [this.#topicId, position, takenBefore, state.compactedBefore ?? 0, timeMs, raisedMs] as const;
    return unconfirmed ? [...stored, unconfirmed.jumpMs, unconfirmed.highestMs, unconfirmed.writers ?? null] : stored;
  }

  recordOf({ offset, timestamp, key, value, headers }: RawRecord): TopicRecord {
    const { topic, partition } = this.state;
    return withOriginalTime({
      topic,
      partition,
      offset,
      timestamp,
      key,
      value,
      headers: headers?.headers ?? [],
      decoded: undefined,
    });
  }

  /** Its metadata is for the commands and the console. */
  offsetToCommit(late: LateCount | undefined): OffsetWithTopicId {
    const { topic, partition, fetchEpoch: leaderEpoch } = this.state;
    const entries = new Map<string, number>();
    if (this.source.timeOf !== undefined) entries.set(eventTimeEntries.watermarkMs, this.watermarkMs);
    if (late !== undefined)
      entries.set(eventTimeEntries.lateRecords, late.count).set(eventTimeEntries.lastLateAtMs, late.lastAtMs);
    const metadata = encodeOffsetMetadata({ partitionTimeMs: this.time.reachedMs, processorTimesMs: entries });
    return { topic, topicId: this.#topicId, partition, offset: this.position, leaderEpoch, metadata };
  }
}
