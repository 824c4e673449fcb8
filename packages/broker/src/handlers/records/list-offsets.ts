/**
 * ListOffsets (key 2): offsets by timestamp, or the special ones: latest -1, earliest -2, of the largest timestamp -3
 * (7), earliest local -4 (8), latest tiered -5 (9), earliest pending upload -6 (11). Versions 1 to 11.
 *
 * 2: isolation level; 4: leader epochs; 6: flexible; 10: timeout (for remote storage, where the limit is 30 seconds). A
 * special timestamp that the version does not have gets UNSUPPORTED_VERSION, and a duplicate partition INVALID_REQUEST.
 * Samsa also finds the timestamp at an offset (`decodeOffsetFromTimestamp`), which needs READ like a fetch.
 */
import type { SpecialTimestamp } from "@samsa/log";
import { decodeOffsetFromTimestamp, errorCode, type Int64 } from "@samsa/protocol";
import {
  type ListOffsetsRequest,
  type ListOffsetsRequestListOffsetsPartition,
  listOffsetsRequest,
} from "@samsa/protocol/messages/list-offsets-request";
import {
  type ListOffsetsResponse,
  type ListOffsetsResponseListOffsetsPartitionResponse,
  listOffsetsResponse,
} from "@samsa/protocol/messages/list-offsets-response";
import { authorizationErrors } from "../../authorization/authorizer.ts";
import type { HostedPartition } from "../../partitions/partition.ts";
import { missingPartitionErrorCode } from "../../topics/missing-partition.ts";
import { defineHandler, type RequestResponseExchange } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";

const latestTimestamp = -1;
const consumerReplicaId = -1;
const debuggingReplicaId = -2;
const readCommitted = 1;
const leaderEpochVersion = 4;
/** The first version whose clients know OFFSET_NOT_AVAILABLE. */
const notAvailableVersion = 5;

/** The name of each special timestamp, and the first version that has it. */
const specialTimestamps: ReadonlyMap<Int64, { name: SpecialTimestamp; since: number }> = new Map([
  [-1, { name: "latest", since: 1 }],
  [-2, { name: "earliest", since: 1 }],
  [-3, { name: "maxTimestamp", since: 7 }],
  [-4, { name: "earliestLocal", since: 8 }],
  [-5, { name: "latestTiered", since: 9 }],
  [-6, { name: "earliestPendingUpload", since: 11 }],
]);

type PartitionResult = ListOffsetsResponseListOffsetsPartitionResponse;

export const listOffsetsHandler = defineHandler({
  name: "LIST_OFFSETS",
  request: listOffsetsRequest,
  response: listOffsetsResponse,
  versions: { lowest: 1, highest: 11 },
  authorize: "each item",
  async handle(exchange, services) {
    const topics = withoutRepetitions(exchange.request.topics);
    const lookup = new OffsetLookup(exchange, services);
    exchange.respond({
      topics: await Promise.all(
        topics.map(async ({ name, partitions }) => {
          const isRead = partitions.some(({ timestamp }) => decodeOffsetFromTimestamp(timestamp) !== undefined);
          if (!exchange.connection.allows(isRead ? "READ" : "DESCRIBE", { type: "TOPIC", name })) {
            const { errorCode: error } = authorizationErrors.TOPIC;
            return { name, partitions: partitions.map(({ partitionIndex }) => failed(partitionIndex, error)) };
          }
          const found = partitions.map(async (each) => inVersion(exchange.version, await lookup.find(name, each)));
          return { name, partitions: await Promise.all(found) };
        }),
      ),
    });
  },
});

function inVersion(version: number, response: PartitionResult): PartitionResult {
  return version < leaderEpochVersion ? { ...response, leaderEpoch: -1 } : response;
}

class OffsetLookup {
  readonly #request: ListOffsetsRequest;
  readonly #version: number;
  readonly #services: NodeServices;
  readonly #twice: ReadonlySet<string>;

  constructor(exchange: RequestResponseExchange<ListOffsetsRequest, ListOffsetsResponse>, services: NodeServices) {
    this.#request = exchange.request;
    this.#version = exchange.version;
    this.#services = services;
    this.#twice = namedTwice(exchange.request);
  }

