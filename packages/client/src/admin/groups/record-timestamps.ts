/**
 * Finds the timestamps of the records at many offsets, in the partitions of one leader. Samsa returns them for
 * ListOffsets. All others are fetched, which transfers whole batches, so each batch serves all offsets in it.
 */
import { encodeOffsetAsTimestamp, errorCode } from "@samsa/protocol";
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { listOffsetsRequest } from "@samsa/protocol/messages/list-offsets-request";
import { listOffsetsResponse } from "@samsa/protocol/messages/list-offsets-response";
import { loadCodecs, recordBatch } from "@samsa/protocol/records";
import type { Deadline } from "../../cluster/deadline.ts";
import { FetchedRecords } from "../../consumer/fetched-records.ts";
import { lastOffsetOfBatch } from "../../consumer/reading/batches/batch-bounds.ts";
import { importClientModule } from "../../import-client-module.ts";
import { KafkaError } from "../../kafka-error.ts";
import {
  formatTopicPartition,
  groupPartitionsByTopic,
  type TopicPartition,
  type TopicPartitionOffset,
} from "../../offsets/topic-partition.ts";
import { RecordsAdmin } from "../records.ts";
import { type AdminRequestSender, throwOnErrorCode } from "../requests/requests.ts";

const fetchApi = { request: fetchRequest, response: fetchResponse, lowestVersion: 4, highestVersion: 12 };
const listApi = { request: listOffsetsRequest, response: listOffsetsResponse };
const sessionless = -1;
/** After these rounds of fetches, all remaining offsets of a partition are fetched at once. */
const sparingRoundsMax = 3;

/** Several groups may be at different offsets of a partition. */
export function formatPosition(position: TopicPartition & { readonly offset?: number }): string {
  return `${formatTopicPartition(position)}@${position.offset}`;
}

export class RecordTimestamps {
  readonly #requests: AdminRequestSender;
  readonly #target: { readonly broker: number };
  readonly #deadline: Deadline;
  readonly #found = new Map<string, number | KafkaError | undefined>();

  constructor(requests: AdminRequestSender, broker: number, deadline: Deadline) {
    this.#requests = requests;
    this.#target = { broker };
    this.#deadline = deadline;
  }

