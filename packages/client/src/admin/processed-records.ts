/**
 * Deletes the records that their main reader has processed, from topics that have no retention.
 *
 * Invariant: a record stays while a group with offsets in its partition has not read it, or a backup has yet to copy it.
 */
import type { Logger } from "@samsa/env";
import type { CallOptions } from "../cluster/deadline.ts";
import type { Kafka } from "../kafka.ts";
import { formatTopicPartition, type TopicPartitionOffset } from "../offsets/topic-partition.ts";
import { findSlowestGroups } from "./groups/slowest-groups.ts";
import { type Outcome, successful } from "./requests/requests.ts";

/** Where the client has to read the offsets of all groups, it reads those of at most 20 in a second. */
const pauseMsPerGroup = 50;
/** The default retention of a topic. */
const hiddenGroupsMs = 7 * 86_400_000;

export interface ProcessedRecordsOptions {
  /** The group of the main reader, if its stored offsets can be lower than what it has processed. */
  readonly ignoredGroupId?: string;
  /** With it, records stay for a week if the brokers may hide groups from this user, and it gets a warning. */
  readonly hiddenGroupsLogger?: Logger;
}

export class ProcessedRecords {
  readonly #kafka: Kafka;
  readonly #options: ProcessedRecordsOptions;
  /** The offset of the last deletion, by the name of the partition. */
  readonly #deleted = new Map<string, number>();
  #pausedUntilMs = Number.NEGATIVE_INFINITY;
  #hasWarned = false;

  constructor(kafka: Kafka, options: ProcessedRecordsOptions = {}) {
    this.#kafka = kafka;
    this.#options = options;
  }

  /**
   * Deletes the records below the offsets, as far as nobody needs them. So a `lowWatermark` can be below its offset, and
   * a partition can have no outcome. The caller repeats the call for those.
   */
  async delete(
    processed: readonly TopicPartitionOffset[],
    options: CallOptions = {},
  ): Promise<Outcome<TopicPartitionOffset, { readonly lowWatermark: number }>[]> {
    const { clock } = this.#kafka.cluster.world;
    if (processed.length === 0 || clock.monotonicMs() < this.#pausedUntilMs) return [];
    const { ignoredGroupId = null, hiddenGroupsLogger } = this.#options;
    const topics = [...new Set(processed.map(({ topic }) => topic))];
    const groups = await findSlowestGroups(this.#kafka, { topics, ignoredGroupId }, options);
    this.#pausedUntilMs = clock.monotonicMs() + groups.scannedGroups * pauseMsPerGroup;
    let unneeded = processed.map(({ topic, partition, offset }) => {
      const slowest = groups.positions.get(formatTopicPartition({ topic, partition }));
      return { topic, partition, offset: Math.min(offset, slowest?.offset ?? offset) };
    });
    if (groups.mayLackGroups && hiddenGroupsLogger !== undefined)
      unneeded = await this.#withoutRecent(unneeded, hiddenGroupsLogger, options);
    // A group that stands still would otherwise cause the same deletion for days.
    const changed = unneeded.filter(
      (each, index) =>
        each.offset === processed[index]?.offset ||
        each.offset !== (this.#deleted.get(formatTopicPartition(each)) ?? 0),
    );
    if (changed.length === 0) return [];
    const outcomes = await this.#kafka.admin().records.deleteUnlessHeld(changed, options);
    for (const each of outcomes)
      if (each.error === undefined) this.#deleted.set(formatTopicPartition(each), each.offset);
    return outcomes;
  }

  async #withoutRecent(
    offsets: readonly TopicPartitionOffset[],
    logger: Logger,
    options: CallOptions,
  ): Promise<TopicPartitionOffset[]> {
    if (!this.#hasWarned)
      logger.warn(
        `The processed records of ${offsets[0]?.topic} stay for a week, because this user cannot see whether another group still needs them. With DESCRIBE on the cluster and on all groups, they are deleted sooner`,
      );
    this.#hasWarned = true;
    const sinceMs = Math.max(0, this.#kafka.cluster.world.clock.nowMs() - hiddenGroupsMs);
    const recent = successful(await this.#kafka.admin().records.offsets(offsets, sinceMs, options));
    return offsets.map((each, index) => {
      const firstRecent = recent[index]?.offset ?? 0;
      return firstRecent < 0 ? each : { ...each, offset: Math.min(each.offset, firstRecent) };
    });
  }
}
