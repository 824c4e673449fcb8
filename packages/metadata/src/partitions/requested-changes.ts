/**
 * The partition changes of one request. If it names a partition again, the second change applies to the result of the
 * first.
 */
import type { PartitionChangeRecord } from "@samsa/protocol/messages/partition-change-record";
import { applyPartitionChange, type PartitionImage } from "../image/partition-image.ts";
import type { TopicImage } from "../image/topics-image.ts";
import type { ControllerState } from "../operation/control-operation.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import {
  PartitionLeaderElector,
  type RequestedPartitionChange,
  type TopicAndPartitionImage,
} from "./partition-elections.ts";

export class PartitionChangeCollector {
  readonly records: MetadataRecord[] = [];
  readonly elections: PartitionLeaderElector;
  readonly #changed = new Map<string, PartitionImage>();

  constructor(state: ControllerState) {
    this.elections = new PartitionLeaderElector(state);
  }

  partition(topic: TopicImage, partitionIndex: number): TopicAndPartitionImage | undefined {
    const partition = this.#changed.get(`${topic.id}-${partitionIndex}`) ?? topic.partitions.get(partitionIndex);
    return partition === undefined ? undefined : { topic, partitionIndex, partition };
  }

  /** Records the change and returns it with the resulting partition, or undefined if nothing changes. */
  change(
    partitionOfTopic: TopicAndPartitionImage,
    requested: RequestedPartitionChange,
  ): { message: PartitionChangeRecord; partition: PartitionImage } | undefined {
    const message = this.elections.change(partitionOfTopic, requested);
    if (message === undefined) return undefined;
    this.records.push({ type: "PartitionChangeRecord", version: 2, message });
    const partition = applyPartitionChange(partitionOfTopic.partition, message);
    this.#changed.set(`${partitionOfTopic.topic.id}-${partitionOfTopic.partitionIndex}`, partition);
    return { message, partition };
  }
}
