/**
 * The leader's side of replication: returns the records from the replica's position, the point where its log diverges,
 * or the snapshot to load if the log starts later.
 *
 * Invariants: a fetch completes when there are records, when the replica does not know the high watermark yet, when the
 * leadership ends, or when `maxWaitMs` has passed; at most `waitingFetchesMax` fetches wait, further ones complete at
 * once.
 */
import { errorCode } from "@samsa/protocol";
import type { FetchRequest } from "@samsa/protocol/messages/fetch-request";
import type { FetchSnapshotRequest } from "@samsa/protocol/messages/fetch-snapshot-request";
import { batchBytesMax } from "../batches.ts";
import { reportedHighWatermark } from "../core/leading.ts";
import type { ReplicaKey } from "../core/voter-set.ts";
import type { SnapshotId } from "../raft-client.ts";
import {
  fetchTopicIdentifier,
  isMetadataPartition,
  metadataPartitionIndex,
  metadataTopic,
  toSafeOffset,
} from "./messages.ts";
import {
  findEpochEndOffset,
  isOtherClusterId,
  leaderEpochError,
  leaderResponseFields,
  type RaftReplicaContext,
} from "./replica.ts";

const waitingFetchesMax = 10_000;
const replicaStateVersion = 15;
const leaderVersion = 16;

type RequestedPartition = FetchRequest["topics"][number]["partitions"][number];

interface Fetched {
  readonly error: number;
  readonly records: Buffer;
  readonly diverging?: { readonly epoch: number; readonly endOffset: number };
  readonly snapshot?: SnapshotId;
}

const nothing = Buffer.alloc(0);

export class QuorumFetchHandler {
  readonly #replica: RaftReplicaContext;
  #waiting = new Set<() => void>();

  constructor(replica: RaftReplicaContext) {
    this.#replica = replica;
  }

