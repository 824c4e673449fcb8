/**
 * The reader of a fetch: a client, or the broker of another replica. Followers read to the end of the leader's log, and
 * their fetch offset shows how far they have come. Consumers may be sent to a closer replica.
 */
import type { ReadRequest, ReadResult } from "@samsa/log";
import { errorCode, type Int64 } from "@samsa/protocol";
import type { FetchRequest } from "@samsa/protocol/messages/fetch-request";
import type { NodeServices } from "../handlers/node-services.ts";
import type { HostedPartition } from "../partitions/partition.ts";
import { selectPreferredReadReplica } from "./preferred-replica.ts";
import type { RequestedFetchPartition } from "./sessions/fetch-session.ts";
import { readFetchReplicaId } from "./sessions/fetch-sessions.ts";

/** The offset up to which the reader may read. */
export type FetchIsolation = "highWatermark" | "lastStableOffset" | "logEnd";

export interface EpochEnd {
  readonly epoch: number;
  readonly endOffset: number;
}

/** The first version in which consumers can fetch from followers (KIP-392). */
const anyReplicaVersion = 11;
const noReplica = -1;
/** The replica id with which a broker reads its own log while it moves it between directories. */
const futureLocalReplica = -3;

export class FetchRequester {
  readonly isolation: FetchIsolation;
  /** The follower's broker id; negative for a client. */
  readonly #replicaId: number;
  readonly #brokerEpoch: Int64;
  readonly #isLeaderNeeded: boolean;
  /** Undefined if the client is not sent to another replica. */
  readonly #rack: string | undefined;
  readonly #listenerName: string;
  readonly #services: NodeServices;

  constructor(
    request: FetchRequest,
    from: { readonly version: number; readonly listenerName: string; readonly services: NodeServices },
  ) {
    this.#replicaId = readFetchReplicaId(request);
    this.#brokerEpoch = request.replicaState.replicaEpoch;
    this.#isLeaderNeeded = this.#replicaId >= 0 || from.version < anyReplicaVersion;
    this.isolation = isolationOf(request, this.#replicaId);
    this.#rack = this.#isLeaderNeeded || request.rackId === "" ? undefined : request.rackId;
    this.#listenerName = from.listenerName;
    this.#services = from.services;
  }

  /** Returns the error code with which the partition is refused, or 0. */
  refusal(partition: HostedPartition, { currentLeaderEpoch }: RequestedFetchPartition): number {
    const error = this.#isLeaderNeeded
      ? partition.checkLeader(currentLeaderEpoch)
      : partition.checkReplica(currentLeaderEpoch);
    if (error !== errorCode.NONE) return error;
    if (this.#replicaId < 0) return partition.checkReadable();
    return partition.checkFollower(this.#replicaId, currentLeaderEpoch);
  }

  /** Where the reader's log diverges from ours (KIP-595), if it names its last fetched epoch. */
  divergence(
    partition: HostedPartition,
    fetchOffset: number,
    lastFetchedEpoch: number,
  ): EpochEnd | "unknown" | undefined {
    if (lastFetchedEpoch < 0) return undefined;
    const { log } = partition;
    const end = log.endOffsetForEpoch(lastFetchedEpoch);
    if (end.epoch < 0 || end.endOffset < 0 || fetchOffset < log.logStartOffset) return "unknown";
    return end.epoch < lastFetchedEpoch || end.endOffset < fetchOffset ? end : undefined;
  }

  /** A follower's high watermark is outdated after a crash, so only the leader may know that its truncation is a loss. */
  reportLostRecords(partition: HostedPartition, target: RequestedFetchPartition, from: number): void {
    if (this.#replicaId < 0 || !partition.hasLedSince(target.lastFetchedEpoch)) return;
    const fields = { partition: partition.log.name, follower: this.#replicaId, from, to: Number(target.fetchOffset) };
    this.#services.world.logger.error("This leader has lost records, and a follower truncates them too", fields);
  }

  /** Followers read the log's files alone: they learn of remote storage from the error. */
  read(partition: HostedPartition, request: ReadRequest, done: (result: ReadResult) => void): void {
    if (this.#replicaId >= 0) partition.log.read(request, done);
    else partition.read(request, done);
  }

  /** Returns the broker that the client should read from instead; -1 if it should stay here. */
  preferredReplica(partition: HostedPartition, offset: number): number {
    if (this.#rack === undefined || !partition.isLeader) return noReplica;
    const reader = { offset, rack: this.#rack, listenerName: this.#listenerName };
    const replicaId = selectPreferredReadReplica(partition, reader, this.#services);
    if (replicaId !== noReplica) partition.noteConsumerAt(replicaId);
    return replicaId;
  }

  /** A follower has every record below its fetch offset. Returns an error code if its progress does not count. */
  noteProgress(partition: HostedPartition, { fetchOffset, logStartOffset }: RequestedFetchPartition): number {
    if (this.#replicaId < 0) return errorCode.NONE;
    return partition.followerFetched({
      replicaId: this.#replicaId,
      brokerEpoch: this.#brokerEpoch,
      endOffset: Number(fetchOffset),
      startOffset: Number(logStartOffset),
      leaderEndOffset: partition.log.logEndOffset,
    });
  }

  /** Whether a follower gets nothing now because of its replication quota. */
  isHeldBack(partition: HostedPartition): boolean {
    return this.#replicaId >= 0 && this.#services.replication.isHeldBack(partition, this.#replicaId);
  }

  /** Counts the bytes that are about to be sent; those of a follower also count against its quota. */
  sending(results: readonly { readonly partition: HostedPartition | undefined; readonly sizeInBytes: number }[]): void {
    for (const { partition, sizeInBytes } of results) {
      if (partition === undefined) continue;
      if (this.#replicaId >= 0) this.#services.replication.sent(partition, sizeInBytes);
      else partition.traffic.bytesOut += sizeInBytes;
    }
  }
}

function isolationOf(request: FetchRequest, replicaId: number): FetchIsolation {
  if (replicaId >= 0 || replicaId === futureLocalReplica) return "logEnd";
  return request.isolationLevel === 1 ? "lastStableOffset" : "highWatermark";
}
