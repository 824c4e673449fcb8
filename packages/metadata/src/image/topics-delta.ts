/**
 * Changes to topics and partitions on top of an image, and the lists of what changed for publishers.
 *
 * Invariants: a topic is either created or changed, never both; a topic that is deleted and created again under the
 * same name has two ids and appears in both lists.
 */
import assert from "node:assert";
import type { ClearElrRecord } from "@samsa/protocol/messages/clear-elr-record";
import type { PartitionChangeRecord } from "@samsa/protocol/messages/partition-change-record";
import type { PartitionRecord } from "@samsa/protocol/messages/partition-record";
import type { RemoveTopicRecord } from "@samsa/protocol/messages/remove-topic-record";
import type { TopicRecord } from "@samsa/protocol/messages/topic-record";
import { applyPartitionChange, type PartitionImage, partitionFromRecord } from "./partition-image.ts";
import { SortedMap } from "./sorted-map.ts";
import { type TopicImage, TopicsImage } from "./topics-image.ts";

export class TopicDelta {
  /** The topic before the changes; without partitions if it is new. */
  readonly base: TopicImage;
  /** Partition index → its new state. */
  readonly partitionChanges: ReadonlyMap<number, PartitionImage>;
  readonly #changed = new Map<number, PartitionImage>();

  constructor(base: TopicImage) {
    this.base = base;
    this.partitionChanges = this.#changed;
  }

  partition(index: number): PartitionImage | undefined {
    return this.#changed.get(index) ?? this.base.partitions.get(index);
  }

  setPartition(index: number, partition: PartitionImage): void {
    this.#changed.set(index, partition);
  }

  /** Clears the eligible leader replicas of every partition. */
  clearElr(): void {
    const current = new Map(this.base.partitions);
    for (const [index, partition] of this.#changed) current.set(index, partition);
    for (const [index, partition] of current) {
      if (partition.elr.length === 0 && partition.lastKnownElr.length === 0) continue;
      this.#changed.set(index, { ...partition, elr: [], lastKnownElr: [] });
    }
  }

  apply(): TopicImage {
    return { ...this.base, partitions: this.base.partitions.withChanges(this.#changed) };
  }
}

export class TopicsDelta {
  readonly base: TopicsImage;
  /** Topic id → its changes, for topics that still exist. */
  readonly changedTopics: ReadonlyMap<string, TopicDelta>;
  /** Deleted topics by id, as they were in the base image. */
  readonly deletedTopics: ReadonlyMap<string, TopicImage>;
  readonly #changed = new Map<string, TopicDelta>();
  readonly #changedIdsByName = new Map<string, string>();
  readonly #deleted = new Map<string, TopicImage>();

  constructor(base: TopicsImage) {
    this.base = base;
    this.changedTopics = this.#changed;
    this.deletedTopics = this.#deleted;
  }

  replayTopic(record: TopicRecord): void {
    const existing = this.base.topicById(record.topicId);
    if (existing !== undefined) {
      // Only a snapshot repeats existing topics; their partitions are compared when their records are replayed.
      assert(existing.name === record.name, "the name of a topic id must not change");
      this.#changed.set(record.topicId, new TopicDelta(existing));
    } else {
      const topic: TopicImage = {
        name: record.name,
        id: record.topicId,
        ...(record.hasDefaultReplicas && { hasDefaultReplicas: true }),
        partitions: SortedMap.empty<number, PartitionImage>(),
      };
      this.#changed.set(record.topicId, new TopicDelta(topic));
    }
    this.#changedIdsByName.set(record.name, record.topicId);
  }

  replayPartition(record: PartitionRecord): void {
    this.#topicDelta(record.topicId).setPartition(record.partitionId, partitionFromRecord(record));
  }

  replayPartitionChange(record: PartitionChangeRecord): void {
    const topic = this.#topicDelta(record.topicId);
    const partition = topic.partition(record.partitionId);
    assert(partition !== undefined, "the record changes a partition that does not exist");
    topic.setPartition(record.partitionId, applyPartitionChange(partition, record));
  }

  /** Returns the topic's name, so that its configuration can be removed too. */
  replayRemoveTopic(record: RemoveTopicRecord): string {
    const topic = this.#topicDelta(record.topicId).base;
    this.#forget(topic);
    return topic.name;
  }

  replayClearElr(record: ClearElrRecord): void {
    if (record.topicName !== "") {
      const topicId = this.#changedIdsByName.get(record.topicName) ?? this.base.topic(record.topicName)?.id;
      assert(topicId !== undefined, "the record clears a topic that does not exist");
      this.#topicDelta(topicId).clearElr();
      return;
    }
    for (const topicId of this.base.byId.keys()) if (!this.#deleted.has(topicId)) this.#topicDelta(topicId).clearElr();
    for (const topic of this.#changed.values()) topic.clearElr();
  }

  /**
   * Called after a whole snapshot was replayed: removes everything that it did not contain, and drops changes that
   * changed nothing.
   */
  finishSnapshot(): void {
    for (const topic of this.base.byId.values()) if (!this.#changed.has(topic.id)) this.#deleted.set(topic.id, topic);
  }

  apply(): TopicsImage {
    if (this.#changed.size === 0 && this.#deleted.size === 0) return this.base;
    const byId = new Map<string, TopicImage | undefined>();
    const byName = new Map<string, TopicImage | undefined>();
    for (const topic of this.#deleted.values()) {
      byId.set(topic.id, undefined);
      byName.set(topic.name, undefined);
    }
    for (const delta of this.#changed.values()) {
      const topic = delta.apply();
      byId.set(topic.id, topic);
      byName.set(topic.name, topic);
    }
    return new TopicsImage(this.base.byName.withChanges(byName), this.base.byId.withChanges(byId));
  }

  #topicDelta(topicId: string): TopicDelta {
    let delta = this.#changed.get(topicId);
    if (delta === undefined) {
      const base = this.base.topicById(topicId);
      assert(base !== undefined && !this.#deleted.has(topicId), "the record refers to a topic that does not exist");
      delta = new TopicDelta(base);
      this.#changed.set(topicId, delta);
      this.#changedIdsByName.set(base.name, topicId);
    }
    return delta;
  }

  #forget(topic: TopicImage): void {
    this.#changed.delete(topic.id);
    this.#changedIdsByName.delete(topic.name);
    if (this.base.byId.has(topic.id)) this.#deleted.set(topic.id, topic);
  }
}
