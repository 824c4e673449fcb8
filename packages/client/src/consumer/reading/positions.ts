/**
 * Finds the starting position of partitions: the group's committed offset, or else the starting point of the options.
 *
 * Invariant: each partition is handled separately. One without a leader, with a slow broker or with an error does not
 * delay the others, except in `noteEnds`.
 */

import type { Logger } from "@samsa/env";
import { fetchStartOffsets } from "#groups";
import type { Cluster } from "../../cluster/cluster.ts";
import { Deadline } from "../../cluster/deadline.ts";
import { KafkaError } from "../../kafka-error.ts";
import type { GroupIdentity } from "../../offsets/group-identity.ts";
import { listOffsetsForTimestamp, listOffsetsTimestamps, sendListOffsets } from "../../offsets/list-offsets.ts";
import { isRetriablePartitionError } from "../../offsets/retriable-errors.ts";
import { formatTopicPartition, type LogPosition, type TopicPartition } from "../../offsets/topic-partition.ts";
import { type ConsumerSettings, type StartPosition, startPositionForTopic } from "../consumer-options.ts";
import type { NewPartitionDetector } from "./new-partitions.ts";
import type { ConsumedPartitionState } from "./partition-state.ts";
import { currentPartitionLeaderId, PartitionsInBackoff } from "./partitions-in-backoff.ts";

export interface StartPositionResolverOptions {
  readonly cluster: Cluster;
  readonly logger: Logger;
  readonly settings: ConsumerSettings;
  readonly timeoutMs: number;
  readonly partitions: () => Iterable<ConsumedPartitionState>;
  /** Undefined unless `from` may be `latest`. */
  readonly newPartitions: NewPartitionDetector | undefined;
  /** The member's current identity; undefined when no group stores the offsets. */
  readonly group: () => GroupIdentity | undefined;
  /** Called when there is more to read. */
  readonly found: () => void;
  /** Called with a permanent error. */
  readonly failed: (partition: ConsumedPartitionState, error: unknown) => void;
}

type Reply = TopicPartition & (LogPosition | { readonly error: KafkaError });

/** How long `onAssigned`, and so all new partitions, wait for an unavailable one. */
const endsTimeoutMs = 5000;

export class StartPositionResolver {
  readonly #options: StartPositionResolverOptions;
  readonly #refused: PartitionsInBackoff;
  /** The partitions with a request in flight. */
  readonly #requested = new Set<ConsumedPartitionState>();
  /** The end offsets from before `onAssigned`. */
  readonly #ends = new WeakMap<ConsumedPartitionState, LogPosition>();
  #isClosed = false;

  constructor(options: StartPositionResolverOptions) {
    this.#options = options;
    this.#refused = new PartitionsInBackoff({ ...options, freed: () => this.wake() });
  }

  close(): void {
    this.#isClosed = true;
  }

