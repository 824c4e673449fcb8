/** Reads everything in a topic that is visible with read_committed, in the order of each partition. */
import type { Kafka } from "@samsa/client";
import { type ConsumedPartitionState, Deadline } from "@samsa/client/internals";

const learnMsMax = 60_000;
/** Longer than the transaction timeout. */
const readMsMax = 60_000;
const looksEveryMs = 50;

export interface ReadRecord {
  readonly partition: number;
  readonly offset: number;
  readonly key: string;
  readonly value: Buffer;
}

/** Resolves at the end of each partition, when there is no open transaction. A tombstone has an empty value. */
export async function readWholeTopic(
  kafka: Kafka,
  topic: string,
  tombstones?: "with tombstones",
): Promise<ReadRecord[]> {
  const { clock } = kafka.cluster.world;
  const { partitions } = await kafka.cluster.topic(topic, new Deadline(clock, learnMsMax));
  const targets = partitions.map(({ partition }) => ({ topic, partition }));
  const starts = await kafka.admin().records.offsets(targets, "earliest");
  const records: ReadRecord[] = [];
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const states: ConsumedPartitionState[] = [];
  const arrived = (): void => {
    try {
      for (const state of states) takeAll(state, records, tombstones !== undefined);
      reader.wake();
    } catch (error) {
      reject(error);
    }
  };
  const outOfRange = ({ name }: ConsumedPartitionState): void =>
    reject(new Error(`${name} has lost its first records`));
  const reader = kafka.partitionReader(
    { isolation: "read_committed", fetchWaitMsMax: 100 },
    { arrived, outOfRange, failed: reject },
  );
  for (const start of starts) {
    if (start.error !== undefined) throw start.error;
    states.push(reader.add(start));
  }
  const untilMs = clock.monotonicMs() + readMsMax;
  const look = (): void => {
    const late = states.filter((state) => !isAtEnd(state));
    if (late.length === 0) resolve();
    else if (clock.monotonicMs() > untilMs) reject(new Error(`${topic} is read to its end: ${late.map(positionOf)}`));
    else clock.setTimer(looksEveryMs, look);
  };
  look();
  try {
    await promise;
  } finally {
    reader.close();
  }
  return records;
}

function takeAll(state: ConsumedPartitionState, records: ReadRecord[], takesTombstones: boolean): void {
  while (state.hasReady) {
    const record = state.take();
    if (record == null || (record.value === null && !takesTombstones)) continue;
    const { offset, key, value } = record;
    records.push({ partition: state.partition, offset, key: String(key), value: Buffer.from(value ?? []) });
  }
}

function isAtEnd({ hasReady, fetchOffset = 0, lastStableOffset, highWatermark }: ConsumedPartitionState): boolean {
  return !hasReady && highWatermark >= 0 && lastStableOffset === highWatermark && fetchOffset >= highWatermark;
}

function positionOf({ name, fetchOffset, lastStableOffset, highWatermark }: ConsumedPartitionState): string {
  return `${name} is at ${fetchOffset}, the last stable offset at ${lastStableOffset} of ${highWatermark}`;
}
