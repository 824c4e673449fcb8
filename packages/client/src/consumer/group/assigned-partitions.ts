/**
 * The currently assigned partitions of a consumer.
 *
 * Invariants: a partition is read only after `onAssigned` has ended. A revoked partition is committed when its current
 * records are finished and `onRevoked` has ended, or when the group waits no longer. Nothing is committed for a lost
 * partition.
 */
import type { Logger } from "@samsa/env";
import type { Cluster } from "../../cluster/cluster.ts";
import { Deadline } from "../../cluster/deadline.ts";
import { formatTopicPartition, type TopicPartition } from "../../offsets/topic-partition.ts";
import type { ConsumerSettings } from "../consumer-options.ts";
import { ConsumedPartitionState } from "../reading/partition-state.ts";
import type { OffsetCommitter } from "./commits.ts";
import type { RebalanceCallbacks } from "./rebalance-callbacks.ts";

export interface AssignedPartitionsOptions {
  readonly cluster: Cluster;
  readonly logger: Logger;
  readonly settings: ConsumerSettings;
  readonly timeoutMs: number;
  readonly callbacks: RebalanceCallbacks;
  readonly commits: OffsetCommitter;
  /** The partitions by name. This class fills the map. */
  readonly byName: Map<string, ConsumedPartitionState>;
  /** The offsets at which the application wants to start, even if the group has committed others. */
  readonly given: readonly (TopicPartition & { readonly offset?: number })[];
  /** Called with new partitions, before `onAssigned`. */
  readonly added: (states: readonly ConsumedPartitionState[]) => void;
  /** Called when there may be more to read. */
  readonly changed: () => void;
}

export class AssignedPartitions {
  readonly #options: AssignedPartitionsOptions;
  /** The partitions in the order of their turns. */
  inTurn: readonly ConsumedPartitionState[] = [];
  /**
   * The ids of topics whose partitions were revoked. If a topic returns with another id, it was deleted and created
   * again in the meantime.
   */
  readonly #formerTopicIds = new Map<string, string>();
  #isClosed = false;

  constructor(options: AssignedPartitionsOptions) {
    this.#options = options;
  }

  /** Returns those of the named partitions that are assigned, or all assigned ones when none are named. */
  named(partitions: readonly TopicPartition[] | undefined): ConsumedPartitionState[] {
    if (partitions === undefined) return [...this.inTurn];
    return partitions.flatMap((partition) => this.#options.byName.get(formatTopicPartition(partition)) ?? []);
  }

  add(partitions: readonly TopicPartition[]): void {
    const { cluster, callbacks, given, changed } = this.#options;
    this.#publish("assigned", partitions);
    const added = partitions.map((partition) => new ConsumedPartitionState(partition));
    const starts = new Map(
      given.map((topicPartition) => [formatTopicPartition(topicPartition), topicPartition.offset]),
    );
    for (const state of added) {
      this.#options.byName.set(state.name, state);
      state.topicId = this.#formerTopicIds.get(state.topic);
      cluster.trackTopic(state.topic);
      const offset = starts.get(state.name);
      if (offset !== undefined) state.seek(offset);
      state.transition("callback started");
    }
    this.inTurn = [...this.#options.byName.values()];
    this.#options.added(added);
    void callbacks.call("onAssigned", partitions).then(() => {
      for (const state of added) state.transition("wait ended");
      changed();
    });
  }

  /** Revokes partitions. It waits for their current records, but not longer than the group does. */
  async revoke(partitions: readonly TopicPartition[]): Promise<void> {
    const { cluster, logger, settings, timeoutMs, callbacks, commits } = this.#options;
    const { clock } = cluster.world;
    this.#publish("revoked", partitions);
    const states = this.named(partitions);
    for (const state of states) state.transition("revoked");
    const deadline = new Deadline(clock, settings.rebalanceTimeoutMs);
    await deadline.wait(Promise.all(states.map(({ progress }) => progress.idle())));
    if (this.#isClosed) return this.#remove(states);
    await deadline.wait(callbacks.call("onRevoked", partitions));
    // `close` also ends the wait for `onRevoked`, which may not have stored its records yet.
    if (commits.group !== undefined && !this.#isClosed) {
      await commits
        .commitDone(() => states, new Deadline(clock, timeoutMs))
        .catch((error: unknown) =>
          logger.warn("Offsets could not be committed before partitions are revoked", { error }),
        );
    }
    this.#remove(states);
  }

  /** Ends a revocation that has outlasted the timeout of `close`. Its timers would keep the process alive. */
  close(): void {
    this.#isClosed = true;
    for (const { progress } of this.inTurn) progress.abandon();
  }

  /** Other members already have these partitions. */
  lose(partitions: readonly TopicPartition[]): void {
    const { logger, settings } = this.#options;
    this.#publish("lost", partitions);
    if (partitions.length > 0)
      logger.warn("Partitions were reassigned to other members; their latest records may be processed again", {
        group: settings.group,
        partitions: partitions.map(formatTopicPartition).join(", "),
      });
    this.#remove(this.named(partitions));
    void this.#options.callbacks.call("onLost", partitions);
  }

  #publish(change: "assigned" | "revoked" | "lost", partitions: readonly TopicPartition[]): void {
    const { cluster, settings } = this.#options;
    cluster.activity.rebalance({ group: settings.group, change, partitions });
  }

  #remove(states: readonly ConsumedPartitionState[]): void {
    const { byName } = this.#options;
    for (const state of states) {
      state.transition("unassigned");
      if (state.topicId !== undefined) this.#formerTopicIds.set(state.topic, state.topicId);
      state.progress.abandon();
      // The partition may have been assigned again during the revocation.
      if (byName.get(state.name) === state) byName.delete(state.name);
    }
    this.inTurn = [...byName.values()];
  }
}
