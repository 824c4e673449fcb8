/** The state of share groups in the partitions that this node leads. */
import type { ShareStateStore } from "@samsa/coordinator";
import type { World } from "@samsa/env";
import type { EffectiveConfiguration } from "../configuration/effective-configuration.ts";
import type { HostedPartition } from "../partitions/partition.ts";
import type { HostedPartitions } from "../partitions/partitions.ts";
import { BatchSlicer } from "./batch-slicer.ts";
import { DeadLetterQueueWriter, type DeadLetterQueueWriterOptions } from "./dead-letters/dead-letters.ts";
import { LeaderSharePartition, type LeaderSharePartitionContext } from "./leader-share-partition.ts";
import { type ShareSession, ShareSessions } from "./share-sessions.ts";
import { cachedShareGroupSettings, type ShareGroupSettings } from "./share-settings.ts";

/** The level of `share.version` with dead letter topics (KIP-1191). */
const deadLettersLevel = 2;

export interface LeaderSharePartitionsOptions {
  readonly world: Pick<World, "clock" | "logger" | "memoryScale">;
  readonly partitions: HostedPartitions;
  readonly configuration: EffectiveConfiguration;
  readonly store: ShareStateStore;
  readonly deadLetters: Omit<DeadLetterQueueWriterOptions, "clock" | "logger" | "broker" | "partitions">;
}

interface LedGroup {
  readonly settings: () => ShareGroupSettings;
  readonly partitions: Map<HostedPartition, LeaderSharePartition>;
}

export class LeaderSharePartitions {
  readonly sessions: ShareSessions;
  readonly slicer: BatchSlicer;
  readonly #options: LeaderSharePartitionsOptions;
  readonly #groups = new Map<string, LedGroup>();
  readonly #context: LeaderSharePartitionContext;
  readonly #deadLetters: DeadLetterQueueWriter;

  constructor(options: LeaderSharePartitionsOptions) {
    this.#options = options;
    const { world, store, configuration, partitions } = options;
    const { clock } = world;
    this.slicer = new BatchSlicer(world);
    const logger = world.logger.child("ShareGroups");
    const broker = () => configuration.current;
    this.#deadLetters = new DeadLetterQueueWriter({ ...options.deadLetters, clock, logger, partitions, broker });
    this.#context = {
      clock,
      logger,
      store,
      deadLetters: this.#deadLetters,
      ended: (share) => this.#forget(share),
    };
    this.sessions = new ShareSessions({
      sessionsMax: () => configuration.current.number("group.share.max.share.sessions"),
      lost: (session) => this.leave(session),
    });
  }

  settingsOf(groupId: string): ShareGroupSettings {
    return this.#groups.get(groupId)?.settings() ?? this.#newSettings(groupId)();
  }

  /** The group's state of a partition that this node leads; call its `load` before using it. */
  of(groupId: string, partition: HostedPartition): LeaderSharePartition {
    const known = this.find(groupId, partition);
    if (known !== undefined) return known;
    const group = this.#groups.get(groupId) ?? { settings: this.#newSettings(groupId), partitions: new Map() };
    this.#groups.set(groupId, group);
    const key = { groupId, topicId: partition.topicId, partition: partition.index };
    const share = new LeaderSharePartition(key, partition, group.settings, this.#context);
    group.partitions.set(partition, share);
    return share;
  }

  /** Returns undefined if the group has read nothing of it since this node became the leader. */
  find(groupId: string, partition: HostedPartition): LeaderSharePartition | undefined {
    const share = this.#groups.get(groupId)?.partitions.get(partition);
    if (share === undefined || share.isCurrent()) return share;
    share.end();
    return undefined;
  }

  /**
   * A member has left: others may acquire its records. When a group has no members left, its state is kept in the store
   * only.
   */
  leave({ groupId, memberId }: ShareSession): void {
    const shares = [...(this.#groups.get(groupId)?.partitions.values() ?? [])];
    for (const share of shares)
      void share
        .release(memberId)
        .then(() => share.settled())
        .then(() => {
          if (!this.sessions.hasMembers(groupId)) share.end();
        });
  }

  close(): void {
    this.#deadLetters.close();
    for (const { partitions } of [...this.#groups.values()]) for (const share of [...partitions.values()]) share.end();
  }

  #newSettings(groupId: string): () => ShareGroupSettings {
    const { configuration, partitions } = this.#options;
    return cachedShareGroupSettings(groupId, {
      broker: () => configuration.current,
      configurations: () => partitions.visible.configurations,
      hasDeadLetters: () => partitions.visible.features.level("share.version") >= deadLettersLevel,
    });
  }

  #forget(share: LeaderSharePartition): void {
    const group = this.#groups.get(share.key.groupId);
    if (group?.partitions.get(share.partition) !== share) return;
    group.partitions.delete(share.partition);
    if (group.partitions.size === 0) this.#groups.delete(share.key.groupId);
  }
}