  /**
   * Fixes what `latest` means for these partitions, so that every later record is read. A `seek` or a committed offset
   * still takes precedence. Never rejects: the end of an unavailable partition is requested again when it is needed.
   */
  async noteEnds(states: readonly ConsumedPartitionState[], signal: AbortSignal): Promise<void> {
    const { cluster, settings, newPartitions } = this.#options;
    const deadline = new Deadline(cluster.world.clock, endsTimeoutMs, signal);
    const created = await newPartitions?.among(states, deadline).catch(() => undefined);
    if (created === undefined) return;
    const byLeader = Map.groupBy(
      states.filter((state) => state.seeks === 0 && !created.has(state) && this.#startsAtEnd(state)),
      ({ topic, partition }) => cluster.metadata.topics.get(topic)?.partitions[partition]?.leader ?? topic,
    );
    const options = { isReadCommitted: settings.isReadCommitted, deadline };
    const noting = Array.from(byLeader.values(), async (led) => {
      const ends = await listOffsetsForTimestamp(cluster, led, listOffsetsTimestamps.latest, options);
      const byName = new Map(ends.map((end) => [formatTopicPartition(end), end]));
      for (const state of led) {
        const end = byName.get(state.name);
        if (end !== undefined) this.#ends.set(state, end);
      }
    });
    await Promise.allSettled(noting);
  }

  #startsAtEnd({ topic }: ConsumedPartitionState): boolean {
    return startPositionForTopic(this.#options.settings, topic) === "latest";
  }

  /** Called when there may be partitions without a position. */
  wake(): void {
    if (this.#isClosed) return;
    const group = this.#options.group();
    const ofGroup: ConsumedPartitionState[] = [];
    const byLeader = new Map<number, ConsumedPartitionState[]>();
    for (const state of this.#options.partitions()) {
      if (!state.needsPosition || this.#requested.has(state) || this.#refused.has(state)) continue;
      if (group !== undefined && state.mayBeCommitted) ofGroup.push(state);
      else {
        const leader = this.#leaderOf(state);
        if (leader !== undefined) byLeader.set(leader, [...(byLeader.get(leader) ?? []), state]);
      }
    }
    if (group !== undefined && ofGroup.length > 0) void this.#fetchCommitted(group, ofGroup);
    for (const [leader, states] of byLeader) void this.#listOffsets(leader, states);
  }

  /** Returns undefined if the partition must wait or has failed. */
  #leaderOf(state: ConsumedPartitionState): number | undefined {
    const { cluster, settings, failed } = this.#options;
    try {
      if (startPositionForTopic(settings, state.topic) === "none") {
        const message = `${state.name} has no valid committed offset, and \`from\` is none`;
        throw new KafkaError("OFFSET_OUT_OF_RANGE", message);
      }
      const leader = currentPartitionLeaderId(cluster, state);
      if (leader >= 0) return leader;
      const { topics, errors } = cluster.metadata;
      const reason = errors.has(state.topic) ? "the topic does not exist" : "it has no leader";
      // A topic that was not requested yet is not worth a warning.
      this.#refused.add(state, reason, { shouldLog: topics.has(state.topic) || errors.has(state.topic) });
    } catch (error) {
      failed(state, error);
    }
    return undefined;
  }

  #fetchCommitted(group: GroupIdentity, states: readonly ConsumedPartitionState[]): Promise<void> {
    const { cluster, newPartitions } = this.#options;
    return this.#send(states, async (deadline) => {
      const what = `fetching the offsets of group ${group.groupId}`;
      const target = { group: group.groupId };
      const send = () => fetchStartOffsets(cluster, group, states, deadline, newPartitions);
      const { committed, refused } = await cluster.persist(what, deadline, send, target);
      const found = new Set(committed.map(formatTopicPartition));
      const unknown = new Set(refused.map(formatTopicPartition));
      for (const state of states) {
        // The committed offset belongs to the topic that exists now.
        if (found.has(state.name)) state.topicId = undefined;
        else if (!unknown.has(state.name)) state.mayBeCommitted = false;
      }
      return [...committed, ...refused];
    });
  }

  #listOffsets(leader: number, states: readonly ConsumedPartitionState[]): Promise<void> {
    const { cluster, settings, newPartitions } = this.#options;
    const { isReadCommitted } = settings;
    return this.#send(states, async (deadline) => {
      // A position that has left the log is reset as `from` specifies.
      const starting = states.filter((state) => state.seeks === 0 && this.#startsAtEnd(state));
      const created = await newPartitions?.among(starting, deadline);
      const noted: Reply[] = [];
      const byTimestamp = new Map<number, ConsumedPartitionState[]>();
      for (const state of states) {
        const end = state.seeks === 0 ? this.#ends.get(state) : undefined;
        const isNew = created?.has(state) === true;
        if (end !== undefined && !isNew) noted.push({ ...end, topic: state.topic, partition: state.partition });
        else {
          const start = isNew
            ? listOffsetsTimestamps.earliest
            : timestampOf(startPositionForTopic(settings, state.topic));
          byTimestamp.set(start, [...(byTimestamp.get(start) ?? []), state]);
        }
      }
      const requests = Array.from(byTimestamp, ([start, partitions]) =>
        sendListOffsets(cluster, leader, partitions, start, { isReadCommitted, deadline }),
      );
      return [...noted, ...(await Promise.all(requests)).flat()];
    });
  }

  /** Never rejects. */
  async #send(
    states: readonly ConsumedPartitionState[],
    send: (deadline: Deadline) => Promise<readonly Reply[]>,
  ): Promise<void> {
    const { cluster, timeoutMs, found } = this.#options;
    for (const state of states) this.#requested.add(state);
    const responses = await send(new Deadline(cluster.world.clock, timeoutMs)).catch((error: unknown) =>
      states.map(({ topic, partition }) => ({ topic, partition, error })),
    );
    const byName = new Map(responses.map((response) => [`${response.topic}-${response.partition}`, response]));
    for (const state of states) {
      this.#requested.delete(state);
      const response = byName.get(state.name);
      // A `seek` may have set the position in the meantime.
      if (response === undefined || !state.needsPosition) continue;
      if ("error" in response) this.#failed(state, response.error);
      else {
        state.seek(response.offset, response.leaderEpoch);
        state.isLogged = false;
      }
    }
    found();
    this.wake();
  }

  #failed(state: ConsumedPartitionState, error: unknown): void {
    if (isRetriablePartitionError(error)) this.#refused.add(state, error.message);
    else this.#options.failed(state, error);
  }
}

function timestampOf(from: StartPosition): number {
  if (typeof from === "number") return from;
  return from === "earliest" ? listOffsetsTimestamps.earliest : listOffsetsTimestamps.latest;
}
