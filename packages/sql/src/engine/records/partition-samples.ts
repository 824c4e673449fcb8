/**
 * Warns when a join of two topics misses rows because their producers use different partitioners. A join that does not
 * repartition expects equal keys in the same partition of both topics. Any partitioner is valid if both have it.
 *
 * Each topic has a sample of its keys and their partitions. There is a warning if both samples have one key in
 * different partitions, or if one topic clearly follows murmur2, Kafka's default, and the other topic does not.
 */
import { murmur2PartitionForKey } from "@samsa/client/internals";
import { BoundedMap } from "@samsa/env";
import { toBufferView } from "@samsa/values";
import type { SerializedKey } from "./flow.ts";
import { keyWithoutWindow } from "./row-reader.ts";

/** The first records are all sampled, and later ones at an interval. It is prime, because keys often repeat in cycles. */
const sampling = { firstRecords: 10_000, interval: 251 };
const keysMax = 1_000;
/** Longer keys are not sampled. */
const keyBytesMax = 1_024;
/** Another partitioner agrees with murmur2 on all sampled keys once in this many topics, at most. */
const oddsMin = 1e6;

export const partitionOfKey = (key: SerializedKey, count: number): number =>
  murmur2PartitionForKey(toBufferView(keyWithoutWindow(key)), count);

export class PartitionSample {
  /** Set when the query starts. */
  partitionCount = 1;
  readonly #topic: string;
  readonly #joined = new Set<PartitionSample>();
  readonly #partitionsByKey = new BoundedMap<string, number>(keysMax);
  #records = 0;
  #hasOtherPartitioner = false;

  constructor(topic: string) {
    this.#topic = topic;
  }

  get isJoined(): boolean {
    return this.#joined.size > 0;
  }

  joinWith(other: PartitionSample): void {
    if (other === this) return;
    this.#joined.add(other);
    other.#joined.add(this);
  }

  /** `key` is normalized, and `written` is what the producer has hashed. Returns the warning, if there is one. */
  add(key: SerializedKey, written: SerializedKey, partition: number): string | undefined {
    if (this.partitionCount === 1) return undefined;
    if (++this.#records > sampling.firstRecords && this.#records % sampling.interval !== 0) return undefined;
    const bytes = toBufferView(keyWithoutWindow(key));
    if (bytes.length > keyBytesMax) return undefined;
    const text = bytes.toString("latin1");
    this.#partitionsByKey.set(text, partition);
    this.#hasOtherPartitioner ||= partitionOfKey(written, this.partitionCount) !== partition;
    for (const other of this.#joined) {
      // Other programs may hash the window too.
      const isElsewhere = !("startMs" in key) && (other.#partitionsByKey.get(text) ?? partition) !== partition;
      if (!isElsewhere && !this.#hasMurmur2Unlike(other) && !other.#hasMurmur2Unlike(this)) continue;
      this.#joined.delete(other);
      other.#joined.delete(this);
      return `${this.#topic} and ${other.#topic} are partitioned differently, so the join misses rows. Join copies instead (CREATE … AS SELECT), or produce both with partitioner=murmur2_random.`;
    }
    return undefined;
  }

  /** Whether this topic follows murmur2 and the other does not. This test works even if the samples share no key. */
  #hasMurmur2Unlike(other: PartitionSample): boolean {
    if (this.#hasOtherPartitioner || !other.#hasOtherPartitioner) return false;
    return this.partitionCount ** this.#partitionsByKey.size >= oddsMin;
  }
}
