/** A follower's requests to its leader other than Fetch. Every function rejects if the leader refuses. */
import type { BrokerConnection } from "@samsa/client/connections";
import { errorByCode, errorCode } from "@samsa/protocol";
import { listOffsetsRequest } from "@samsa/protocol/messages/list-offsets-request";
import { listOffsetsResponse } from "@samsa/protocol/messages/list-offsets-response";
import { offsetForLeaderEpochRequest } from "@samsa/protocol/messages/offset-for-leader-epoch-request";
import { offsetForLeaderEpochResponse } from "@samsa/protocol/messages/offset-for-leader-epoch-response";
import type { HostedPartition, OffsetAndEpoch } from "../partitions/partition.ts";

const listOffsetsApi = { request: listOffsetsRequest, response: listOffsetsResponse, lowestVersion: 4 };
const epochEndApi = { request: offsetForLeaderEpochRequest, response: offsetForLeaderEpochResponse };
/** ListOffsets' special timestamps. */
const timestamps = { latest: -1, earliest: -2, earliestLocal: -4, earliestPendingUpload: -6 } as const;

/** The start and the end offset of the leader's log. */
export interface LeaderLogOffsetRange {
  readonly startOffset: number;
  readonly endOffset: number;
}

/** The last record before the leader's files, or before what is not copied to remote storage yet. */
export interface LastRemoteRecord extends OffsetAndEpoch {
  /** The start of the leader's log. */
  readonly logStartOffset: number;
}

export class LeaderOffsetClient {
  readonly #connect: () => Promise<BrokerConnection>;
  readonly #nodeId: number;
  readonly #partition: HostedPartition;
  readonly #leaderEpoch: number;

  constructor(
    { partition, leaderEpoch }: { readonly partition: HostedPartition; readonly leaderEpoch: number },
    { connect, nodeId }: { readonly connect: () => Promise<BrokerConnection>; readonly nodeId: number },
  ) {
    this.#connect = connect;
    this.#nodeId = nodeId;
    this.#partition = partition;
    this.#leaderEpoch = leaderEpoch;
  }

  async offsets(): Promise<LeaderLogOffsetRange> {
    const { offset: endOffset } = await this.#find("latest");
    return { endOffset, startOffset: (await this.#find("earliest")).offset };
  }

  /** Resolves to undefined if all records of the leader are after that offset. */
  async lastRemoteRecord(before: "earliestLocal" | "earliestPendingUpload"): Promise<LastRemoteRecord | undefined> {
    const { offset: logStartOffset } = await this.#find("earliest");
    const next = await this.#find(before);
    if (next.offset <= logStartOffset) return undefined;
    const offset = next.offset - 1;
    return { offset, epoch: await this.#epochOf(offset, next.epoch), logStartOffset };
  }

  async #find(what: keyof typeof timestamps): Promise<OffsetAndEpoch> {
    const { topic, index } = this.#partition;
    const requested = { partitionIndex: index, currentLeaderEpoch: this.#leaderEpoch, timestamp: timestamps[what] };
    const connection = await this.#connect();
    const { topics } = await connection.call(listOffsetsApi, () => ({
      replicaId: this.#nodeId,
      topics: [{ name: topic, partitions: [requested] }],
    }));
    const response = topics[0]?.partitions[0];
    refuse(response?.errorCode);
    return { offset: Number(response?.offset), epoch: response?.leaderEpoch ?? -1 };
  }

  /** `nextEpoch` is that of the record after `offset`: this one has the same, or an earlier one. */
  async #epochOf(offset: number, nextEpoch: number): Promise<number> {
    if (nextEpoch <= 0) return nextEpoch;
    const { topic, index: partition } = this.#partition;
    const requested = { partition, currentLeaderEpoch: this.#leaderEpoch, leaderEpoch: nextEpoch - 1 };
    const connection = await this.#connect();
    const { topics } = await connection.call(epochEndApi, (version) => ({
      ...(version < 3 ? {} : { replicaId: this.#nodeId }),
      topics: [{ topic, partitions: [requested] }],
    }));
    const response = topics[0]?.partitions[0];
    refuse(response?.errorCode);
    return Number(response?.endOffset) > offset ? (response?.leaderEpoch ?? -1) : nextEpoch;
  }
}

function refuse(code: number = errorCode.UNKNOWN_SERVER_ERROR): void {
  if (code !== errorCode.NONE) throw new Error(errorByCode(code).name);
}
