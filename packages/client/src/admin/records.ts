/** `admin.records`: finds the offsets of records by time, and deletes the oldest records. */
import { errorCode } from "@samsa/protocol";
import { deleteRecordsRequest } from "@samsa/protocol/messages/delete-records-request";
import { deleteRecordsResponse } from "@samsa/protocol/messages/delete-records-response";
import { listOffsetsRequest } from "@samsa/protocol/messages/list-offsets-request";
import { listOffsetsResponse } from "@samsa/protocol/messages/list-offsets-response";
import type { CallOptions } from "../cluster/deadline.ts";
import { KafkaError } from "../kafka-error.ts";
import { groupPartitionsByTopic, type TopicPartition, type TopicPartitionOffset } from "../offsets/topic-partition.ts";
import { type AdminRequestSender, errorCodeToOutcome, type Outcome, remainingTimeoutMs } from "./requests/requests.ts";
import { sendToLeaders } from "./requests/send-to-leaders.ts";

/** Kafka's special timestamps for positions in the log, and the versions of ListOffsets that know them. */
const specialOffsets = {
  latest: { timestamp: -1, lowestVersion: 1 },
  earliest: { timestamp: -2, lowestVersion: 1 },
  "max-timestamp": { timestamp: -3, lowestVersion: 7 },
  "earliest-local": { timestamp: -4, lowestVersion: 8 },
  "latest-tiered": { timestamp: -5, lowestVersion: 9 },
  "earliest-pending-upload": { timestamp: -6, lowestVersion: 11 },
} as const;

/** A special offset, or a timestamp in milliseconds, which stands for the first record that is not older. */
export type OffsetAt = keyof typeof specialOffsets | number;

/** An offset of a partition, with the timestamp of its record. */
export interface FoundOffset {
  /** The offset that was found; -1 when there is no such record. */
  readonly offset: number;
  /** The time of the record; -1 for `earliest` and `latest`. */
  readonly timestamp: number;
  readonly leaderEpoch: number;
}

/** The options of `admin.records.offsets`. */
export interface OffsetsOptions extends CallOptions {
  /** With `read_committed`, `latest` stands for the end of the committed records. `read_uncommitted` by default. */
  readonly isolation?: "read_committed" | "read_uncommitted";
}

const listApi = { request: listOffsetsRequest, response: listOffsetsResponse };
const deleteApi = { request: deleteRecordsRequest, response: deleteRecordsResponse };
/** Only Samsa's brokers respond to DeleteRecords with this error. */
const heldByBackup = "OFFSET_NOT_AVAILABLE";

/** `admin.records`: finds the offsets of partitions, and deletes old records. */
export class RecordsAdmin {
  readonly #requests: AdminRequestSender;

  /** @internal */
  constructor(requests: AdminRequestSender) {
    this.#requests = requests;
  }

  /** Returns the offset of each partition at its start, its end or a time. */
  async offsets(
    partitions: readonly TopicPartition[],
    at: OffsetAt,
    { isolation, ...options }: OffsetsOptions = {},
  ): Promise<Outcome<TopicPartition, FoundOffset>[]> {
    const { timestamp, lowestVersion } =
      typeof at === "number" ? { timestamp: Math.ceil(at), lowestVersion: 1 } : specialOffsets[at];
    const deadline = this.#requests.deadline(options);
    return sendToLeaders(this.#requests, partitions, deadline, async (broker, led) => {
      const topics = groupPartitionsByTopic(led, ({ partition }) => ({
        partitionIndex: partition,
        currentLeaderEpoch: -1,
        timestamp,
      }));
      const response = await this.#requests.sendOnce({
        target: { broker },
        api: { ...listApi, lowestVersion },
        deadline,
        message: () => ({ replicaId: -1, isolationLevel: isolation === "read_committed" ? 1 : 0, topics }),
      });
      return response.topics.flatMap(({ name: topic, partitions: returned }) =>
        returned.map((found) => {
          const item = { topic, partition: found.partitionIndex };
          return errorCodeToOutcome(
            item,
            found,
            `finding the offset of ${topic}-${found.partitionIndex}`,
            () => ({
              offset: Number(found.offset),
              timestamp: Number(found.timestamp),
              leaderEpoch: found.leaderEpoch,
            }),
            "DESCRIBE",
          );
        }),
      );
    });
  }

  /**
   * Deletes all records before the offset of each partition; with offset -1, all current records. `lowWatermark` is the
   * new start offset. While a running backup has yet to copy the topic, the call waits until its timeout.
   */
  async delete(
    partitions: readonly TopicPartitionOffset[],
    options: CallOptions = {},
  ): Promise<Outcome<TopicPartitionOffset, { readonly lowWatermark: number }>[]> {
    return this.#delete(partitions, { waitsForBackup: true }, options);
  }

  /**
   * Like `delete`, for a clean-up that is repeated anyway. The partitions that a backup holds have no outcome.
   * @internal
   */
  async deleteUnlessHeld(
    partitions: readonly TopicPartitionOffset[],
    options: CallOptions = {},
  ): Promise<Outcome<TopicPartitionOffset, { readonly lowWatermark: number }>[]> {
    const outcomes = await this.#delete(partitions, { waitsForBackup: false }, options);
    return outcomes.filter(({ error }) => error?.code !== heldByBackup);
  }

  #delete(
    partitions: readonly TopicPartitionOffset[],
    { waitsForBackup }: { readonly waitsForBackup: boolean },
    options: CallOptions,
  ): Promise<Outcome<TopicPartitionOffset, { readonly lowWatermark: number }>[]> {
    const deadline = this.#requests.deadline(options);
    return sendToLeaders(this.#requests, partitions, deadline, async (broker, led) => {
      const topics = groupPartitionsByTopic(led, ({ partition, offset }) => ({ partitionIndex: partition, offset }));
      const response = await this.#requests.sendOnce({
        target: { broker },
        api: deleteApi,
        deadline,
        message: () => ({ topics, timeoutMs: remainingTimeoutMs(deadline) }),
      });
      return response.topics.flatMap(({ name: topic, partitions: returned }) =>
        returned.map((deleted) => {
          const item = { topic, partition: deleted.partitionIndex };
          const what = `deleting records of ${topic}-${deleted.partitionIndex}`;
          if (deleted.errorCode === errorCode[heldByBackup]) {
            const message = `${what} is refused, because a running backup has yet to copy them. Repeat it after the backup`;
            return { ...item, error: new KafkaError(heldByBackup, message, { retriable: waitsForBackup }) };
          }
          return errorCodeToOutcome(
            item,
            deleted,
            what,
            () => ({ lowWatermark: Number(deleted.lowWatermark) }),
            "DELETE",
          );
        }),
      );
    });
  }
}