  /** Returns the timestamp of the first record from each position on, by `formatPosition`; undefined if there is none. */
  async find(
    positions: readonly TopicPartitionOffset[],
  ): Promise<ReadonlyMap<string, number | KafkaError | undefined>> {
    const distinct = new Map(positions.map((position) => [formatPosition(position), position])).values();
    const partitions = [
      ...Map.groupBy(
        [...distinct].toSorted((a, b) => a.offset - b.offset),
        formatTopicPartition,
      ).values(),
    ];
    if (await this.#requests.isSamsa(this.#target, this.#deadline)) {
      // A request may name a partition only once.
      const lists: TopicPartitionOffset[][] = [];
      for (const ofPartition of partitions)
        for (const [index, position] of ofPartition.filter(({ offset }) => offset >= 0).entries())
          if (lists[index]?.push(position) === undefined) lists.push([position]);
      await Promise.all(lists.map((list) => this.#list(list)));
    }
    await Promise.all(partitions.map((ofPartition) => this.#fetchMissing(ofPartition)));
    return this.#found;
  }

  /** Errors and remote records, which are not found, are left to the fetch. */
  async #list(positions: readonly TopicPartitionOffset[]): Promise<void> {
    const topics = groupPartitionsByTopic(positions, ({ partition, offset }) => ({
      partitionIndex: partition,
      currentLeaderEpoch: -1,
      timestamp: encodeOffsetAsTimestamp(offset),
    }));
    const message = () => ({ replicaId: -1, topics });
    const response = await this.#requests.sendOnce({
      target: this.#target,
      api: listApi,
      deadline: this.#deadline,
      message,
    });
    const requested = new Map(positions.map((position) => [formatTopicPartition(position), position]));
    for (const { name: topic, partitions } of response.topics)
      for (const { partitionIndex: partition, errorCode: code, offset, timestamp } of partitions) {
        const position = requested.get(formatTopicPartition({ topic, partition }));
        if (position !== undefined && code === errorCode.NONE && offset >= 0)
          this.#found.set(formatPosition(position), Number(timestamp));
      }
  }

  /** The positions are of one partition, in order. Those that are probably in the batch of another one wait for it. */
  async #fetchMissing(positions: readonly TopicPartitionOffset[]): Promise<void> {
    let batchLength = Number.POSITIVE_INFINITY;
    for (let round = 0; ; round++) {
      const missing = positions.filter((position) => !this.#found.has(formatPosition(position)));
      if (missing.length === 0) return;
      let nextOffset = Number.NEGATIVE_INFINITY;
      const fetching: Promise<number>[] = [];
      for (const [index, position] of missing.entries()) {
        if (round < sparingRoundsMax && position.offset < nextOffset) continue;
        nextOffset = position.offset + batchLength;
        fetching.push(this.#readBatch(missing, index));
      }
      batchLength = (await Promise.all(fetching)).reduce((a, b) => Math.max(a, b));
    }
  }

  /** Finds the position at `first`, and the later ones in its batch. Returns the length of the batch in offsets. */
  async #readBatch(positions: readonly TopicPartitionOffset[], first: number): Promise<number> {
    let index = first;
    const start = positions[first] as TopicPartitionOffset;
    this.#found.set(formatPosition(start), undefined);
    try {
      const { bytes, offset: fetchOffset } = await this.#fetch(start);
      const records = new FetchedRecords(formatTopicPartition(start), bytes, fetchOffset);
      for (let taken = records.take(); taken.length > 0; taken = records.take())
        for (const { offset, timestamp } of taken)
          for (let next = positions[index]; next === undefined || next.offset <= offset; next = positions[++index]) {
            if (next === undefined) return lengthOf(bytes);
            this.#found.set(formatPosition(next), timestamp);
          }
      return lengthOf(bytes);
    } catch (error) {
      if (!KafkaError.is(error)) throw error;
      if (index === first) this.#found.set(formatPosition(start), error);
      return 0;
    }
  }

  /** In a request for several partitions, a broker returns a batch above the size limit only for the first one. */
  async #fetch({
    topic,
    partition,
    offset,
  }: TopicPartitionOffset): Promise<{ readonly bytes: Buffer; readonly offset: number }> {
    const deadline = this.#deadline;
    const response = await this.#requests.sendOnce({
      target: this.#target,
      api: fetchApi,
      deadline,
      message: () => ({
        maxWaitMs: 0,
        minBytes: 0,
        maxBytes: 1,
        sessionEpoch: sessionless,
        topics: [{ topic, partitions: [{ partition, fetchOffset: offset, partitionMaxBytes: 1 }] }],
      }),
    });
    await importClientModule(async () => loadCodecs(response));
    const returned = response.responses[0]?.partitions[0];
    if (returned?.errorCode === errorCode.OFFSET_OUT_OF_RANGE) {
      // Retention has deleted the record, so the oldest remaining one has waited longest.
      const records = new RecordsAdmin(this.#requests);
      const [start] = await records.offsets([{ topic, partition }], "earliest", deadline.remaining);
      if (start?.offset !== undefined && start.offset > offset)
        return this.#fetch({ topic, partition, offset: start.offset });
    }
    throwOnErrorCode(returned?.errorCode ?? 0, `reading ${topic}-${partition} at offset ${offset}`, null, "READ");
    return { bytes: returned?.records ?? Buffer.alloc(0), offset };
  }
}

function lengthOf(batch: Buffer): number {
  return batch.length === 0 ? 0 : lastOffsetOfBatch(batch, 0) + 1 - recordBatch.baseOffset(batch, 0);
}
