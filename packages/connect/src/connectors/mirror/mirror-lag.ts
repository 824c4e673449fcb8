/**
 * The records that are not copied yet. Fetches are retried silently, so only separate requests for the end offsets show
 * that the source is down.
 */
import type { Kafka } from "@samsa/client";
import { formatTopicPartition } from "@samsa/client/internals";
import { messageWithCauses } from "../../connect-error.ts";
import type { MirroredPartition } from "./mirrored-partitions.ts";

export const mirrorLagIntervalMs = 2000;
const requestTimeoutMs = 5000;
/** A task whose source has not responded for so long fails, and is restarted. */
const outageMsMax = 30_000;

export class MirrorLag {
  /** Why the lag is unknown. */
  problem: string | undefined;
  readonly #source: Kafka;
  #ends = new Map<string, number>();
  #failingSinceMs: number | undefined;

  constructor(source: Kafka) {
    this.#source = source;
  }

  /** Returns null if the lag is unknown. */
  recordsBehind(partitions: Iterable<MirroredPartition>): number | null {
    if (this.problem !== undefined) return null;
    let records = 0;
    for (const { state, position } of partitions) {
      const end = this.#ends.get(formatTopicPartition(state));
      if (end === undefined) return null;
      records += Math.max(0, Math.max(end, state.highWatermark) - position.next);
    }
    return records;
  }

  /** Rejects if the source has been unreachable for `outageMsMax`. */
  async refresh(partitions: readonly MirroredPartition[]): Promise<void> {
    const { clock } = this.#source.cluster.world;
    const sinceMs = this.#failingSinceMs ?? clock.monotonicMs();
    try {
      await this.#requestEnds(partitions);
      this.#failingSinceMs = undefined;
    } catch (error) {
      this.#failingSinceMs = sinceMs;
      this.problem = `The source cluster cannot be reached: ${messageWithCauses(error)}`;
      if (clock.monotonicMs() - sinceMs >= outageMsMax) throw new Error(this.problem, { cause: error });
    }
  }

  async #requestEnds(partitions: readonly MirroredPartition[]): Promise<void> {
    const { cluster, topics, records } = this.#source.admin();
    const options = { timeoutMs: requestTimeoutMs };
    const names = [...new Set(partitions.map(({ state }) => state.topic))];
    if (names.length === 0) await cluster.describe(options);
    const described = new Map((await topics.describe(names, options)).map((topic) => [topic.name, topic]));
    const ends = new Map<string, number>();
    const existing = partitions.flatMap(({ state: { topic, partition } }) => {
      const found = described.get(topic);
      const isDeleted =
        found?.error === undefined
          ? partition >= (found?.partitions.length ?? 0)
          : found.error.code === "UNKNOWN_TOPIC_OR_PARTITION";
      if (isDeleted) ends.set(formatTopicPartition({ topic, partition }), 0);
      return isDeleted ? [] : [{ topic, partition }];
    });
    let problem: string | undefined;
    try {
      for (const found of await records.offsets(existing, "latest", options)) {
        if (found.error === undefined) ends.set(formatTopicPartition(found), found.offset);
        else problem ??= `${formatTopicPartition(found)} is unavailable in the source cluster: ${found.error.message}`;
      }
    } catch (error) {
      // The cluster responds, so the other partitions are still copied.
      problem = `A partition is unavailable in the source cluster: ${messageWithCauses(error)}`;
    }
    this.#ends = ends;
    this.problem = problem;
  }
}