  /** Wakes the waiting fetches after new records, a new high watermark or a change of the leader. */
  changed(): void {
    if (this.#waiting.size === 0) return;
    const waiting = this.#waiting;
    this.#waiting = new Set();
    for (const wake of waiting) wake();
  }

  async fetch(request: FetchRequest, version: number) {
    if (isOtherClusterId(this.#replica, request.clusterId)) return { errorCode: errorCode.INCONSISTENT_CLUSTER_ID };
    const partition = request.topics[0]?.partitions[0];
    if (!isMetadataPartition(request.topics) || partition === undefined)
      return { errorCode: errorCode.INVALID_REQUEST };
    const id = version < replicaStateVersion ? request.replicaId : request.replicaState.replicaId;
    const key = { id, directoryId: partition.replicaDirectoryId };
    const deadlineMs = this.#replica.world.clock.monotonicMs() + request.maxWaitMs;
    for (;;) {
      const fetched = await this.#read(partition, key);
      const leftMs = deadlineMs - this.#replica.world.clock.monotonicMs();
      const isFull = this.#waiting.size >= waitingFetchesMax;
      if (leftMs <= 0 || isFull || this.#hasUpdate(fetched, partition)) return this.#respond(fetched, version);
      await this.#changeWithin(leftMs);
    }
  }

  async fetchSnapshot(request: FetchSnapshotRequest) {
    if (isOtherClusterId(this.#replica, request.clusterId)) return { errorCode: errorCode.INCONSISTENT_CLUSTER_ID };
    const [topic] = request.topics;
    const [partition] = topic?.partitions ?? [];
    if (request.topics.length !== 1 || topic === undefined || partition === undefined || topic.partitions.length !== 1)
      return { errorCode: errorCode.INVALID_REQUEST };
    const isKnown = topic.name === metadataTopic && partition.partition === metadataPartitionIndex;
    const error = isKnown
      ? leaderEpochError(this.#replica, partition.currentLeaderEpoch)
      : errorCode.UNKNOWN_TOPIC_OR_PARTITION;
    const read = error === errorCode.NONE ? await this.#readSnapshot(request, partition) : { errorCode: error };
    const { nodeEndpoints, ...currentLeader } = leaderResponseFields(this.#replica.state);
    const responded = { index: partition.partition, currentLeader, ...read };
    return { topics: [{ name: topic.name, partitions: [responded] }], nodeEndpoints };
  }

  async #readSnapshot(
    { replicaId, maxBytes }: FetchSnapshotRequest,
    { snapshotId, position, replicaDirectoryId }: FetchSnapshotRequest["topics"][number]["partitions"][number],
  ) {
    const { snapshots } = this.#replica;
    const id = { offset: toSafeOffset(snapshotId.endOffset), epoch: snapshotId.epoch };
    // The snapshot at offset 0 was written by `storage format` and belongs to the node itself.
    if (id.offset <= 0 || !snapshots.has(id)) return { errorCode: errorCode.SNAPSHOT_NOT_FOUND };
    const size = await snapshots.sizeInBytes(id);
    const from = toSafeOffset(position);
    if (from < 0 || from >= size) return { errorCode: errorCode.POSITION_OUT_OF_RANGE };
    const unalignedRecords = await snapshots.readPart(id, from, Math.min(maxBytes, batchBytesMax));
    const key = { id: replicaId, directoryId: replicaDirectoryId };
    await this.#replica.inTurn(() => this.#replica.apply({ type: "replicaFetchedSnapshot", key }));
    return { errorCode: errorCode.NONE, snapshotId, size, position: from, unalignedRecords };
  }

  async #read(partition: RequestedPartition, key: ReplicaKey): Promise<Fetched> {
    const { currentLeaderEpoch, lastFetchedEpoch } = partition;
    const offset = toSafeOffset(partition.fetchOffset);
    const position = await this.#replica.inTurn(async (): Promise<Fetched> => {
      const isPossible = offset >= 0 && lastFetchedEpoch >= 0 && lastFetchedEpoch <= currentLeaderEpoch;
      const error = isPossible ? leaderEpochError(this.#replica, currentLeaderEpoch) : errorCode.INVALID_REQUEST;
      if (error !== errorCode.NONE) return { error, records: nothing };
      const elsewhere = this.#positionOf(offset, lastFetchedEpoch);
      if (elsewhere === undefined) await this.#replica.apply({ type: "replicaFetched", key, offset });
      return { error, records: nothing, ...elsewhere };
    });
    if (position.error !== errorCode.NONE || position.diverging !== undefined || position.snapshot !== undefined)
      return position;
    const records = await this.#records(offset);
    // If the leadership was lost meanwhile, these records may have been truncated since.
    const error = leaderEpochError(this.#replica, currentLeaderEpoch);
    return error === errorCode.NONE ? { error, records } : { error, records: nothing };
  }

  /** Returns undefined if the replica's log is a prefix of this one, so that it can fetch from its own end. */
  #positionOf(offset: number, lastEpoch: number): Pick<Fetched, "diverging" | "snapshot"> | undefined {
    const { log, snapshots } = this.#replica;
    const { latest } = snapshots;
    if (latest !== undefined && latest.offset > 0) {
      const [earliest = latest] = snapshots.ids;
      const isBefore = offset < log.startOffset || lastEpoch < earliest.epoch;
      const isOther = offset === log.startOffset && offset > 0 && lastEpoch !== earliest.epoch;
      if (offset === 0 || (log.startOffset > 0 && (isBefore || isOther))) return { snapshot: latest };
    }
    if (offset === 0 && lastEpoch === 0) return undefined;
    const end = findEpochEndOffset(this.#replica, lastEpoch);
    const isSame = end.epoch === lastEpoch && offset <= end.endOffset;
    return isSame || (offset === log.startOffset && lastEpoch === snapshots.ids[0]?.epoch)
      ? undefined
      : { diverging: end };
  }

  #records(offset: number): Promise<Buffer> {
    const { log } = this.#replica;
    if (offset >= log.endOffset) return Promise.resolve(nothing);
    return new Promise((resolve, reject) => {
      log.read(offset, batchBytesMax, (error, batches) => (error === undefined ? resolve(batches) : reject(error)));
    });
  }

  #hasUpdate({ error, records, diverging, snapshot }: Fetched, { highWatermark }: RequestedPartition): boolean {
    const known = typeof highWatermark === "number" ? highWatermark : Number.POSITIVE_INFINITY;
    const hasChanged = known < reportedHighWatermark(this.#replica.state);
    return (
      error !== errorCode.NONE || records.length > 0 || diverging !== undefined || snapshot !== undefined || hasChanged
    );
  }

  #changeWithin(waitMs: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = () => {
        timer.cancel();
        this.#waiting.delete(wake);
        resolve();
      };
      const timer = this.#replica.world.clock.setTimer(waitMs, wake, { background: true });
      this.#waiting.add(wake);
    });
  }

  #respond({ error, records, diverging, snapshot }: Fetched, version: number) {
    const { state, log } = this.#replica;
    const { nodeEndpoints, ...currentLeader } = leaderResponseFields(state);
    const partition = {
      partitionIndex: metadataPartitionIndex,
      errorCode: error,
      highWatermark: reportedHighWatermark(state),
      logStartOffset: log.startOffset,
      currentLeader,
      ...(diverging === undefined ? {} : { divergingEpoch: diverging }),
      ...(snapshot === undefined ? {} : { snapshotId: { endOffset: snapshot.offset, epoch: snapshot.epoch } }),
      records,
    };
    return {
      responses: [{ ...fetchTopicIdentifier(version), partitions: [partition] }],
      ...(version < leaderVersion ? {} : { nodeEndpoints }),
    };
  }
}
