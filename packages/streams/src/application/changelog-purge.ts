/** Deletes the records of changelogs whose rows have expired in their stores. The clock cannot tell that. */
import type { Kafka } from "@samsa/client";
import { Deadline, listOffsetsForTimestamp } from "@samsa/client/internals";
import type { ProcessedOffset } from "./repartition-purge.ts";

/** A partition of a changelog, and the timestamp of the oldest record that its committed store can still need. */
export interface NeededChanges {
  readonly topic: string;
  readonly partition: number;
  readonly fromMs: number;
}

/** Brokers free whole segments, so smaller steps would only cost requests. */
const stepMs = 60 * 60 * 1000;
const timeoutMs = 30_000;

export class ChangelogPurger {
  readonly #kafka: Kafka;
  /** The time up to which each partition was searched. */
  readonly #searchedMs = new Map<string, number>();

  constructor(kafka: Kafka) {
    this.#kafka = kafka;
  }

  /** Returns the offsets before which records can be deleted, for the partitions whose time has advanced. */
  async offsetsOf(needed: readonly NeededChanges[]): Promise<ProcessedOffset[]> {
    const { cluster } = this.#kafka;
    const offsets: ProcessedOffset[] = [];
    for (const { topic, partition, fromMs } of needed) {
      const name = `${topic}-${partition}`;
      if (fromMs < (this.#searchedMs.get(name) ?? 0) + stepMs) continue;
      const how = { isReadCommitted: true, deadline: new Deadline(cluster.world.clock, timeoutMs) };
      const [first] = await listOffsetsForTimestamp(cluster, [{ topic, partition }], fromMs, how);
      if (first !== undefined) offsets.push({ topic, partition, offset: first.offset });
      this.#searchedMs.set(name, fromMs);
    }
    return offsets;
  }
}
