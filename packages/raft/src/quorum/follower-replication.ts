/**
 * The follower's side of replication: appends the records of the leader's responses, truncates the log where it
 * diverges from the leader's, or downloads a snapshot.
 *
 * Invariants: only whole batches that continue the log are appended; a voter has synced them before it fetches again;
 * committed records are never truncated.
 */
import { errorByCode, errorCode, ProtocolError } from "@samsa/protocol";
import type { FetchResponse } from "@samsa/protocol/messages/fetch-response";
import type { FetchSnapshotResponse } from "@samsa/protocol/messages/fetch-snapshot-response";
import { batchesUpToEpoch } from "@samsa/protocol/records";
import { decodeControlRecords, iterateBatchBytePositions, readBatchOffsetRange } from "../batches.ts";
import type { ControlRecord } from "../control-records.ts";
import { isLocalVoter } from "../core/roles.ts";
import type { LoadedControlRecord, RaftState } from "../core/state.ts";
import type { SnapshotId } from "../raft-client.ts";
import { toSafeOffset } from "./messages.ts";
import { findEpochEndOffset, type RaftReplicaContext } from "./replica.ts";
import { SnapshotDownload } from "./snapshot-download.ts";

export interface FollowerReplicationOptions {
  readonly replica: RaftReplicaContext;
  /** Returns the control records of a snapshot. Throws if it is invalid. */
  readonly readSnapshot: (bytes: Buffer, id: SnapshotId) => readonly ControlRecord[];
  /** Resolves when all appends from this replica's time as leader are written. */
  readonly writesDone: () => Promise<void>;
}

type FetchedPartition = FetchResponse["responses"][number]["partitions"][number];
type SnapshotPart = FetchSnapshotResponse["topics"][number]["partitions"][number];

interface Node {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
}

export class FollowerReplication {
  readonly #options: FollowerReplicationOptions;
  #download: SnapshotDownload | undefined;
  /** The high watermark in the last response; -1 if the leader did not know it. */
  #leaderHighWatermark = -1;

  constructor(options: FollowerReplicationOptions) {
    this.#options = options;
  }

  /** The snapshot and position to fetch next; undefined while records are fetched. */
  get download(): { readonly id: SnapshotId; readonly position: number } | undefined {
    return this.#download;
  }

  /** A new leader may have a different latest snapshot. */
  async abandonDownload(): Promise<void> {
    const download = this.#download;
    this.#download = undefined;
    await download?.abandon();
  }

  /**
   * Returns whether the request succeeded; if not, the next one waits for the retry backoff. `requested` is the state at
   * the time of the request: a response to an outdated request is ignored. Must be called within a turn.
   */
  async take(response: FetchResponse, requested: RaftState): Promise<boolean> {
    const partition = response.responses[0]?.partitions[0];
    if (response.errorCode !== errorCode.NONE || partition === undefined) return this.#refused(response.errorCode);
    const { leaderId, leaderEpoch: epoch } = partition.currentLeader;
    await this.#noteLeader({ leaderId, epoch, nodes: response.nodeEndpoints });
    if (partition.errorCode !== errorCode.NONE) return this.#refused(partition.errorCode);
    if (!this.#isRequested(requested)) return true;
    const { snapshotId, divergingEpoch } = partition;
    this.#leaderHighWatermark = toSafeOffset(partition.highWatermark);
    if (divergingEpoch.epoch >= 0) await this.#cut(divergingEpoch.epoch, toSafeOffset(divergingEpoch.endOffset));
    else if (snapshotId.epoch >= 0)
      await this.#beginDownload({ offset: toSafeOffset(snapshotId.endOffset), epoch: snapshotId.epoch });
    else return this.#append(partition);
    return true;
  }

  async takeSnapshotPart(response: FetchSnapshotResponse, requested: RaftState): Promise<boolean> {
    const part = response.topics[0]?.partitions[0];
    if (response.errorCode !== errorCode.NONE || part === undefined) return this.#refused(response.errorCode);
    const { leaderId, leaderEpoch: epoch } = part.currentLeader;
    await this.#noteLeader({ leaderId, epoch, nodes: response.nodeEndpoints });
    const download = this.#download;
    if (!this.#isRequested(requested) || download === undefined) return true;
    const isOther =
      part.snapshotId.epoch !== download.id.epoch || toSafeOffset(part.snapshotId.endOffset) !== download.id.offset;
    if (part.errorCode !== errorCode.NONE || isOther || toSafeOffset(part.position) !== download.position) {
      // The leader has a newer snapshot by now; the next fetch returns its id.
      await this.abandonDownload();
      return this.#refused(part.errorCode);
    }
    return this.#addPart(download, part);
  }

  async #addPart(download: SnapshotDownload, part: SnapshotPart): Promise<boolean> {
    const { replica, readSnapshot, writesDone } = this.#options;
    await download.add(part.unalignedRecords);
    if (download.position < toSafeOffset(part.size)) return true;
    this.#download = undefined;
    const { offset: endOffset, epoch } = download.id;
    const records = await download.finish((bytes) => readSnapshot(bytes, download.id));
    await writesDone();
    await replica.log.truncateFullyAndStartAt(endOffset);
    // A leader without a high watermark has yet to commit the first record of its epoch, which follows the snapshot.
    const highWatermark = this.#leaderHighWatermark < endOffset ? endOffset + 1 : this.#leaderHighWatermark;
    await replica.apply({ type: "snapshotInstalled", endOffset, epoch, records, highWatermark });
    return true;
  }

  #isRequested(requested: RaftState): boolean {
    const { state } = this.#options.replica;
    return state.role.name === "follower" && state.epoch === requested.epoch && state.endOffset === requested.endOffset;
  }

