/**
 * All topics and partitions by name and by id. Immutable; copies share everything that did not change.
 *
 * Invariant: `byName` and `byId` hold the same TopicImage objects.
 */
import type { MetadataRecord } from "../records/metadata-record.ts";
import { type PartitionImage, partitionRecord } from "./partition-image.ts";
import { SortedMap } from "./sorted-map.ts";

export interface TopicImage {
  readonly name: string;
  /** Uuid text. */
  readonly id: string;
  /**
   * The topic was created without a number of replicas, so the balancer adds replicas when the cluster grows. The mark
   * is a tagged field of the record, because Apache Kafka's controller refuses a topic setting that it does not know.
   */
  readonly hasDefaultReplicas?: true;
  /** Sorted by partition index. */
  readonly partitions: SortedMap<number, PartitionImage>;
}

export class TopicsImage {
  /** Sorted by name. */
  readonly byName: SortedMap<string, TopicImage>;
  readonly byId: SortedMap<string, TopicImage>;

  constructor(byName: SortedMap<string, TopicImage>, byId: SortedMap<string, TopicImage>) {
    this.byName = byName;
    this.byId = byId;
  }

  topic(name: string): TopicImage | undefined {
    return this.byName.get(name);
  }

  topicById(topicId: string): TopicImage | undefined {
    return this.byId.get(topicId);
  }

  partition(topicId: string, partitionIndex: number): PartitionImage | undefined {
    return this.byId.get(topicId)?.partitions.get(partitionIndex);
  }

  *records(): IterableIterator<MetadataRecord> {
    for (const topic of this.byName.values()) {
      const message = { name: topic.name, topicId: topic.id, hasDefaultReplicas: topic.hasDefaultReplicas === true };
      yield { type: "TopicRecord", version: 0, message };
      for (const [index, partition] of topic.partitions) yield partitionRecord(topic.id, index, partition);
    }
  }
}

export const emptyTopicsImage = new TopicsImage(SortedMap.empty(), SortedMap.empty());
