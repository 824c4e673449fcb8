/**
 * The share session with one broker (KIP-932): the partitions that the broker remembers for this member, and the epoch
 * of the next request.
 *
 * Invariants: a session is opened by a fetch without acknowledgements. Each completed request raises the epoch. After a
 * failure the next fetch opens a new session.
 */
import { nextSessionEpoch } from "@samsa/protocol";
import { type PartitionWithTopicId, topicIdPartitionKey } from "../consumer/group/epochs/partitions-by-id.ts";
import type { AcknowledgedRange } from "./acknowledgements.ts";

const openingEpoch = 0;
const closingEpoch = -1;

/** The acknowledgements of one partition. */
export interface PartitionAcknowledgements {
  readonly partition: PartitionWithTopicId;
  readonly ranges: readonly AcknowledgedRange[];
}

interface NamedPartition {
  readonly partitionIndex: number;
  readonly acknowledgementBatches: {
    readonly firstOffset: number;
    readonly lastOffset: number;
    readonly acknowledgeTypes: number[];
  }[];
}

interface TopicWith<Partition> {
  readonly topicId: string;
  readonly partitions: Partition[];
}

/** The part of a request that depends on the session. */
export interface ShareSessionRequest {
  readonly shareSessionEpoch: number;
  readonly topics: TopicWith<NamedPartition>[];
}

export interface ShareSessionFetchRequest extends ShareSessionRequest {
  readonly forgottenTopicsData: TopicWith<number>[];
}

export class ShareSession {
  #epoch = openingEpoch;
  #partitions: readonly PartitionWithTopicId[] = [];

  get isOpen(): boolean {
    return this.#epoch !== openingEpoch;
  }

  /** The broker remembers the partitions, so the request lists only added and removed ones. */
  fetch(
    requested: readonly PartitionWithTopicId[],
    acknowledged: readonly PartitionAcknowledgements[],
  ): ShareSessionFetchRequest {
    const before = this.#partitions;
    if (requested.length === before.length && requested.every((partition, at) => partition === before[at]))
      return { shareSessionEpoch: this.#epoch, topics: byTopicId(acknowledged, named), forgottenTopicsData: [] };
    this.#partitions = requested;
    const [keysBefore, keysNow] = [
      new Set(before.map(topicIdPartitionKey)),
      new Set(requested.map(topicIdPartitionKey)),
    ];
    const acknowledgedKeys = new Set(acknowledged.map(({ partition }) => topicIdPartitionKey(partition)));
    const added = requested.filter(
      (partition) =>
        !keysBefore.has(topicIdPartitionKey(partition)) && !acknowledgedKeys.has(topicIdPartitionKey(partition)),
    );
    const gone = before.filter((partition) => !keysNow.has(topicIdPartitionKey(partition)));
    return {
      shareSessionEpoch: this.#epoch,
      topics: byTopicId([...acknowledged, ...added.map((partition) => ({ partition, ranges: [] }))], named),
      forgottenTopicsData: byTopicId(
        gone.map((partition) => ({ partition })),
        ({ partition }) => partition.partition,
      ),
    };
  }

  acknowledge(acknowledged: readonly PartitionAcknowledgements[]): ShareSessionRequest {
    return { shareSessionEpoch: this.#epoch, topics: byTopicId(acknowledged, named) };
  }

  /** Closes the session. The broker releases all records that are still locked for the member. */
  close(acknowledged: readonly PartitionAcknowledgements[]): ShareSessionRequest {
    return { shareSessionEpoch: closingEpoch, topics: byTopicId(acknowledged, named) };
  }

  handleResponse(): void {
    this.#epoch = nextSessionEpoch(this.#epoch);
  }

  lost(): void {
    this.#epoch = openingEpoch;
    this.#partitions = [];
  }
}

function named({ partition, ranges }: PartitionAcknowledgements): NamedPartition {
  return {
    partitionIndex: partition.partition,
    acknowledgementBatches: ranges.map(({ first, last, type }) => ({
      firstOffset: first,
      lastOffset: last,
      acknowledgeTypes: [type],
    })),
  };
}

function byTopicId<Each extends { readonly partition: PartitionWithTopicId }, Partition>(
  all: readonly Each[],
  partitionOf: (each: Each) => Partition,
): TopicWith<Partition>[] {
  const grouped = Map.groupBy(all, ({ partition }) => partition.topicId);
  return [...grouped].map(([topicId, ofTopic]) => ({ topicId, partitions: ofTopic.map(partitionOf) }));
}