  async #noteLeader({ leaderId, epoch, nodes }: { leaderId: number; epoch: number; nodes: readonly Node[] }) {
    if (epoch < 0) return;
    const node = nodes.find(({ nodeId }) => nodeId === leaderId);
    const { replica } = this.#options;
    const leaderEndpoint = node === undefined ? undefined : { ...node, name: replica.state.listenerName };
    await replica.apply({ type: "epochSeen", epoch, leaderId, leaderEndpoint });
  }

  #refused(error: number): boolean {
    if (!expected.has(error)) {
      const { logger } = this.#options.replica.world;
      logger.warn(`The leader of the metadata log rejects this replica: ${errorByCode(error).name}`);
    }
    return false;
  }

  async #cut(epoch: number, endOffset: number): Promise<void> {
    const { replica, writesDone } = this.#options;
    await writesDone();
    const own = findEpochEndOffset(replica, epoch);
    const offset = own.epoch === epoch ? Math.min(own.endOffset, endOffset) : own.endOffset;
    if (offset < (replica.state.highWatermark ?? 0)) {
      throw new Error(
        `the leader's metadata log ends at offset ${offset}, below the committed offset ${replica.state.highWatermark}`,
      );
    }
    await replica.log.truncateTo(offset);
    const { epoch: lastEpoch, endOffset: end } = findEpochEndOffset(replica, epochMax);
    await replica.apply({ type: "truncated", endOffset: end, lastEpoch });
  }

  async #beginDownload(id: SnapshotId): Promise<void> {
    const { replica } = this.#options;
    await this.abandonDownload();
    if (replica.snapshots.has(id)) return;
    replica.world.logger.info("Fetching a metadata snapshot from the leader", { ...id });
    this.#download = await SnapshotDownload.begin(replica.world.files, replica.snapshots, id);
  }

  async #append({ records, highWatermark }: FetchedPartition): Promise<boolean> {
    const { replica, writesDone } = this.#options;
    const batches = batchesUpToEpoch(records ?? nothing, replica.state.epoch);
    let controlRecords: LoadedControlRecord[] = [];
    try {
      controlRecords = checkedControlRecords(batches, replica.state.endOffset);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      replica.world.logger.error("The leader of the metadata log sent invalid records; fetching them again", {
        error,
      });
      return false;
    }
    if (batches.length > 0) {
      await writesDone();
      await this.#write(batches);
    }
    const { epoch: lastEpoch, endOffset } = findEpochEndOffset(replica, epochMax);
    const known = toSafeOffset(highWatermark);
    await replica.apply({
      type: "followed",
      endOffset,
      lastEpoch,
      controlRecords,
      highWatermark: known < 0 ? undefined : known,
    });
    return true;
  }

  #write(batches: Buffer): Promise<void> {
    const { log, state } = this.#options.replica;
    const mustBeDurable = isLocalVoter(state);
    return new Promise((resolve, reject) => {
      const done = (error: Error | undefined): void => (error === undefined ? resolve() : reject(error));
      log.append(batches, (error) => (error === undefined && mustBeDurable ? log.sync(done) : done(error)));
    });
  }
}

const nothing = Buffer.alloc(0);
/** Larger than any epoch. */
const epochMax = Number.MAX_SAFE_INTEGER;

/** Errors that are normal while the leader changes; they are not logged. */
const expected: ReadonlySet<number> = new Set([
  errorCode.NONE,
  errorCode.FENCED_LEADER_EPOCH,
  errorCode.UNKNOWN_LEADER_EPOCH,
  errorCode.NOT_LEADER_OR_FOLLOWER,
  errorCode.BROKER_NOT_AVAILABLE,
  errorCode.SNAPSHOT_NOT_FOUND,
]);

/** Throws `ProtocolError` if a batch is corrupt or does not continue the one before. */
function checkedControlRecords(batches: Buffer, startOffset: number): LoadedControlRecord[] {
  const loaded: LoadedControlRecord[] = [];
  let expectedOffset = startOffset;
  for (const at of iterateBatchBytePositions(batches)) {
    const { baseOffset, endOffset } = readBatchOffsetRange(batches, at);
    if (baseOffset !== expectedOffset)
      throw new ProtocolError("baseOffset", `is ${baseOffset} instead of ${expectedOffset}`);
    expectedOffset = endOffset;
    for (const [index, record] of decodeControlRecords(batches, at).entries())
      loaded.push({ offset: baseOffset + index, record });
  }
  return loaded;
}