  async find(topic: string, requested: ListOffsetsRequestListOffsetsPartition): Promise<PartitionResult> {
    const { partitionIndex, timestamp } = requested;
    if (this.#twice.has(`${topic}-${partitionIndex}`)) return failed(partitionIndex, errorCode.INVALID_REQUEST);
    const special = specialTimestamps.get(timestamp);
    const unknown = timestamp < 0 && (special === undefined || special.since > this.#version);
    if (unknown && decodeOffsetFromTimestamp(timestamp) === undefined)
      return failed(partitionIndex, errorCode.UNSUPPORTED_VERSION);
    const partition = this.#services.partitions.get(topic, partitionIndex);
    const error =
      partition === undefined
        ? missingPartitionErrorCode(this.#services, { topic, partition: partitionIndex, usesTopicIds: false })
        : this.#leaderError(partition, requested.currentLeaderEpoch);
    if (partition === undefined || error !== errorCode.NONE) return failed(partitionIndex, error);
    if (timestamp === latestTimestamp)
      return this.#isTooEarly(partition) ? failed(partitionIndex, this.#tooEarly) : this.#latest(partition);
    return this.#lookUp(partition, special?.name ?? timestamp);
  }

  #leaderError(partition: HostedPartition, currentLeaderEpoch: number): number {
    const error = partition.checkLeader(currentLeaderEpoch) || (this.#fromConsumer ? partition.checkReadable() : 0);
    const debugging = this.#request.replicaId === debuggingReplicaId && error === errorCode.NOT_LEADER_OR_FOLLOWER;
    return debugging ? errorCode.NONE : error;
  }

  get #fromConsumer(): boolean {
    return this.#request.replicaId === consumerReplicaId;
  }

  #bound({ log, readableEndOffset }: HostedPartition): number {
    if (!this.#fromConsumer) return readableEndOffset;
    return this.#request.isolationLevel === readCommitted ? log.lastStableOffset : log.highWatermark;
  }

  /**
   * A new leader does not know yet how much of its log is committed, and a consumer must not get a lower offset than
   * before.
   */
  #isTooEarly(partition: HostedPartition): boolean {
    return this.#fromConsumer && partition.isHighWatermarkLate;
  }

  get #tooEarly(): number {
    return this.#version < notAvailableVersion ? errorCode.LEADER_NOT_AVAILABLE : errorCode.OFFSET_NOT_AVAILABLE;
  }

  #latest(partition: HostedPartition): PartitionResult {
    return {
      partitionIndex: partition.index,
      errorCode: errorCode.NONE,
      timestamp: -1,
      offset: this.#bound(partition),
      leaderEpoch: partition.leaderEpoch,
    };
  }

  async #lookUp(partition: HostedPartition, timestamp: Int64 | SpecialTimestamp): Promise<PartitionResult> {
    const found = await partition.offsetForTimestamp(timestamp);
    if (found.error !== errorCode.NONE) return failed(partition.index, found.error);
    // An offset found by timestamp that the reader may not see yet counts as not found.
    const byTime = typeof timestamp !== "string" || timestamp === "maxTimestamp";
    const visible = !byTime || (found.offset >= 0 && found.offset < this.#bound(partition));
    if (!visible && this.#isTooEarly(partition)) return failed(partition.index, this.#tooEarly);
    const { offset, timestamp: foundTimestamp, leaderEpoch } = visible ? found : nothingFound;
    return {
      partitionIndex: partition.index,
      errorCode: errorCode.NONE,
      timestamp: foundTimestamp,
      offset,
      leaderEpoch,
    };
  }
}

const nothingFound = { offset: -1, timestamp: -1, leaderEpoch: -1 };

function failed(partitionIndex: number, error: number): PartitionResult {
  return { partitionIndex, errorCode: error, timestamp: -1, offset: -1, leaderEpoch: -1 };
}

function namedTwice({ topics }: ListOffsetsRequest): Set<string> {
  const seen = new Set<string>();
  const twice = new Set<string>();
  for (const { name, partitions } of topics) {
    for (const { partitionIndex } of partitions) {
      const key = `${name}-${partitionIndex}`;
      if (seen.has(key)) twice.add(key);
      seen.add(key);
    }
  }
  return twice;
}

/** A duplicate partition is returned once. */
function withoutRepetitions(topics: ListOffsetsRequest["topics"]): ListOffsetsRequest["topics"] {
  return topics.map(({ name, partitions }) => ({
    name,
    partitions: [...new Map(partitions.map((partition) => [partition.partitionIndex, partition])).values()],
  }));
}
